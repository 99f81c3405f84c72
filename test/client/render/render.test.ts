import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { renderFaults, renderLabStatus, renderLabUp } from '../../../client/commands/lab/render.ts';
import { renderSchedule } from '../../../client/commands/schedule/schedule.ts';
import { newEvents, renderEnd, renderRun } from '../../../client/render/run/run.ts';
import { PAGE_WIDTH, plain, styleFor, table } from '../../../client/render/text.ts';
import type { View } from '../../../client/render/view.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { wait } from '../../../domain/run/verdict.ts';
import {
  acting,
  activePause,
  blocked,
  ended,
  now,
  observing,
  startedAt,
  waiting,
} from '../support/states.ts';

const view: View = { now, wide: false, style: plain, page: 'http://ui.test/run' };
const wide: View = { ...view, wide: true };
const followUp = { what: 'finalize the credentials of master-1', keptBy: 'workflow follow-up/lab/master-1' };

describe('screens', () => {
  const pages: Record<string, () => string> = {
    'a recovery that has just started': () => renderRun(observing(), view),
    'a recovery waiting for approval': () => renderRun(waiting(), view),
    'a recovery waiting for approval, when cpr recover returns': () => renderEnd(waiting(), view),
    'a running recovery': () => renderRun(acting(), view),
    'a running recovery, wide': () => renderRun(acting(), wide),
    'a blocked recovery': () => renderRun(blocked(), view),
    'a recovery that requires follow-up': () =>
      renderRun(ended('owed', { owed: followUp, sentence: 'master-1 is Ready.' }), view),
    'a paused recovery': () => renderRun({ ...acting(), paused: activePause }, view),
    'a recovery whose plan has changed': () => renderRun(withChangedPlan(), view),
    'a step that can be skipped': () => renderRun(skippable(), view),
    'a successful recovery': () =>
      renderEnd(
        ended('healed', {
          sentence: 'The kubelet on master-1 is authenticated and can rotate its certificate.',
        }),
        view,
      ),
    'a refused recovery': () => renderEnd(refusedState(), view),
    'a dry run': () => renderEnd({ ...ended('dry-run'), steps: waiting().steps }, view),
    'a schedule': () => renderSchedule(schedule(false), now, plain),
    'a paused schedule': () => renderSchedule(schedule(true), now, plain),
    'a lab that is up': () => renderLabUp(lab),
    'a lab that is up, with an etcd operator': () => renderLabUp({ ...lab, platform: 'main' }),
    'a lab that is up, with one master': () =>
      renderLabUp({ ...lab, platform: 'main', masters: ['master-0'] }),
    'a lab that is partially up': () =>
      renderLabStatus({
        state: 'half up',
        nodes: [{ name: 'master-0', address: '10.78.0.11', running: false }],
      }),
    'the faults': () => renderFaults(faults, false),
    'the faults, wide': () => renderFaults(faults, true),
    'new events since the last poll': () => newEvents(waiting(), acting(), view).join('\n'),
  };
  for (const [name, page] of Object.entries(pages)) {
    it(name, (t) => {
      t.assert.snapshot(page(), { serializers: [String] });
    });
  }

  it('say what a step waits for', () => {
    const state = acting();
    state.steps[0]!.waitingFor = ['for 4 mirror pods'];
    assert.match(newEvents(acting(), state, view).join(), /Waiting for 4 mirror pods$/);
  });

  it('show why planning waits, and for how long', () => {
    const verdict = wait('SeenOnlyOnce', 'the member may be restarting', [], view.now + 45_000);
    const state = { ...observing(), verdict };
    assert.match(renderRun(state, view), /confirm the fault, 45 s left\n {2}The member may be restarting/);
    assert.match(newEvents(observing(), state, view).join(), /45 s left$/);
    assert.deepEqual(newEvents(state, state, view), []);
    assert.match(renderRun(state, { ...view, now: view.now + 60_000 }), /until the next check/);
  });

  it('do not repeat a wait if only a counter changes', () => {
    const [first, later, other] = ['master-1 lags by 70', 'master-1 lags by 5', 'master-2 lags by 5'].map(
      (condition) => {
        const state = acting();
        state.steps[0]!.waitingFor = [condition];
        return state;
      },
    );
    assert.deepEqual(newEvents(first, later!, view), []);
    assert.match(newEvents(later, other!, view).join(), /Waiting: master-2 lags by 5$/);
  });

  it('show the latest findings of a schedule, and why no recovery is proposed', () => {
    const notProposed = 'The same recovery was rejected at 2026-11-22T01:00:00.000Z.';
    const said = { findings: ['KubeletClientCredentialLost on master-1'], notProposed };
    assert.match(
      renderSchedule({ ...schedule(false), said }, now, plain),
      /found {2}KubeletClientCredentialLost on master-1\n {7}No recovery proposed: The same/,
    );
  });

  it('are never wider than the page', () => {
    for (const [name, page] of Object.entries(pages)) {
      if (name.includes('wide')) continue;
      for (const line of page().split('\n')) assert.ok(line.length <= PAGE_WIDTH, `${name}: ${line}`);
    }
  });

  it('use color only on request', () => {
    assert.ok(!renderRun(blocked(), view).includes('\u001b'));
    assert.ok(renderRun(blocked(), { ...view, style: styleFor(true) }).includes('\u001b[31m'));
  });

  it('keep a hostile log line inside its cell', () => {
    const hostile = 'x\u001b[2J\ny\u202e\u0007 '.repeat(40);
    const rows = table(['A', 'B'], [['1', hostile]]).split('\n');
    assert.equal(rows.length, 2);
    assert.ok(rows.every((line) => line.length <= PAGE_WIDTH));
    for (const evil of ['\u001b', '\u0007', '\u202e']) assert.ok(!rows.join('').includes(evil));
  });
});

const lab = {
  cluster: 'lab',
  api: 'https://10.78.0.14:6443',
  masters: ['master-0', 'master-1', 'master-2'],
  inventory: '/home/ada/.cache/control-plane-recovery/lab/lab/clusters.yaml',
};

const faults = [
  {
    name: 'kubelet-anonymous',
    sentence: 'The kubelet loses its client certificate, and its bootstrap credential is rejected.',
    symptom: 'The kubelet logs system:anonymous; its mirror pods are gone.',
    heal: 'Restores the saved certificate and restarts the kubelet.',
  },
];

function withChangedPlan(): RunState {
  const state = waiting();
  const signer = { principal: 'anna', key: 'SHA256:anna' };
  const response = { gate: 'plan-2', nonce: 'n', decision: 'approve', by: 'anna', reason: 'seen' } as const;
  Object.assign(state.gate!, {
    id: 'plan-2',
    mode: 'signed',
    votes: [{ ...response, at: startedAt, proof: signer }],
  });
  const lines = ['  … 3 unchanged lines', '- bootstrap: old', '+ bootstrap: new'];
  const plans = { before: 'a', after: 'b', lines };
  state.gate!.votesNeeded = 2;
  state.drifts = [{ gate: 'plan-1', at: startedAt, why: 'the bootstrap kubeconfig changed', ...plans }];
  return state;
}

function skippable(): RunState {
  const state = blocked();
  Object.assign(state.blocked!, { choices: ['retry', 'skip'], skipMeans: 'the node keeps its old backup.' });
  return state;
}

function schedule(paused: boolean) {
  return {
    cluster: 'lab',
    scheduleId: 'health-check/lab',
    everyMs: 300_000,
    paused,
    note: paused ? 'upgrade until 14:00 (anna@bastion)' : '',
    recent: [{ at: '2026-11-22T03:00:00.000Z', workflowId: 'health-check/lab-2026-11-22T03:00:00Z' }],
    next: ['2026-11-22T03:10:00.000Z'],
  };
}

function refusedState(): RunState {
  return ended('refused', {
    reason: 'SignerDown',
    sentence: 'Certificates cannot be signed: kube-controller-manager is down.',
    evidence: [{ fact: 'its Lease was last renewed 4 minutes ago', source: 'GET leases' }],
    handOver: 'Restore kube-controller-manager first. See `cpr explain SignerDown`.',
  });
}
