import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { runbooks } from '../../../../domain/runbooks/index.ts';
import { simulate, type Simulator } from '../../../activities/simulator/simulator.ts';
import {
  checkOutRelease,
  lastRelease,
  noRelease,
  releases,
  unreleasedTypes,
} from '../../../support/released.ts';
import { resolveStep, sendResponse, unsignedResponse } from '../../support/approvals/commands.ts';
import { incidents } from '../../support/incidents.ts';
import {
  type Recovery,
  startRecovery,
  untilApprovalRequest,
  untilBlocked,
} from '../../support/recoveries.ts';
import { simulated } from '../../support/served-clusters.ts';
import { temporalActivities } from '../../support/temporal-activities.ts';
import { startTestTemporal, type TestTemporal } from '../../support/temporal.ts';
import { testInventory, withWorker } from '../../support/workers.ts';

/** Each run blocks at an activity that follows its first change. */
const onOpenShift = [
  ['KubeletAuthRecovery', 'new bootstrap token', 'recordCsrs', 'abort'],
  ['NodeCertificates', 'cluster was off', 'proveNodesServe', 'abort'],
  ['KubeletRestart', 'hung kubelet', 'restartStalledKubelet', 'abort'],
  ['EtcdSpace', 'full database', 'compactEtcd', 'abort'],
  ['EtcdRecovery', 'corrupt data', 'quarantineEtcd', 'abort'],
  ['EtcdQuorumRestore', 'one survivor', 'fenceMasters', 'abort'],
  ['Cleanup', 'temporary credential', 'concludeRun', 'abort'],
  ['Cleanup', 'temporary credential', 'concludeRun', 'retry'],
] as const;
const onKubeadm = [
  ['ControlPlaneCertificates', 'before expiry', 'restartControlPlane', 'retry'],
  ['EtcdRecovery', 'corrupt data on kubeadm', 'addMember', 'retry'],
] as const;
const onBrokenMachines = [
  ['ConfigurationRepair', 'swap', 'verifyRepair', 'retry'],
  ['ConfigurationRollback', 'edited file', 'verifyRepair', 'abort'],
  ['AddressChange', 'one of three', 'verifyRepair', 'retry'],
  ['MasterReplacement', 'failed join', 'joinMaster', 'abort'],
  ['ControlPlaneRebuild', 'total loss', 'renewRestoredCertificates', 'retry'],
] as const;
const casesOf = {
  a11d06fd: onOpenShift,
  '0.3.0': [...onOpenShift, ...onKubeadm],
  '0.4.0': [...onOpenShift, ...onKubeadm, ...onBrokenMachines],
};

for (const released of releases)
  describe(`A run that was blocked on release ${released}`, { skip: await noRelease(released) }, () => {
    const cases = casesOf[released];
    const names = cases.flatMap((_, index) => [`released-${index}`, `upgraded-${index}`]);
    let temporal: TestTemporal;
    let directory: string;
    const simulators = new Map<string, Simulator>();
    const activities = { ...simulated(simulators), ...temporalActivities };
    let expected: Awaited<ReturnType<typeof resolve>>[];
    let actual: typeof expected;

    async function block(name: string, index: number, simulateRelease: typeof simulate) {
      const [runbook, incident, activity] = cases[index]!;
      const simulator = simulateRelease(incidents[runbook]![incident]!.cluster(name));
      simulators.set(name, simulator);
      simulator.fail(activity, 'PreconditionFailed');
      const recovery = await startRecovery(temporal, { cluster: name }, runbook);
      const { gate } = await untilApprovalRequest(recovery);
      for (const by of ['grace', 'radia'].slice(0, gate!.votesNeeded))
        await sendResponse(recovery, unsignedResponse(gate!, by));
      await untilBlocked(recovery);
      assert.notDeepEqual(simulator.cluster.effects, [], `${runbook} has changed something`);
      return recovery;
    }

    async function resolve(recovery: Recovery, index: number) {
      const { stepId } = (await untilBlocked(recovery)).blocked;
      await resolveStep(recovery, { stepId, action: cases[index]![3], by: 'grace', reason: 'test' });
      const { outcome, state } = await recovery.result();
      const { cluster, pins } = state.plan!;
      return {
        status: outcome.status,
        steps: state.steps.map((step) => `${step.id} ${step.state}`),
        effects: simulators
          .get(cluster)!
          .cluster.effects.map((effect) => effect.replaceAll(pins.runId, 'RUN')),
      };
    }

    before(async () => {
      temporal = await startTestTemporal();
      directory = await mkdtemp(join(tmpdir(), 'cpr-upgrade-'));
      const release = await checkOutRelease(released, join(directory, 'release'));
      const old = {
        ...(await import(join(release, 'test/simulator/simulator.ts'))),
        ...(await import(join(release, 'test/temporal/support/workers.ts'))),
      };
      const options = { activities, inventory: testInventory(names) };
      const blockAll = (prefix: string) =>
        Promise.all(cases.map((_, index) => block(`${prefix}-${index}`, index, old.simulate)));
      const open: Recovery[] = await old.withWorker(temporal, options, async () => {
        expected = await Promise.all((await blockAll('released')).map(resolve));
        return await blockAll('upgraded');
      });
      for (const [name, { cluster }] of simulators) simulators.set(name, simulate(cluster));
      actual = await withWorker(temporal, options, () => Promise.all(open.map(resolve)));
    });
    after(async () => {
      await temporal.close();
      await rm(directory, { recursive: true });
    });

    for (const [index, [runbook, , , action]] of cases.entries()) {
      const verb = action === 'abort' ? 'rolls back' : 'finishes';
      it(`${runbook} ${verb} on this worker as it does on the release, without a new approval`, () => {
        assert.equal(actual[index]!.status, action === 'abort' ? 'aborted' : 'healed');
        assert.deepEqual(actual[index], expected[index]);
      });
    }
  });

it('every released runbook is tested', () => {
  const covered = new Set(casesOf[lastRelease].map(([runbook]) => runbook));
  assert.deepEqual(covered, new Set(runbooks.map(({ name }) => name)).difference(unreleasedTypes));
});
