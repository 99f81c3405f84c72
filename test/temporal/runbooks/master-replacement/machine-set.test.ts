import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { failure } from '../../../../activities/common/failure.ts';
import { activateMachineSet } from '../../../../activities/master-replacement/openshift/simulated-set.ts';
import { requireEtcd } from '../../../../activities/simulator/etcd/state.ts';
import { abort, resolveStep, sendResponse, unsignedResponse } from '../../support/approvals/commands.ts';
import { incidents } from '../../support/incidents.ts';
import { untilApprovalRequest, untilBlocked, untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

const incident = incidents['MasterReplacement']!['dead OpenShift master']!;

describe('MasterReplacement under a ControlPlaneMachineSet', { concurrency: 4, timeout: 300_000 }, () => {
  const recoveries = serveClusters(['replaced', 'updating', 'lost-response', 'drain', 'quota']);

  function host(name: string) {
    const simulator = recoveries.host(incident.cluster(name));
    const cluster = requireEtcd(simulator.cluster);
    const simulated = activateMachineSet(cluster);
    const start = async () => {
      const recovery = await recoveries.start({ name }, incident.request, 'MasterReplacement');
      const { gate } = await untilApprovalRequest(recovery);
      for (const by of ['grace', 'radia'].slice(0, gate!.votesNeeded))
        await sendResponse(recovery, unsignedResponse(gate!, by));
      return recovery;
    };
    /** The run blocks at this step, and succeeds after the correction and a retry. */
    const expectRetry = async (stepId: string, correct: () => unknown) => {
      const recovery = await start();
      assert.equal((await untilBlocked(recovery)).blocked.stepId, stepId);
      correct();
      await resolveStep(recovery, { stepId, action: 'retry', by: 'grace', reason: 'test' });
      assert.equal((await untilFinished(recovery)).outcome.status, 'healed');
    };
    return { simulator, cluster, simulated, start, expectRetry };
  }

  it('removes the member, deletes the Machine, and accepts a master with a new name', async () => {
    const { simulator, cluster, start } = host('replaced');
    assert.equal((await untilFinished(await start())).outcome.status, 'healed');
    const order = ['removeMember', 'deleteOldMachine', 'removeEtcdHook', 'awaitNewNode', 'recordMaster'];
    assert.deepEqual(
      simulator.calls.filter((name) => order.includes(name)),
      order,
    );
    assert.deepEqual(
      cluster.model.members.map(({ name }) => name),
      ['master-0', 'master-2', 'master-x7k2p-1'],
    );
    assert.ok(!simulator.calls.includes('setLease'));
  });

  it('does not delete the Machine if an update begins after the member was removed', async () => {
    const { simulator, simulated, start } = host('updating');
    simulator.before('isOldMachineDeleted', 1, () => (simulated.set.updatedReplicas = 0));
    const recovery = await start();
    assert.equal((await untilBlocked(recovery)).blocked.stepId, 'delete-machine');
    await abort(recovery);
    assert.equal((await untilFinished(recovery)).outcome.status, 'aborted');
    assert.ok(!simulator.calls.includes('deleteOldMachine'));
  });

  it('continues after its own deletion, even if the set has become degraded', async () => {
    const { simulator, cluster, simulated, expectRetry } = host('lost-response');
    simulator.intercept('deleteOldMachine', async (perform, call) => {
      const result = await perform();
      if (call === 1) throw failure('NodeScriptFailed', 'injected');
      return result;
    });
    await expectRetry('delete-machine', () => (simulated.set.degraded = 'FailedReplacement'));
    assert.equal(cluster.effects.filter((effect) => effect.startsWith('delete machine')).length, 1);
  });

  it('blocks while the drain fails', async () => {
    const { simulated, expectRetry } = host('drain');
    const old = Object.assign(simulated.machines[1]!, { drainError: 'disruption budget' });
    await expectRetry('await-deletion', () => Reflect.deleteProperty(old, 'drainError'));
  });

  it('blocks until a failed new Machine is deleted', async () => {
    const { simulated, expectRetry } = host('quota');
    simulated.providerError = 'quota exceeded';
    await expectRetry('await-new-node', () => {
      delete simulated.providerError;
      simulated.machines.pop();
    });
  });
});
