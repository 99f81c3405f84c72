import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { unknown } from '../../../../domain/cluster/reading.ts';
import { verifyEtcdRecovered } from '../../../../domain/run/etcd/postconditions.ts';
import { defaultEtcdPolicy } from '../../../../domain/run/policy/policy.ts';
import { checkBeforeChange } from '../../../../domain/runbooks/etcd-recovery/before-change.ts';
import { etcdRecovery } from '../../../../domain/runbooks/etcd-recovery/runbook.ts';
import { decideAfter, decideEtcd, idsOf, outcomeOf, planFor } from '../../../support/etcd/decisions.ts';
import { certificateBroken, dataCorrupt, dataLost, memberRemoved } from '../../../support/etcd/faults.ts';
import { hostOf, onKubeadm, stopped, twoFenced } from '../../../support/etcd/kubeadm.ts';
import { etcdMaster, healthyCluster, knownValue } from '../../../support/etcd/observations.ts';
import { sameHashes } from '../../../support/etcd/recovered.ts';

const replacement = ['snapshot', 'copy-off-node', 'quarantine', 'remove-member', 'add-member', 'verify'];

for (const [title, fault] of Object.entries({
  'lost data': () => dataLost(),
  'corrupt data': () => dataCorrupt(),
  'lost data, after etcd created new files': () => {
    const observation = dataCorrupt();
    knownValue(etcdMaster(observation, 'master-2').host).log.startedEmpty = 2;
    return observation;
  },
  'a member that a terminated run stopped': () => stopped(dataLost()),
  'one of five members': () =>
    dataLost('master-2', healthyCluster([0, 1, 2, 3, 4].map((n) => `master-${n}`))),
})) {
  test(`on kubeadm, etcd is stopped before its member is removed: ${title}`, () => {
    const plan = planFor(onKubeadm(fault()));
    assert.deepEqual(idsOf(plan), replacement);
    assert.doesNotMatch(JSON.stringify(plan), /operator|openshift|etcd-pod\.yaml|\boc /i);
  });
}

test('on kubeadm, a removed member is added again, and that is the point of no return', () => {
  const { steps } = planFor(onKubeadm(memberRemoved(stopped(dataLost()))));
  assert.deepEqual(
    steps.filter((step) => step.pointOfNoReturn).map(({ id }) => id),
    ['add-member'],
  );
});

test('on kubeadm, a learner that nobody promotes is replaced', () => {
  const observation = onKubeadm(stopped(dataLost()));
  for (const { view } of observation.masters.slice(0, 2))
    Object.assign(knownValue(view.members)[2]!, { learner: true, name: '', clientUrls: [] });
  assert.deepEqual(idsOf(planFor(observation)), replacement);
});

test('on kubeadm, a fault must be confirmed, but there is no operator to wait for', () => {
  const onlyInLog = onKubeadm(dataLost());
  knownValue(onlyInLog.masters[2]!.host).data.state = 'present';
  const outcomes = [119, 120].map((seconds) => outcomeOf(decideAfter(onlyInLog, seconds)));
  assert.deepEqual(outcomes, ['wait SeenOnlyOnce', 'proceed']);
});

test('data that both the log and the files show to be lost is not confirmed again, unless there is an operator', () => {
  const outcomes = [onKubeadm(dataLost()), dataLost()].map((seen) => outcomeOf(decideAfter(seen, 0)));
  assert.deepEqual(outcomes, ['proceed', 'wait SeenOnlyOnce']);
});

for (const [title, observation, reason] of [
  ['a changed address', onKubeadm(dataLost(), { missingAddress: '10.78.0.13' }), 'ManualRepairNeeded'],
  ['a broken certificate', onKubeadm(certificateBroken()), 'ManualRepairNeeded'],
  [
    'a manifest that cannot be edited',
    onKubeadm(dataLost(), { peerUrl: undefined as never }),
    'ManualRepairNeeded',
  ],
  ['a kubelet that is down', onKubeadm(dataLost(), { kubeletResponds: false }), 'NodeNotReady'],
] as const) {
  test(`on kubeadm, ${title} is refused`, () => {
    assert.equal(outcomeOf(decideEtcd(observation)), `refuse ${reason}`);
  });
}

test('on kubeadm, the member is removed only while its etcd is known to be stopped', () => {
  const plan = planFor(onKubeadm(dataLost()));
  const check = (observation: EtcdObservation) =>
    checkBeforeChange(observation, plan, { policy: defaultEtcdPolicy });
  const unreachable = onKubeadm(stopped(dataLost()));
  etcdMaster(unreachable, 'master-2').host = unknown('no route to host', '');
  assert.match(check(onKubeadm(dataLost())) ?? '', /second cluster/);
  assert.match(check(unreachable) ?? '', /second cluster/);
  assert.equal(check(onKubeadm(stopped(dataLost()))), undefined);
});

test('data that cannot be inspected or quarantined as a whole is refused', () => {
  for (const data of [{ walDirectory: '/wal' }, { state: 'unknown', error: 'Permission denied' }]) {
    const observation = onKubeadm(dataCorrupt());
    Object.assign(knownValue(etcdMaster(observation, 'master-2').host).data, data);
    assert.equal(outcomeOf(decideEtcd(observation)), 'refuse EtcdLayoutUnsupported');
  }
});

test('the snapshot is taken on a master whose image can verify it', () => {
  const image = { name: 'etcd:3.6.4-0', programs: ['etcd', 'etcdctl'] };
  for (const [without, other] of [
    ['master-0', 'master-1'],
    ['master-1', 'master-0'],
  ] as const) {
    const observation = onKubeadm(dataLost());
    knownValue(etcdMaster(observation, without).host).image = image;
    assert.equal(planFor(observation).pins.executor.node, other);
    knownValue(etcdMaster(observation, other).host).image = image;
    assert.equal(outcomeOf(decideEtcd(observation)), 'refuse EtcdToolMissing');
  }
});

for (const size of [3, 5]) {
  test(`two fenced masters of ${size} are added one at a time, and no member is removed`, () => {
    const plan = planFor(twoFenced(size));
    assert.deepEqual([plan.target, plan.pins.deferred], ['master-1', ['master-2']]);
    assert.deepEqual(
      idsOf(plan),
      replacement.filter((id) => id !== 'remove-member'),
    );
    assert.equal(checkBeforeChange(twoFenced(size), plan, { policy: defaultEtcdPolicy }, 'data'), undefined);
    assert.equal(etcdRecovery.achieved(plan, []).owed?.what, 'A member on master-2');
  });

  for (const node of ['master-1', 'master-2'])
    test(`neither of two masters of ${size} is added unless ${node} is known to be fenced`, () => {
      const plan = planFor(twoFenced(size));
      for (const change of [
        (seen: EtcdObservation) => (hostOf(seen, node).data.state = 'present'),
        (seen: EtcdObservation) => (hostOf(seen, node).data.state = 'unknown'),
        (seen: EtcdObservation) => (hostOf(seen, node).manifest = hostOf(seen, 'master-0').manifest),
        (seen: EtcdObservation) => (etcdMaster(seen, node).host = unknown('no route to host', '')),
      ]) {
        const observation = twoFenced(size);
        change(observation);
        assert.equal(decideEtcd(observation).kind, 'refuse', String(change));
        assert.ok(checkBeforeChange(observation, plan, { policy: defaultEtcdPolicy }, 'data'));
      }
    });
}

test('a failed voter is not removed while another master has no member', () => {
  assert.equal(outcomeOf(decideEtcd(twoFenced(5, ['master-2']))), 'refuse TwoMembersBad');
});

test('a deferred master is not reported as healthy when it is named', () => {
  const request = { cluster: 'lab', requester: 'anna', origin: 'cli', node: 'master-2' } as const;
  assert.match(decideEtcd(twoFenced(3), { request }).because, /only after master-1/);
});

test('verification expects no member on a deferred master, unless etcd has started there', () => {
  const { pins: params } = planFor(twoFenced(3));
  const observation = onKubeadm(memberRemoved(stopped(dataLost()), 'master-2'));
  hostOf(observation, 'master-1').apiServerReady = true;
  const missing = () =>
    verifyEtcdRecovered(observation, sameHashes(observation), { pins: params, raftGapAtMost: 1000 }).missing;
  assert.deepEqual(missing(), []);
  etcdMaster(observation, 'master-2').view.self = etcdMaster(healthyCluster(), 'master-2').view.self;
  assert.match(missing().join(), /3 voters/);
});
