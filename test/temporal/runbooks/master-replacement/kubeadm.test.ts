import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { reinstallMaster } from '../../../../activities/simulator/blank-master.ts';
import { requireEtcd } from '../../../../activities/simulator/etcd/state.ts';
import { sendResponse, unsignedResponse } from '../../support/approvals/commands.ts';
import { incidents } from '../../support/incidents.ts';
import { untilApprovalRequest, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

describe('MasterReplacement on kubeadm', { timeout: 300_000 }, () => {
  const name = 'two-lost';
  const recoveries = serveClusters([name]);

  it('gives one command for the next lost master', async () => {
    const simulator = recoveries.host(incidents['MasterReplacement']!['failed join']!.cluster(name));
    const cluster = requireEtcd(simulator.cluster);
    reinstallMaster(cluster, 'master-2');
    // As after a restore from master-0.
    cluster.model.members.splice(1);

    const recovery = await recoveries.start({ name }, { node: 'master-1', replace: {} }, 'MasterReplacement');
    const { gate } = await untilApprovalRequest(recovery);
    for (const by of ['grace', 'radia'].slice(0, gate!.votesNeeded))
      await sendResponse(recovery, unsignedResponse(gate!, by));

    const { outcome } = await untilFinished(recovery);
    assert.deepEqual([outcome.status, outcome.nextRunbook], ['owed', 'MasterReplacement']);
    assert.deepEqual(outcome.handOver!.match(/cpr recover [\w -]+/g), [
      `cpr recover ${name} --replace master-2`,
    ]);
  });
});
