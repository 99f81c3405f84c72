import assert from 'node:assert/strict';
import { test } from 'node:test';
import { validateResolve } from '../../../domain/approvals/validate-command.ts';
import { validateResponse } from '../../../domain/approvals/validate-response.ts';
import { renderPlan } from '../../../domain/pages/plan-text.ts';
import { renderDetails } from '../../../domain/pages/run-page.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { observedAt, secondsAfter } from '../../support/observations.ts';
import { blockedRun, recoveredRun, runState, waitingRun } from '../../support/run-state.ts';

/** The page's first JSON block, filled in as a person would. */
function pastedFrom(page: string): Record<string, string> {
  const block = /```json\n([^`]*)\n```/.exec(page)?.[1];
  assert.ok(block !== undefined, 'the page has a JSON block');
  return { ...(JSON.parse(block) as Record<string, string>), by: 'Anna', reason: 'seen it' };
}

test('a waiting run shows the fault, the plan, the digest, the deadline and both ways to respond', () => {
  const state = waitingRun();
  const page = renderDetails(state);
  for (const wanted of [
    'waiting for approval',
    'bootstrap credential is rejected',
    state.digest ?? '',
    'by 16:00:00 UTC on 2026-11-22',
    'cpr approve lab',
    'More Actions → Send an Update → vote',
    'Reload this page',
    '**point of no return**',
    'names are not verified',
    ...state.steps.map(({ id }) => `\`${id}\``),
  ]) {
    assert.ok(page.includes(wanted), wanted);
  }
});

test('a waiting run shows the evidence before the plan, and an executing run omits it', () => {
  const state = waitingRun();
  const [first] = state.verdict?.evidence ?? [];
  assert.ok(first, 'the fixture has evidence');
  const page = renderDetails(state);
  assert.ok(page.includes('### Findings') && page.indexOf('### Findings') < page.indexOf('### Plan'));
  assert.ok(page.includes(first.source));
  assert.doesNotMatch(renderDetails({ ...state, phase: 'acting' }), /### Findings/);
});

test('the JSON shown by a waiting run is a valid approval', () => {
  const state = waitingRun();
  assert.ok(
    'counts' in validateResponse(pastedFrom(renderDetails(state)), state.gate, secondsAfter(observedAt, 10)),
  );
});

test('the plan comes first, and the approval leaves only the name to fill in, and the cluster if a step is irreversible', () => {
  const state = waitingRun();
  const blanksOf = (risk: 'reversible' | 'irreversible') => {
    const page = renderDetails({ ...state, gate: { ...state.gate!, risk } });
    assert.ok(page.indexOf('**Plan:**') < page.indexOf('```json'));
    return [...page.matchAll(/"(\w+)": "</g)].map(([, field]) => field);
  };
  assert.deepEqual([blanksOf('reversible'), blanksOf('irreversible')], [['by'], ['by', 'cluster']]);
});

test('the JSON shown by a blocked run is a valid decision', () => {
  const state = blockedRun();
  const page = renderDetails(state);
  assert.ok('counts' in validateResolve(pastedFrom(page), state, observedAt));
  for (const wanted of [
    'no space left on device',
    'NodeScriptFailed',
    'cpr resolve lab retry',
    'cpr resolve lab abort',
  ]) {
    assert.ok(page.includes(wanted), wanted);
  }
});

test('past the point of no return a blocked run offers no abort', () => {
  const state = blockedRun({ stepId: 'approve-csr', choices: ['retry'] });
  state.pastPointOfNoReturn = { stepId: 'restart', at: observedAt };
  const page = renderDetails(state);
  assert.ok(!page.includes('cpr resolve lab abort'));
  assert.ok(page.includes('it can no longer be aborted'));
});

test('a finished run asks for no input', () => {
  const page = renderDetails(recoveredRun());
  assert.match(page, /^## .*: recovered/);
  assert.ok(!page.includes('More Actions') && !page.includes('cpr approve'));
});

test('the page of a refused run shows the refusal name and what to do instead', () => {
  const page = renderDetails(
    runState({
      phase: 'closed',
      outcome: {
        status: 'refused',
        reason: 'SignerDown',
        sentence: 'the certificate signer is down.',
        evidence: [{ fact: 'the leader Lease has no holder', source: 'GET leases' }],
        handOver: 'Restore the signer first.',
        votes: [],
        endedAt: observedAt,
      },
    }),
  );
  for (const wanted of [
    'refused',
    '`SignerDown`',
    'the leader Lease has no holder',
    'Restore the signer first.',
  ])
    assert.ok(page.includes(wanted));
});

test('refused messages are counted, and the newest are shown', () => {
  const refused = Array.from({ length: 9 }, (_, index) => ({
    at: observedAt,
    what: 'vote',
    why: `WrongNonce ${index}`,
    by: 'Eve',
  }));
  const page = renderDetails(runState({ refused, refusedCount: 60 }));
  assert.ok(
    page.includes('60 messages were refused') &&
      page.includes('WrongNonce 8') &&
      !page.includes('WrongNonce 3'),
  );
});

test('the terminal plan fits 100 columns except for hashes and names, and shows every risk and the digest', () => {
  const { plan, digest } = waitingRun();
  const text = renderPlan(plan!, digest!);
  for (const line of text.split('\n'))
    assert.ok(line.length <= 100 || line.trim().split(' ').length <= 2, line);
  for (const step of plan!.steps) assert.ok(text.includes(`${step.id} [${step.risk}]`));
  assert.match(text, /point of no return[^\n]*\n 3\. restart/);
  assert.ok(text.endsWith(`Digest ${digest}`));
});

test('a paused run first shows who paused it, why, and how to resume', () => {
  const pause = {
    by: 'olga',
    reason: 'the switch',
    since: observedAt,
    proof: { principal: 'olga', key: 'SHA256:abc' },
  };
  const page = renderDetails({ ...waitingRun({ phase: 'acting' }), paused: pause });
  assert.match(page, /^## .*\*\*paused\*\*/);
  for (const wanted of ['Paused by olga (key `SHA256:abc`)', 'the switch', 'cpr resume lab', '`brake/lab`'])
    assert.ok(page.includes(wanted), wanted);
  const assumed = { by: 'nobody', reason: 'it could not be read', since: observedAt, assumed: true as const };
  const unread = renderDetails({ ...waitingRun({ phase: 'acting' }), paused: assumed });
  assert.ok(!unread.includes('cpr resume') && unread.includes('it could not be read'));
});

test('a signed approval request explains how to sign, shows each approver’s key and marks withdrawals', () => {
  const page = renderDetails(signedRun());
  for (const wanted of [
    'each name is verified by a key',
    'cpr approve lab --print',
    'key `SHA256:anna`',
    'approve (withdrawn 12:01:00)',
    'cpr withdraw',
  ])
    assert.ok(page.includes(wanted), wanted);
  assert.ok(!page.includes('To approve the plan below'), 'no unsigned input is offered');
});

test('a new approval request shows the plan diff, which cannot break the page', () => {
  const state = signedRun();
  const drift = {
    gate: 'plan-1',
    at: observedAt,
    why: 'the bootstrap kubeconfig changed',
    before: 'a'.repeat(64),
    after: 'b'.repeat(64),
    lines: ['- old ```', '+ new', ...Array.from({ length: 40 }, (_, index) => `+ ${index}`)],
  };
  const page = renderDetails({ ...state, drifts: [drift] });
  assert.match(
    page,
    /Changes since approval request `plan-1`[^]*kubeconfig changed[^]*```diff\n- old '''\n\+ new\n/,
  );
  assert.ok(page.includes('more lines in the report'));
  assert.ok(new TextEncoder().encode(page).length < 14_700);
  assert.ok(/```json[^]*### Changes since/.test(page));
});

test('a blocked step explains what skipping means and which decisions must be signed', () => {
  const state = blockedRun({ choices: ['retry', 'skip', 'abort'], skipMeans: 'no backup is kept.' });
  const page = renderDetails({ ...state, approvals: 'signed' });
  for (const wanted of [
    '`skip` means: no backup is kept.',
    'cpr resolve lab skip',
    '`skip` and `abort` must be signed',
  ])
    assert.ok(page.includes(wanted), wanted);
  assert.ok(!renderDetails(state).includes('must be signed'));
});

function signedRun(): RunState {
  const state = waitingRun({ approvals: 'signed' });
  const response = {
    gate: 'plan-1',
    nonce: 'n',
    decision: 'approve' as const,
    reason: 'seen',
    at: observedAt,
  };
  Object.assign(state.gate!, { mode: 'signed', votesNeeded: 2 });
  state.gate!.votes = [
    { ...response, by: 'Anna', proof: { principal: 'Anna', key: 'SHA256:anna' } },
    {
      ...response,
      by: 'Bo',
      proof: { principal: 'Bo', key: 'SHA256:bo' },
      withdrawnAt: secondsAfter(observedAt, 60),
    },
  ];
  return state;
}

test('the page of a run that was reset does not claim that nothing has been changed', () => {
  assert.match(renderDetails(waitingRun()), /nothing has been changed/);
  const page = renderDetails(waitingRun({ actedBefore: true }));
  assert.doesNotMatch(page, /nothing has been changed|nothing is changed/);
  assert.match(page, /may have made changes before it was reset/);
});

test('a long list of script hashes does not displace the plan or the events', () => {
  const state = waitingRun();
  const scripts = Object.fromEntries(
    Array.from({ length: 150 }, (_, index) => [`${index}.sh`, 'a'.repeat(64)]),
  );
  const page = renderDetails({ ...state, plan: { ...state.plan!, pins: { ...state.plan!.pins, scripts } } });
  assert.match(page, /### Plan.*point of no return.*### Recent events.*Truncated/s);
});
