import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { gatewayOf } from '../../../client/temporal/gateway.ts';
import { brokenCluster } from '../../activities/simulator/state.ts';
import { approvalsRequired, sendResponse, unsignedResponse } from '../support/approvals/commands.ts';
import { type Recovery, untilApprovalRequest, untilFinished } from '../support/recoveries.ts';
import { type Recoveries, serveClusters } from '../support/served-clusters.ts';

const request = { by: 'ada', reason: 'enough' };

describe('When Temporal accepts no more updates for a run', { timeout: 540_000 }, () => {
  const recoveries = serveClusters(['flooded'], {}, ['history.maxTotalUpdates=2']);

  it('`cpr abort` still ends the run, however many approvals were sent', async () => {
    const { cluster } = recoveries.host(brokenCluster('flooded', { votes: approvalsRequired(9) }));
    const recovery = await recoveries.start(cluster);
    const { gate } = await untilApprovalRequest(recovery);
    for (const by of ['grace', 'edsger']) await sendResponse(recovery, unsignedResponse(gate!, by));
    await assert.rejects(sendResponse(recovery, unsignedResponse(gate!, 'barbara')), 'the limit is reached');

    const answer = await gatewayTo(recoveries).abort(refOf('flooded', recovery), request);
    assert.match(answer, /^Sent without confirmation, because this run has reached its update limit/);
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
  });
});

describe('When updates are disabled, as by default before server 1.25', { timeout: 540_000 }, () => {
  const recoveries = serveClusters(['no-updates'], {}, ['frontend.enableUpdateWorkflowExecution=false']);

  it('an approval from `cpr approve` still counts', async () => {
    const { cluster } = recoveries.host(brokenCluster('no-updates'));
    const recovery = await recoveries.start(cluster);
    const { gate } = await untilApprovalRequest(recovery);
    const response = unsignedResponse(gate!, 'grace');
    const answer = await gatewayTo(recoveries).respond(refOf('no-updates', recovery), response);
    assert.match(answer as string, /because updates are disabled in Temporal/);
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
  });
});

function gatewayTo({ temporal: { client, server } }: Recoveries) {
  return gatewayOf({ client, place: { address: server.address, namespace: 'default' } });
}

function refOf(cluster: string, { workflowId, firstExecutionRunId: runId }: Recovery) {
  return { cluster, workflowId, runId };
}
