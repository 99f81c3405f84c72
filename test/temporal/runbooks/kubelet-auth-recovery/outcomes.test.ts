import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { brokenCluster, healthyCluster } from '../../../activities/simulator/state.ts';
import { abort, approve, sendResponse, unsignedResponse } from '../../support/approvals/commands.ts';
import { kubeletRecoveryEffects } from '../../support/effects.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilApprovalRequest, untilFinished, untilState } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const names = [
  'healed',

  'observed-only',
  'dry',
  'rejected',
  'expired',
  'resolved',

  'silent',
  'aborted-at-gate',
  'withdrawn',
  'blip',
  'stopped-early',
  'roundabout',
];

describe('KubeletAuthRecovery ends as', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(names);

  it('healed while the API endpoint is down; the report names the master used to read the cluster', async () => {
    const simulator = recoveries.host(brokenCluster('roundabout'));
    const { cluster } = simulator;
    cluster.detour = 'master-0';
    // The endpoint is back while the last steps are done.
    simulator.before('restartKubelet', 1, () => delete cluster.detour);
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    const { outcome, state, report } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    const logged = state.timeline.filter(({ text }) => text.includes('is not responding'));
    assert.equal(logged.length, 1, 'logged once, not for every observation');
    assert.match(report, /not responding .*API server on master-0/);
  });

  it('healed after an approval, with every step done once and in the order of the plan', async () => {
    const { cluster } = recoveries.host(brokenCluster('healed'));
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    const { outcome, state, report } = await untilFinished(recovery);

    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(cluster.effects, kubeletRecoveryEffects);
    assert.deepEqual(
      state.steps.map((step) => step.state),
      state.steps.map(() => 'done'),
    );
    assert.deepEqual(
      outcome.votes.map((response) => response.by),
      ['grace'],
    );
    assert.match(report, /\| outcome \| recovered\b/);
    assert.doesNotMatch(report, /endpoint/);
    const { searchAttributes } = await recovery.describe();
    assert.deepEqual(
      [searchAttributes['ClusterId'], searchAttributes['RunbookPhase'], searchAttributes['IncidentState']],
      [['healed'], ['closed'], ['healed']],
    );
    assert.deepEqual(searchAttributes['ApprovalState'], ['approved']);
    await recordHistory(recovery, 'healed');
  });

  it('refused, with its plan shown, when the inventory configures no approval mode', async () => {
    const { cluster } = recoveries.host(brokenCluster('observed-only', { approvals: 'none' }));
    const { outcome, state } = await untilFinished(await recoveries.start(cluster));
    assert.equal(outcome.reason, 'ApprovalsNotConfigured');
    assert.equal(state.plan?.target, 'master-1');
    assert.equal(state.gate, undefined);
    assert.deepEqual(cluster.effects, []);
  });

  it('dry-run, with the plan and its digest, before approval is requested', async () => {
    const { cluster } = recoveries.host(brokenCluster('dry'));
    const { outcome, state } = await untilFinished(await recoveries.start(cluster, { dryRun: true }));
    assert.equal(outcome.status, 'dry-run');
    assert.match(state.digest ?? '', /^[0-9a-f]{64}$/);
    assert.equal(state.gate, undefined);
    assert.deepEqual(cluster.effects, []);
  });

  it('rejected when a person rejects the plan', async () => {
    const { cluster } = recoveries.host(brokenCluster('rejected'));
    const recovery = await recoveries.start(cluster);
    const { gate } = await untilApprovalRequest(recovery);
    await sendResponse(recovery, unsignedResponse(gate!, 'grace', 'reject', 'not tonight'));
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'rejected');
    assert.match(outcome.sentence, /grace.*not tonight/);
    assert.deepEqual(cluster.effects, []);
    await recordHistory(recovery, 'rejected');
  });

  it('expired when nobody responds to its reminders: time alone approves nothing', async () => {
    const policy = { gateDeadlineMs: 5_000, remindEveryMs: 500 };
    const { cluster } = recoveries.host(brokenCluster('expired', policy));
    const { outcome, state } = await untilFinished(await recoveries.start(cluster));
    assert.equal(outcome.status, 'expired');
    assert.ok(state.timeline.some(({ text }) => text.startsWith('Still waiting for approval of plan-1')));
    assert.deepEqual(cluster.effects, []);
  });

  it('resolved when the fault goes away while the run waits for approval', async () => {
    const { cluster } = recoveries.host(brokenCluster('resolved', { reobserveEveryMs: 200 }));
    const recovery = await recoveries.start(cluster);
    await untilApprovalRequest(recovery);
    Object.assign(cluster, { nodes: healthyCluster('resolved').nodes });
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'resolved');
    assert.equal(outcome.reason, 'FaultGone');
    assert.deepEqual(cluster.effects, []);
  });

  it('healed without delay when an observation hangs while the approval arrives', async () => {
    const simulator = recoveries.host(brokenCluster('silent', { reobserveEveryMs: 200 }));
    const { promise: silence, resolve: release } = Promise.withResolvers<void>();
    simulator.intercept('observeControlPlane', async (perform, call) => {
      if (call === 2) await silence;
      return await perform();
    });
    const recovery = await recoveries.start(simulator.cluster);
    await untilState(
      recovery,
      () => simulator.calls.filter((name) => name === 'observeControlPlane').length === 2,
    );
    await approve(recovery);
    const { outcome } = await untilFinished(recovery);
    release();
    assert.equal(outcome.status, 'healed');
  });

  it('aborted when a person aborts it while it waits for approval', async () => {
    const { cluster } = recoveries.host(brokenCluster('aborted-at-gate'));
    const recovery = await recoveries.start(cluster);
    await untilApprovalRequest(recovery);
    await abort(recovery, { by: 'ada', reason: 'wrong cluster' });
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'aborted');
    assert.deepEqual(cluster.effects, []);
  });

  it('aborted immediately when a person aborts it while the first observation hangs', async () => {
    const simulator = recoveries.host(brokenCluster('stopped-early'));
    const { promise: silence, resolve: release } = Promise.withResolvers<void>();
    simulator.intercept('observeControlPlane', async (perform) => {
      await silence;
      return await perform();
    });
    const recovery = await recoveries.start(simulator.cluster);
    await untilState(recovery, () => simulator.calls.includes('observeControlPlane'));
    await abort(recovery, { by: 'ada', reason: 'wrong cluster' });
    const { outcome } = await untilFinished(recovery);
    release();
    assert.equal(outcome.status, 'aborted');
  });

  it('healed when the certificate signer is briefly down just after approval', async () => {
    const simulator = recoveries.host(brokenCluster('blip'));
    simulator.before('readPolicy', 2, ({ policy }) => {
      policy.reobserveEveryMs = 200;
    });
    simulator.before('observeControlPlane', 2, (cluster) => {
      cluster.signerAlive = false;
    });
    simulator.before('observeControlPlane', 3, (cluster) => {
      cluster.signerAlive = true;
    });
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('refused when the inventory stops allowing the recovery while a person approves it', async () => {
    const simulator = recoveries.host(brokenCluster('withdrawn'));
    simulator.before('readPolicy', 2, ({ policy }) => {
      policy.approvals = 'none';
    });
    const recovery = await recoveries.start(simulator.cluster);
    await approve(recovery);
    assert.equal((await untilFinished(recovery)).outcome.reason, 'ApprovalsNotConfigured');
    assert.deepEqual(simulator.cluster.effects, []);
  });
});
