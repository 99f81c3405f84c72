import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { decideRevert, decideSet } from '../../../../domain/overrides/rules.ts';
import { defaultEtcdPolicy } from '../../../../domain/run/etcd-policy.ts';
import { checkBeforeChange, membershipOf } from '../../../../domain/runbooks/etcd-recovery/before-change.ts';
import { verifyEtcdRecovered } from '../../../../domain/runbooks/etcd-recovery/postconditions.ts';
import { answerOf, decideEtcd, idsOf, planFor } from '../../../support/etcd/decisions.ts';
import { addressChanged, dataLost, memberDown, memberRemoved } from '../../../support/etcd/faults.ts';
import { replaced, sameHashes } from '../../../support/etcd/healed.ts';
import {
  etcdMaster,
  etcdObservedAt,
  healthyCluster,
  knownValue,
  podOf,
} from '../../../support/etcd/observations.ts';
import { secondsAfter } from '../../../support/observations.ts';

/** Mistakes that tools for this recovery have made, as far as a rule that needs no cluster can show that they are not made here. */

test('a run that begins again after the removal goes on from there, and repeats nothing', () => {
  const first = planFor(addressChanged());
  const second = planFor(memberRemoved(addressChanged()));
  const rest = idsOf(first).slice(idsOf(first).indexOf('remove-member') + 1);
  assert.deepEqual(
    idsOf(second).filter((id) => rest.includes(id)),
    rest,
  );
  assert.ok(!idsOf(second).includes('remove-member'));
});

test('nothing is planned before every survivor has proved its quorum, and again before the act', () => {
  const observation = addressChanged();
  assert.equal(answerOf(decideEtcd(memberDown(addressChanged(), 'master-1'))), 'refuse QuorumLost');
  const plan = planFor(observation);
  const policy = defaultEtcdPolicy;
  assert.equal(checkBeforeChange(observation, plan, { policy }), undefined);
  assert.match(
    checkBeforeChange(memberDown(addressChanged(), 'master-1'), plan, { policy }) ?? '',
    /quorum|unclear/,
  );
});

test('a removal that removed nothing is not proved, whatever the node is called', () => {
  const name = 'ip-10-0-1-7.eu-central-1.compute.internal';
  const observation = addressChanged(name, '10.78.0.23', healthyCluster(['cp-x7k2p-0', 'cp-x7k2p-10', name]));
  const { pins } = planFor(observation);
  const { missing } = verifyEtcdRecovered(observation, sameHashes(observation), {
    pins,
    raftGapAtMost: 1_000,
  });
  assert.ok(
    missing.some((one) => one.includes('8e9e05c52164694f')),
    missing.join('\n'),
  );
});

test('members are found whatever the pattern of their names, also if one name begins with another', () => {
  for (const names of [
    ['master-1', 'master-10', 'master-100'],
    ['a', 'a.b', 'a.b.c'],
    ['cluster-master-abcde-0', 'cluster-master-fghij-1', 'cluster-master-klmno-11'],
    ['etcd-one', 'etcd-etcd-two', 'one-etcd-'],
  ]) {
    for (const name of names) {
      const observation = leaderElsewhere(addressChanged(name, '10.78.0.99', healthyCluster(names)), name);
      assert.equal(planFor(observation).target, name);
    }
  }
});

test('a list of members that cannot be read is not an empty one', () => {
  const observation = addressChanged();
  etcdMaster(observation, 'master-1').view.members = known([], 'etcdctl in a pod without network');
  assert.notEqual(answerOf(decideEtcd(observation)), 'proceed');
  const plan = planFor(addressChanged());
  assert.equal(membershipOf(observation.masters, plan.pins), 'unclear');
  etcdMaster(observation, 'master-1').view.members = unknown('no route to host', '');
  assert.equal(membershipOf(observation.masters, plan.pins), 'unclear');
});

test('the healthy new member has the name of the old one, and is not touched', () => {
  const healed = replaced(planFor(addressChanged()));
  assert.equal(knownValue(healed.masters[0]!.view.members)[2]?.name, 'master-2');
  assert.equal(answerOf(decideEtcd(healed)), 'refuse EtcdHealthy');
  assert.equal(membershipOf(healed.masters, planFor(addressChanged()).pins), 'removed');
});

test('members that have swapped their names are still told by their addresses', () => {
  const observation = addressChanged();
  for (const { view } of observation.masters) {
    const [zero, , two] = view.members.known ? view.members.value : [];
    if (zero && two) [zero.name, two.name] = [two.name, zero.name];
  }
  assert.equal(planFor(observation).pins.target.member?.id, '8e9e05c52164694f');
});

test('on a dual-stack cluster the second address family is no contradiction, and the first is followed', () => {
  const observation = addressChanged();
  for (const [index, { node, pod }] of observation.masters.entries()) {
    knownValue(node).internalIps.unshift(`fd00::${index + 1}`);
    const seen = knownValue(pod);
    if (seen.state === 'present') seen.podIps.push(`fd00::${index + 1}`);
  }
  const { certificates } = etcdMaster(observation, 'master-2');
  for (const one of [...knownValue(certificates).secrets, ...knownValue(certificates).inAllCerts])
    if (one.state === 'present') one.addresses.push('fd00::3');
  const plan = planFor(observation, { policy: { ...defaultEtcdPolicy, inPlace: true } });
  assert.equal(plan.pins.target.newPeerUrl, 'https://10.78.0.23:2380');
  const healthy = healthyCluster();
  for (const [index, { node }] of healthy.masters.entries())
    knownValue(node).internalIps.unshift(`fd00::${index + 1}`);
  assert.equal(answerOf(decideEtcd(healthy)), 'refuse EtcdHealthy');
});

test('the setting that was there before a lease comes back exactly, and our key does not stay', () => {
  const lease = {
    target: 'etcd-unsafe-override',
    id: 'l1',
    owner: { workflow: 'recovery/lab', run: 'r1' },
    deadline: secondsAfter(etcdObservedAt, 600),
  } as const;
  const before = { metadata: { resourceVersion: '1' }, spec: { unsupportedConfigOverrides: { foo: 1 } } };
  const set = decideSet(before, lease);
  assert.ok(set.may === 'set');
  const note = set.patch.find(({ path }) => path.startsWith('/metadata/annotations'))?.value;
  const after = {
    metadata: { resourceVersion: '2', annotations: note },
    spec: {
      unsupportedConfigOverrides: { foo: 1, useUnsupportedUnsafeNonHANonProductionUnstableEtcd: true },
    },
  };
  const back = decideRevert(after, lease);
  assert.ok(back.is === 'ours');
  assert.ok(back.patch.some(({ op, path }) => op === 'remove' && path.endsWith('UnstableEtcd')));
});

test('the snapshot comes from a survivor, first of all; data is moved only where it is corrupt', () => {
  for (const observation of [addressChanged(), dataLost()]) {
    const plan = planFor(observation);
    assert.deepEqual(idsOf(plan).slice(0, 2), ['snapshot', 'copy-off-node']);
    assert.notEqual(plan.pins.executor.node, 'master-2');
    assert.ok(!idsOf(plan).includes('quarantine'));
  }
});

test('what somebody else changed meanwhile stops the removal, and what they removed is done', () => {
  const plan = planFor(addressChanged());
  const policy = defaultEtcdPolicy;
  assert.equal(checkBeforeChange(memberRemoved(addressChanged()), plan, { policy }), undefined);
  const renamed = addressChanged();
  for (const { view } of renamed.masters)
    if (view.members.known) view.members.value[2]!.peerUrls = ['https://10.78.0.77:2380'];
  assert.match(checkBeforeChange(renamed, plan, { policy }) ?? '', /changed/);
  const back = healthyCluster();
  assert.match(checkBeforeChange(back, plan, { policy }) ?? '', /healthy/);
});

test('success is a list of proofs, and one missing makes it none', () => {
  const plan = planFor(addressChanged());
  const healed = replaced(plan);
  const expected = { pins: plan.pins, raftGapAtMost: 1_000 };
  assert.deepEqual(verifyEtcdRecovered(healed, sameHashes(healed), expected).missing, []);
  assert.ok(verifyEtcdRecovered(healed, [], expected).missing.length > 0);
  podOf(healed, 'master-2').containers = [];
  assert.deepEqual(
    verifyEtcdRecovered(healed, sameHashes(healed), expected).missing,
    [],
    'a pod proves nothing',
  );
});

function leaderElsewhere(observation: EtcdObservation, target: string): EtcdObservation {
  const other = observation.masters.find(({ name }) => name !== target)!;
  const id = knownValue(other.view.self).memberId;
  for (const { view } of observation.masters) if (view.status.known) view.status.value.leader = id;
  return observation;
}
