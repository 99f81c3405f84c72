import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { reportQuery } from '../../../workflows/messages.ts';
import { brokenCluster, nodeIn } from '../../activities/simulator/state.ts';
import { approvalsRequired, approve, sendResponse, unsignedResponse } from '../support/approvals/commands.ts';
import { refusedAs } from '../support/approvals/signed-approvals.ts';
import { untilApprovalRequest, untilFinished } from '../support/recoveries.ts';
import { serveClusters } from '../support/served-clusters.ts';

describe('A new approval request opens', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(['drifting', 'drifted-late', 'mode-changes']);

  it('when the plan changes while the run waits: the run shows a diff, and approvals of the old plan are refused', async () => {
    const { cluster } = recoveries.host(brokenCluster('drifting', { reobserveEveryMs: 200 }));
    const recovery = await recoveries.start(cluster);
    const { gate: first } = await untilApprovalRequest(recovery);
    nodeIn(cluster, 'master-1').bootstrap.sha256 = 'ef'.repeat(32);
    const { gate: second, timeline, drifts: [drift] = [] } = await untilApprovalRequest(recovery, 'plan-2');
    assert.ok(first && second && drift);
    assert.notEqual(second.nonce, first.nonce);
    assert.notEqual(second.digest, first.digest);
    assert.ok(
      timeline.some(({ text }) => text.includes('plan-1 is outdated') && text.includes('bootstrap')),
      JSON.stringify(timeline),
    );
    assert.deepEqual([drift.gate, drift.before, drift.after], ['plan-1', first.digest, second.digest]);
    assert.ok(drift.lines.some((line) => line.startsWith('- ') && line.includes('dededededede')));
    assert.ok(drift.lines.some((line) => line.startsWith('+ ') && line.includes('efefefefefef')));
    assert.match(await recovery.query(reportQuery), /## Replaced plans/);

    await assert.rejects(sendResponse(recovery, unsignedResponse(first, 'grace')), (error: Error) =>
      (error.cause as Error).message.includes(second.nonce),
    );
    assert.deepEqual(cluster.effects, []);
    await approve(recovery, 'plan-2');
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });

  it('when the plan has changed between the last observation and the approval: the new plan needs its own approvals', async () => {
    const simulator = recoveries.host(brokenCluster('drifted-late'));
    const { cluster } = simulator;
    simulator.before('observeControlPlane', 2, () => {
      nodeIn(cluster, 'master-1').bootstrap.sha256 = 'ef'.repeat(32);
    });
    const recovery = await recoveries.start(cluster);
    await approve(recovery);
    const { gate } = await untilApprovalRequest(recovery, 'plan-2');
    assert.deepEqual(gate?.votes, []);
    assert.deepEqual(cluster.effects, []);
    await approve(recovery, 'plan-2', 'edsger');
    const { outcome } = await untilFinished(recovery);
    assert.equal(outcome.status, 'healed');
    assert.deepEqual(
      outcome.votes.map((response) => `${response.gate} ${response.by}`),
      ['plan-1 grace', 'plan-2 edsger'],
    );
  });

  it('when the inventory starts requiring signatures: unsigned approvals no longer count, and the run logs why', async () => {
    const policy = { reobserveEveryMs: 300, votes: approvalsRequired(2) };
    const { cluster } = recoveries.host(brokenCluster('mode-changes', policy));
    const recovery = await recoveries.start(cluster);
    const { gate } = await untilApprovalRequest(recovery);
    await sendResponse(recovery, unsignedResponse(gate!, 'anna'));
    cluster.policy.approvals = 'signed';
    const state = await untilApprovalRequest(recovery, 'plan-2');
    assert.equal(state.gate?.mode, 'signed');
    assert.ok(state.timeline.some(({ text }) => text.includes('open to signed')));
    await refusedAs(recovery, unsignedResponse(gate!, 'ben'), 'NoSignature');
    assert.deepEqual(cluster.effects, []);
    await recovery.terminate();
  });
});
