import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { activitiesOn } from '../../../activities/simulator/activities.ts';
import { practiceFaults } from '../../../activities/simulator/faults.ts';
import { newCluster } from '../../../activities/simulator/file.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { operandOn, redeploymentReason } from '../../../domain/diagnosis/revisions.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import { kubeletOf, masterOf, observedAt } from '../../support/observations.ts';
import { installNormally, minutesAgo, type StuckChange, stuckCluster } from '../../support/revisions.ts';

const findingsIn = (observation: Observation) =>
  diagnose(observation, known({ runs: [], leaseWatched: false }, ''));
const findingsAfter = (change?: StuckChange) => findingsIn(stuckCluster(change).observation);
const stuckAfter = (change?: StuckChange) =>
  findingsAfter(change).find(({ code }) => code === 'RevisionStuck');

const failed =
  (change: object): StuckChange =>
  ({ status }) =>
    Object.assign(status, change);

function reported(type: string, message: string, minutes = 6): StuckChange {
  return (cluster) => {
    installNormally(cluster);
    cluster.operator.conditions = [{ type, status: 'True', reason: '', message, since: minutesAgo(minutes) }];
  };
}

const waiting = (pod: string, node = 'master-1', minutes?: number) =>
  reported(
    'InstallerPodContainerWaitingDegraded',
    `Pod "${pod}-${node}" on node "${node}" is waiting`,
    minutes,
  );
const missing = (revision: number) =>
  reported('MissingStaticPodControllerDegraded', `for revision: ${revision} on node: "master-1" is missing`);

const updating: StuckChange = ({ observation }) =>
  (observation.platform.version = known(
    { version: '4.16.21', state: 'Partial', since: minutesAgo(20), progressing: true },
    '',
  ));

describe('RevisionStuck', () => {
  it('names the master, quotes the error and proposes the runbook', () => {
    const { observation, status } = stuckCluster();
    const [finding, ...others] = findingsIn(observation);
    assert.deepEqual(
      [finding?.code, finding?.severity, finding?.node, finding?.remedy, others],
      ['RevisionStuck', 'warning', 'master-1', { runbook: 'StaticPodRevision', target: 'master-1' }, []],
    );
    assert.deepEqual(
      finding?.errors?.map(({ fact }) => fact),
      status.lastFailedRevisionErrors,
    );
  });

  const stuck: Record<string, StuckChange> = {
    'three failures': failed({ lastFailedCount: 3 }),
    'one failure that was never retried': failed({ lastFailedCount: 1, lastFailedTime: minutesAgo(16) }),
    'a pod that keeps failing': failed({ lastFailedReason: 'OperandFailed', targetRevision: 0 }),
    'a fallback': failed({ lastFailedReason: 'OperandFailedFallback', lastFailedCount: 0 }),
    'an installer that does not start': waiting('installer-9'),
    'a retry that does not start': waiting('installer-9-retry-1'),
    'a pod that does not appear': missing(9),
    'the scheduler': ({ operator }) => (operator.kind = 'kubescheduler'),
  };
  for (const [name, change] of Object.entries(stuck))
    it(`is the only finding for ${name}`, () => {
      assert.deepEqual(
        findingsAfter(change).map(({ code, node, errors }) => [code, node, errors?.length]),
        [['RevisionStuck', 'master-1', 1]],
      );
    });

  const normal: Record<string, StuckChange> = {
    'a rollout without failures': installNormally,
    'two recent failures': failed({ lastFailedCount: 2 }),
    'failures of a revision that is now installed': failed({ currentRevision: 9, targetRevision: 0 }),
    'failures of a revision that a newer one replaces': ({ operator }) =>
      (operator.latestAvailableRevision = 10),
    'a retry that has written the manifest': ({ observation }) =>
      (kubeletOf(observation, 'master-1').manifests[1]!.writtenSince = true),
    'a retry whose pod is starting': ({ observation }) =>
      (operandOn(masterOf(observation, 'master-1'), 'kubeapiserver')!.revision = 9),
    'a recent condition': waiting('installer-9', 'master-1', 4),
    'a condition about an older installer': waiting('installer-8'),
    'a condition about another master': waiting('installer-9', 'master-10'),
    'a missing pod of an older revision': missing(8),
    'etcd, which has its own findings': ({ operator }) => (operator.kind = 'etcd'),
  };
  for (const [name, change] of Object.entries(normal))
    it(`is not reported for ${name}`, () => assert.equal(stuckAfter(change), undefined));

  const manual: Record<string, [StuckChange, string]> = {
    'during an update': [updating, 'info'],
    'for an Unmanaged operator': [({ operator }) => (operator.managementState = 'Unmanaged'), 'warning'],
    'on a single node': [({ operator, status }) => (operator.nodeStatuses = [status]), 'warning'],
    'for a forced revision': [
      ({ operator }) => (operator.forceRedeploymentReason = redeploymentReason({ runId: 'r0', revision: 8 })),
      'warning',
    ],
  };
  for (const [name, [change, severity]] of Object.entries(manual))
    it(`has only a manual fix ${name}`, () => {
      const found = stuckAfter(change);
      assert.deepEqual(
        [found?.severity, found?.remedy, typeof found?.fix],
        [severity, { page: 'docs/findings.md#revisionstuck' }, 'string'],
      );
    });

  for (const [message, codes] of [
    ['NodeInstallerDegraded: 1 nodes are failing on revision 9', ['RevisionStuck']],
    ['ConfigObservationDegraded: no audit profile', ['RevisionStuck', 'OperatorDegraded']],
  ] as const)
    it(`leaves ${codes.join(' and ')} if the ClusterOperator reports ${message}`, () => {
      const degraded = {
        name: 'kube-apiserver',
        available: true,
        progressing: true,
        degraded: true,
        message,
      };
      const found = findingsAfter(
        ({ observation }) => (observation.platform.clusterOperators = known([degraded], '')),
      );
      assert.deepEqual(
        found.map(({ code }) => code),
        codes,
      );
    });

  for (const fault of [
    'node-off',
    'kubelet-stopped',
    'kubelet-hung',
    'runtime-hung',
    'kubelet-anonymous',
  ] as const)
    it(`is an effect of ${fault} on the same master`, async () => {
      const [cluster, at] = [newCluster('lab', {}), new Date(observedAt)];
      for (const name of [fault, 'installer-stuck'] as const)
        practiceFaults[name].inject(cluster, 'master-1');
      const found = findingsIn(
        await activitiesOn(cluster, () => at).observeControlPlane({ cluster: 'lab', briefIfWell: true }),
      );
      assert.equal(found.find(({ code }) => code === 'RevisionStuck')?.cause?.node, 'master-1');
      assert.notEqual(chooseRunbook(found)?.runbook.name, 'StaticPodRevision');
    });
});
