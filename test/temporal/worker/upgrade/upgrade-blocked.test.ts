import assert from 'node:assert/strict';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { createApproveActivities } from '../../../../activities/engine/approve/index.ts';
import type { RunState } from '../../../../domain/run/run.ts';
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
import { makeApprovers, signed, signedResponse } from '../../support/approvals/signed-approvals.ts';
import { incidents } from '../../support/incidents.ts';
import {
  type Recovery,
  startRecovery,
  untilApprovalRequest,
  untilBlocked,
  untilState,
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
    const mode = released === 'a11d06fd' ? 'open' : 'signed';
    const { keys, ...approvers } = makeApprovers();
    const signatures = createApproveActivities({ inventory: () => ({ approvers }) });
    const activities = { ...simulated(simulators), ...temporalActivities, ...signatures };
    const askedAgain: string[] = [];

    async function approve(recovery: Recovery, state: RunState) {
      for (const by of ['anna', 'ben'].slice(0, state.gate!.votesNeeded))
        await sendResponse(
          recovery,
          mode === 'open' ? unsignedResponse(state.gate!, by) : signedResponse(state, { keys, by }),
        );
    }
    let expected: Awaited<ReturnType<typeof resolve>>[];
    let actual: typeof expected;

    async function block(name: string, index: number, simulateRelease: typeof simulate) {
      const [runbook, incident, activity] = cases[index]!;
      const simulator = simulateRelease(incidents[runbook]![incident]!.cluster(name));
      simulators.set(name, simulator);
      simulator.fail(activity, 'PreconditionFailed');
      simulator.cluster.policy = { ...simulator.cluster.policy, approvals: mode };
      const recovery = await startRecovery(temporal, { cluster: name }, runbook);
      await approve(recovery, await untilApprovalRequest(recovery));
      await untilBlocked(recovery);
      assert.notDeepEqual(simulator.cluster.effects, [], `${runbook} has changed something`);
      return recovery;
    }

    async function resolve(recovery: Recovery, index: number) {
      const blocked = await untilBlocked(recovery);
      const action = cases[index]![3];
      const decision =
        mode === 'open'
          ? { stepId: blocked.blocked.stepId, action, by: 'anna', reason: 'test' }
          : signed(blocked, { kind: 'resolveStep', action }, { keys, by: 'anna' });
      await resolveStep(recovery, decision as never);
      // A run whose remaining steps only read needs no new approval.
      const next = await untilState(
        recovery,
        ({ phase }) => phase === 'closed' || phase === 'waiting-for-approval',
      );
      if (next.phase !== 'closed') {
        askedAgain.push(next.gate!.askedAgainBecause!);
        await approve(recovery, next);
      }
      const { outcome, state } = await recovery.result();
      const { cluster, pins: params } = state.plan!;
      return {
        status: outcome.status,
        steps: state.steps.map((step) => `${step.id} ${step.state}`),
        effects: simulators
          .get(cluster)!
          .cluster.effects.map((effect) => effect.replaceAll(params.runId, 'RUN')),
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
      const inventory = testInventory(names, { ...simulators.get(names[0]!)!.cluster.policy });
      for (const cluster of Object.values(inventory.clusters)) cluster.approvers = approvers;
      const receiptDirectory = join(directory, 'approvals');
      await mkdir(receiptDirectory);
      // The worker would round this down, to a second in which an approval may have been signed.
      await writeFile(join(receiptDirectory, 'since'), new Date().toISOString());
      actual = await withWorker(temporal, { activities, inventory, receiptDirectory }, () =>
        Promise.all(open.map(resolve)),
      );
    });
    after(async () => {
      await temporal.close();
      await rm(directory, { recursive: true });
    });

    it(mode === 'open' ? 'needs no new approval' : 'asks for its signed approval again, and says why', () => {
      assert.equal(askedAgain.length > 0, mode === 'signed');
      for (const because of askedAgain) assert.match(because, /upgrade from cpr 0\.4\.0/);
    });

    for (const [index, [runbook, , , action]] of cases.entries()) {
      const verb = action === 'abort' ? 'rolls back' : 'finishes';
      it(`${runbook} ${verb} on this worker as it does on the release`, () => {
        assert.equal(actual[index]!.status, action === 'abort' ? 'aborted' : 'healed');
        assert.deepEqual(actual[index], expected[index]);
      });
    }
  });

it('every released runbook is tested', () => {
  const covered = new Set(casesOf[lastRelease].map(([runbook]) => runbook));
  assert.deepEqual(covered, new Set(runbooks.map(({ name }) => name)).difference(unreleasedTypes));
});
