import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { etcdMasterIn } from '../../../../activities/simulator/etcd/state.ts';
import { damageMemberData, healthyEtcd, type TestEtcd } from '../../../activities/simulator/etcd/state.ts';
import { recordHistory } from '../../support/record-history.ts';
import { untilFinished } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

/** Data was lost on master-2, and each case adds one more fault. */
const cases: [string, string, (cluster: TestEtcd) => void][] = [
  ['etcd is healthy', 'EtcdHealthy', (cluster) => (etcdMasterIn(cluster, 'master-2').data = 'sound')],
  [
    'two of three members have failed',
    'QuorumLost',
    (cluster) => void damageMemberData(cluster, 'lost', 'master-1'),
  ],
  ['the member may recover on its own', 'MemberTransientlyBad', transient],
  [
    'an unknown learner is a member',
    'LearnerInTheWay',
    (cluster) => void cluster.model.members.push(unknownLearner()),
  ],
  ['etcd is out of space', 'EtcdOutOfSpace', (cluster) => (cluster.model.alarms = 'NOSPACE')],
  ['etcd reports corrupt data', 'EtcdDataCorrupt', (cluster) => (cluster.model.alarms = 'CORRUPT')],
  [
    'a healthy member lags behind',
    'SurvivorLagging',
    (cluster) => (etcdMasterIn(cluster, 'master-1').behind = 20_000),
  ],
  ['the etcd operator is unmanaged', 'OperatorUnmanaged', (cluster) => (cluster.model.managed = false)],
  ['the override was set outside this run', 'ForeignOverride', overridden],
  ['the release is not supported', 'UnsupportedRelease', (cluster) => (cluster.model.version = '4.13.9')],
  ['an upgrade takes longer than the run may wait', 'UpgradeInProgress', upgrading],
  ['the node is not Ready', 'NodeNotReady', (cluster) => (etcdMasterIn(cluster, 'master-2').ready = false)],
  ['the node’s kubelet cannot authenticate', 'KubeletNotAuthenticated', unauthenticated],
  ['the API is unreachable', 'ApiUnreachable', (cluster) => (cluster.apiReachable = false)],
];

describe('EtcdRecovery refuses and changes nothing when', { concurrency: 4, timeout: 600_000 }, () => {
  const recoveries = serveClusters(cases.map(([, reason]) => nameOf(reason)));

  for (const [name, reason, change] of cases) {
    it(`${name}: ${reason}`, async () => {
      const cluster = damageMemberData(healthyEtcd(nameOf(reason)));
      change(cluster);
      const simulator = recoveries.host(cluster);
      const recovery = await recoveries.startEtcd(cluster);
      const { outcome, state } = await untilFinished(recovery);
      assert.equal(outcome.reason, reason, outcome.sentence);
      assert.equal(outcome.status, 'refused');
      assert.ok(outcome.evidence.length > 0);
      assert.match(outcome.handOver ?? '', new RegExp(`cpr explain ${reason}`));
      assert.equal(state.gate, undefined);
      const readOnlyCalls = ['readPolicy', 'observeEtcd', 'decideEtcdRecovery'];
      assert.deepEqual(
        simulator.calls.filter((call) => !readOnlyCalls.includes(call)),
        [],
      );
      assert.deepEqual(cluster.effects, []);
      if (reason === 'QuorumLost') await recordHistory(recovery, 'etcd-refused');
    });
  }
});

function nameOf(reason: string): string {
  return `refused-${reason.toLowerCase()}`;
}

function transient(cluster: TestEtcd): void {
  Object.assign(etcdMasterIn(cluster, 'master-2'), { data: 'sound', stopped: true, restarting: true });
}

function unknownLearner() {
  return { id: 'b1', name: '', address: '10.78.0.99', learner: true, started: false };
}

function overridden(cluster: TestEtcd): void {
  const theirs = { useUnsupportedUnsafeNonHANonProductionUnstableEtcd: true };
  cluster.etcdObject = { ...(cluster.etcdObject as object), spec: { unsupportedConfigOverrides: theirs } };
}

function upgrading(cluster: TestEtcd): void {
  cluster.model.upgrading = true;
  cluster.etcd.patienceMs = 0;
}

function unauthenticated(cluster: TestEtcd): void {
  etcdMasterIn(cluster, 'master-2').kubelet = 'unauthenticated';
}
