import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { RunState, StepState } from '../../../domain/run/run.ts';
import { approvalsNotConfigured, expired, healed, stopped } from '../../../workflows/engine/endings.ts';
import { observedAt } from '../../support/observations.ts';
import { recoveredRun, waitingRun } from '../../support/run-state.ts';

const request = { by: 'grace', reason: 'wrong night' };
const abort = { how: 'abort', ...request } as const;

/** Sets the states of the steps in order. The remaining steps have not started. */
function withSteps(state: RunState, ...became: StepState['state'][]): RunState {
  became.forEach((each, index) => Object.assign(state.steps[index]!, { state: each, startedAt: observedAt }));
  return state;
}

/** A Cleanup run: two mutating steps without a rollback, then verification. */
function cleanup(): RunState {
  const state = waitingRun({ runbook: 'Cleanup' });
  const [first, second, third] = state.plan!.steps;
  const steps = [
    { ...first!, id: 'bootstrap' },
    { ...second!, id: 'conclude-0b1c2d3e4f50' },
    { ...third!, id: 'verify', changes: [] },
  ];
  state.steps = steps.map(({ id, sentence }) => ({ id, sentence, state: 'pending' }));
  state.plan = { ...state.plan!, steps };
  return state;
}

test('a run that ends at its first approval request reports no changes, and the command to start again', () => {
  const endings = [
    (state: RunState) => stopped(state, { how: 'reject', ...request }),
    (state: RunState) => expired(state, state.gate!),
    (state: RunState) => stopped(state, { how: 'supersede', ...request }),
    (state: RunState) => stopped(state, abort),
  ];
  for (const end of endings) {
    const { sentence, handOver: nextStep } = end(waitingRun());
    assert.match(sentence, /No changes were made\.$/);
    assert.match(nextStep ?? '', /To propose the plan again, run "cpr recover lab"/);
    assert.match(end(cleanup()).handOver ?? '', /To propose the plan again, run "cpr clean lab"/);
  }
});

test('a run that was reset never claims that it made no changes', () => {
  const state = waitingRun({ actedBefore: true });
  for (const end of [
    stopped(state, { how: 'reject', ...request }),
    expired(state, state.gate!),
    stopped(state, abort),
  ]) {
    assert.doesNotMatch(`${end.sentence} ${end.handOver}`, /No changes were made\.|made no changes\./);
    assert.match(end.sentence, /Any changes it made before then remain in place/);
    assert.match(end.handOver ?? '', /cpr diagnose lab/);
  }
});

test('an abort of KubeletAuthRecovery reports a complete rollback', () => {
  const { sentence, handOver: nextStep } = stopped(withSteps(waitingRun(), 'undone', 'undone'), abort);
  assert.match(sentence, /The run's changes were rolled back\.$/);
  assert.match(nextStep ?? '', /original bootstrap kubeconfig, if any, is restored/);
});

test('an abort of Cleanup lists the completed and the possibly incomplete steps', () => {
  const { sentence, handOver: nextStep } = stopped(withSteps(cleanup(), 'done', 'blocked'), abort);
  assert.match(sentence, /Completed and not rolled back: bootstrap\./);
  assert.match(sentence, /Possibly incomplete and not rolled back: conclude-0b1c2d3e4f50\./);
  assert.doesNotMatch(sentence, /No changes were made/);
  assert.match(nextStep ?? '', /cpr clean lab/);
  assert.doesNotMatch(nextStep ?? '', /bootstrap kubeconfig|cpr recover/);
});

test('a step that was postponed before it started, or had nothing to do, counts as no change', () => {
  const state = withSteps(waitingRun(), 'already-so');
  state.steps[1]!.note = 'recoveries are paused';
  assert.match(stopped(state, abort).sentence, /No changes were made\.$/);
});

test('an abort during the last step is reported as too late', () => {
  const evidence = [{ fact: 'its Node is Ready', source: 'observed' }];
  const state = recoveredRun();
  const plan = state.plan!;
  assert.match(
    healed({ stop: abort, state }, plan, { sentence: 'Recovered.' }, evidence).sentence,
    /^Recovered\. The abort by grace .*too late/,
  );
  assert.equal(healed({ state }, plan, { sentence: 'Recovered.' }, evidence).sentence, 'Recovered.');
});

test('the outcome lists skipped steps instead of the success message', () => {
  const state = cleanup();
  const plan = state.plan!;
  state.steps[0]!.state = 'skipped';
  const { sentence } = healed({ state }, plan, { sentence: 'Nothing is left.' }, []);
  assert.doesNotMatch(sentence, /Nothing is left/);
  assert.ok(sentence.includes(plan.steps[0]!.id), sentence);
});

test('if approvals are not configured, the outcome names both modes and the command to run again', () => {
  for (const [state, command] of [
    [waitingRun(), 'cpr recover lab'],
    [cleanup(), 'cpr clean lab'],
  ] as const) {
    const { verdict } = state;
    assert.ok(verdict?.kind === 'proceed');
    const { handOver: nextStep = '' } = approvalsNotConfigured(state, verdict);
    for (const wanted of ['approvals: signed', 'approvals: open', 'cpr explain choosing-a-mode', command])
      assert.ok(nextStep.includes(wanted), wanted);
  }
});
