import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ApplicationFailure } from '@temporalio/common';
import { heartbeating } from '../../../../activities/common/heartbeat.ts';
import { overridesOf } from '../../../../activities/simulator/etcd/operator.ts';
import { etcdMasterIn, requireEtcd } from '../../../../activities/simulator/etcd/state.ts';
import { abort, sendResponse, unsignedResponse } from '../../support/approvals/commands.ts';
import { incidents } from '../../support/incidents.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilApprovalRequest, untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const incident = incidents['MasterReplacement']!['dead OpenShift master']!;

describe('MasterReplacement on OpenShift', { concurrency: 4, timeout: 300_000 }, () => {
  const recoveries = serveClusters(['restarts', 'aborted', 'missed', 'returned']);

  function host(name: string) {
    const simulator = recoveries.host(incident.cluster(name));
    const start = async () => {
      const recovery = await recoveries.start({ name }, incident.request, 'MasterReplacement');
      const { gate } = await untilApprovalRequest(recovery);
      for (const by of ['grace', 'radia'].slice(0, gate!.votesNeeded))
        await sendResponse(recovery, unsignedResponse(gate!, by));
      return recovery;
    };
    return { simulator, cluster: requireEtcd(simulator.cluster), start };
  }

  it('waits through more crashes than a step allows, and leaves the quorum guard on', async () => {
    const { simulator, start } = host('restarts');
    simulator.intercept('awaitNewNode', (perform, call) => {
      if (call <= 12) throw ApplicationFailure.create({ message: 'crash', nextRetryDelay: '10ms' });
      return perform();
    });
    const { outcome } = await untilFinished(await start());
    assert.equal(outcome.status, 'healed');
    assert.match(outcome.handOver!, /host key: run `cpr setup restarts`/);
    assert.ok(!simulator.calls.includes('setLease'));
  });

  it('can be aborted during the wait, and started again', async () => {
    const { simulator, cluster, start } = host('aborted');
    const [waiting, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    simulator.intercept('awaitNewNode', (perform, call) => {
      waiting.resolve();
      return call === 1 ? heartbeating(() => released.promise) : perform();
    });
    const recovery = await start();
    await waiting.promise;
    await abort(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
    released.resolve();
    assert.deepEqual([cluster.model.members.length, cluster.model.paused], [2, [{ name: 'masters' }]]);
    await recordHistory(recovery, 'replacement-aborted-while-waiting');
    assert.equal((await untilFinished(await start())).outcome.status, 'healed');
  });

  it('disables the quorum guard for one revision if the operator missed the deletion', async () => {
    const { simulator, cluster, start } = host('missed');
    const before = structuredClone(overridesOf(cluster));
    simulator.before('prepareNewMember', 1, () =>
      Object.assign(etcdMasterIn(cluster, 'master-1'), {
        revision: cluster.model.latest,
        manifest: 'differs',
      }),
    );
    const recovery = await start();
    assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    const order = ['awaitNewNode', 'setLease', 'forceRedeployment', 'restoreLease', 'verifyNewMember'];
    assert.deepEqual(
      [...new Set(simulator.calls)].filter((name) => order.includes(name)),
      order,
    );
    assert.deepEqual(overridesOf(cluster), before);
    await recordHistory(recovery, 'replacement-with-override');
  });

  it('does not remove a member that returns after the approval', async () => {
    const { simulator, cluster, start } = host('returned');
    simulator.before('pauseRemediators', 1, () => (etcdMasterIn(cluster, 'master-1').stopped = false));
    const recovery = await start();
    assert.match((await untilBlocked(recovery)).blocked.error, /member of master-1 is running/);
    await abort(recovery);
    await untilFinished(recovery);
    assert.ok(!simulator.calls.includes('removeMember'));
  });
});
