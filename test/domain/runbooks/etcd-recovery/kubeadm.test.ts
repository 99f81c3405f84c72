import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdHost, EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { known, notOnPlatform, unknown } from '../../../../domain/cluster/reading.ts';
import { defaultEtcdPolicy } from '../../../../domain/run/policy/policy.ts';
import { checkBeforeChange } from '../../../../domain/runbooks/etcd-recovery/before-change.ts';
import { decideAfter, decideEtcd, idsOf, outcomeOf, planFor } from '../../../support/etcd/decisions.ts';
import { certificateBroken, dataCorrupt, dataLost, memberRemoved } from '../../../support/etcd/faults.ts';
import { etcdMaster, healthyCluster, knownValue } from '../../../support/etcd/observations.ts';

/** The same fault on master-2 of a kubeadm cluster, where it also makes the Node NotReady. */
function onKubeadm(observation: EtcdObservation, host: Partial<EtcdHost> = {}): EtcdObservation {
  for (const master of observation.masters)
    Object.assign(master, { certificates: notOnPlatform, machine: known({ state: 'none' }, '') });
  const target = etcdMaster(observation, 'master-2');
  knownValue(target.node).ready = 'Unknown';
  knownValue(target.kubelet).authenticates = false;
  Object.assign(knownValue(target.host), {
    kubeletResponds: true,
    peerUrl: 'https://10.78.0.13:2380',
    ...host,
  });
  const operators = { operator: notOnPlatform, version: notOnPlatform, pools: notOnPlatform };
  return { ...observation, ...operators, platformName: 'kubeadm', remediators: known([], '') };
}

function stopped(observation: EtcdObservation): EtcdObservation {
  const target = etcdMaster(observation, 'master-2');
  target.pod = known({ state: 'absent' }, '');
  knownValue(target.host).manifest = { state: 'quarantined' };
  return observation;
}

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
  const outcomes = [119, 120].map((seconds) => outcomeOf(decideAfter(onKubeadm(dataLost()), seconds)));
  assert.deepEqual(outcomes, ['wait SeenOnlyOnce', 'proceed']);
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
  assert.match(check(onKubeadm(dataLost())) ?? '', /could start a second cluster/);
  assert.match(check(unreachable) ?? '', /could start a second cluster/);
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
