import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { renderFaults, renderLabStatus, renderLabUp } from '../../../client/commands/lab/render.ts';
import { renderSchedule } from '../../../client/commands/schedule/render.ts';
import { newEvents } from '../../../client/render/new-events.ts';
import { renderEnd } from '../../../client/render/run-end.ts';
import { renderRun } from '../../../client/render/run.ts';
import { PAGE_WIDTH, plain, styleFor, table } from '../../../client/render/text.ts';
import type { View } from '../../../client/render/view.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { acting, blocked, brake, ended, now, observing, startedAt, waiting } from '../support/states.ts';

const view: View = { now, wide: false, style: plain, page: 'http://ui.test/run' };
const wide: View = { ...view, wide: true };
const owed = { what: 'the graduation of master-1', keptBy: 'workflow follow-up/lab/master-1' };

describe('what people read', () => {
  const pages: Record<string, () => string> = {
    'a recovery that has just begun': () => renderRun(observing(), view),
    'a recovery at its gate': () => renderRun(waiting(), view),
    'a recovery at its gate, when recover leaves it': () => renderEnd(waiting(), view),
    'a recovery at work': () => renderRun(acting(), view),
    'a recovery at work, wide': () => renderRun(acting(), wide),
    'a blocked recovery': () => renderRun(blocked(), view),
    'a recovery that ended on what was lent': () => renderRun(ended('owed', { owed }), view),
    'a paused recovery': () => renderRun({ ...acting(), paused: brake }, view),
    'a recovery whose plan was overtaken': () => renderRun(overtaken(), view),
    'a step that may be skipped': () => renderRun(skippable(), view),
    'a healed recovery': () =>
      renderEnd(ended('healed', { sentence: 'The kubelet speaks for its node again.' }), view),
    'a refused recovery': () => renderEnd(refusedState(), view),
    'a dry run': () => renderEnd({ ...ended('dry-run'), steps: waiting().steps }, view),
    'a schedule': () => renderSchedule(schedule(false), now, plain),
    'a paused schedule': () => renderSchedule(schedule(true), now, plain),
    'a lab that is up': () => renderLabUp(lab),
    'a lab with an etcd operator that is up': () => renderLabUp({ ...lab, platform: 'main' }),
    'a lab that is half up': () =>
      renderLabStatus({
        state: 'half up',
        nodes: [{ name: 'master-0', address: '10.78.0.11', running: false }],
      }),
    'the faults': () => renderFaults(faults, false),
    'the faults, wide': () => renderFaults(faults, true),
    'what happened since the last look': () => newEvents(waiting(), acting(), view).join('\n'),
  };
  for (const [name, page] of Object.entries(pages)) {
    it(name, (t) => {
      t.assert.snapshot(page(), { serializers: [String] });
    });
  }

  it('prints a wait once, unless more than a counter changes', () => {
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

  it('says of a schedule what its newest health check found, and why no recovery is proposed', () => {
    const notProposed = 'The same recovery was rejected at 2026-11-22T01:00:00.000Z.';
    const said = { findings: ['KubeletClientCredentialLost on master-1'], notProposed };
    assert.match(
      renderSchedule({ ...schedule(false), said }, now, plain),
      /found {2}KubeletClientCredentialLost on master-1\n {7}no recovery is proposed: The same/,
    );
  });

  it('is never wider than the page', () => {
    for (const [name, page] of Object.entries(pages)) {
      if (name.includes('wide')) continue;
      for (const line of page().split('\n')) assert.ok(line.length <= PAGE_WIDTH, `${name}: ${line}`);
    }
  });

  it('has no colour unless it is asked for', () => {
    assert.ok(!renderRun(blocked(), view).includes('\u001b'));
    assert.ok(renderRun(blocked(), { ...view, style: styleFor(true) }).includes('\u001b[31m'));
  });

  it('keeps a hostile log line inside its cell', () => {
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
    heal: 'Puts the saved certificate back and restarts the kubelet.',
  },
];

function overtaken(): RunState {
  const state = waiting();
  const proof = { principal: 'anna', key: 'SHA256:anna' };
  const vote = { gate: 'plan-2', nonce: 'n', decision: 'approve', by: 'anna', reason: 'seen' } as const;
  Object.assign(state.gate!, { id: 'plan-2', mode: 'signed', votes: [{ ...vote, at: startedAt, proof }] });
  const lines = ['  … 3 lines as before', '- bootstrap: old', '+ bootstrap: new'];
  const plans = { before: 'a', after: 'b', lines };
  state.drifts = [{ gate: 'plan-1', at: startedAt, why: 'the bootstrap file is another one', ...plans }];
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
    sentence: 'Nobody can sign a certificate: the controller-manager is down.',
    evidence: [{ fact: 'its lease was renewed 4 minutes ago', source: 'GET leases' }],
    handOver: 'Bring the controller-manager back first, see docs/refusals.md#signerdown.',
  });
}
