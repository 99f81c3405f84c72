import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { decideRevert, decideSet } from '../../../../domain/overrides/rules.ts';
import { verifyEtcdRecovered } from '../../../../domain/run/etcd/postconditions.ts';
import { defaultEtcdPolicy } from '../../../../domain/run/policy/policy.ts';
import { checkBeforeChange, membershipOf } from '../../../../domain/runbooks/etcd-recovery/before-change.ts';
import { decideEtcd, idsOf, outcomeOf, planFor } from '../../../support/etcd/decisions.ts';
import { addressChanged, dataLost, memberDown, memberRemoved } from '../../../support/etcd/faults.ts';
import {
  etcdMaster,
  etcdObservedAt,
  healthyCluster,
  knownValue,
  podOf,
} from '../../../support/etcd/observations.ts';
import { replaced, sameHashes } from '../../../support/etcd/recovered.ts';
import { secondsAfter } from '../../../support/observations.ts';

/** Mistakes that other tools have made in this recovery, where they can be ruled out without a cluster. */

test('a run that restarts after the removal continues from there and repeats nothing', () => {
  const first = planFor(addressChanged());
  const second = planFor(memberRemoved(addressChanged()));
  const rest = idsOf(first).slice(idsOf(first).indexOf('remove-member') + 1);
  assert.deepEqual(
    idsOf(second).filter((id) => rest.includes(id)),
    rest,
  );
  assert.ok(!idsOf(second).includes('remove-member'));
});

test('quorum is verified on every survivor before planning, and again before the change', () => {
  const observation = addressChanged();
  assert.equal(outcomeOf(decideEtcd(memberDown(addressChanged(), 'master-1'))), 'refuse QuorumLost');
  const plan = planFor(observation);
  const policy = defaultEtcdPolicy;
  assert.equal(checkBeforeChange(observation, plan, { policy }), undefined);
  assert.match(
    checkBeforeChange(memberDown(addressChanged(), 'master-1'), plan, { policy }) ?? '',
    /quorum|unclear/,
  );
});

test('a removal that removed nothing fails verification, regardless of the node name', () => {
  const name = 'ip-10-0-1-7.eu-central-1.compute.internal';
  const observation = addressChanged(name, '10.78.0.23', healthyCluster(['cp-x7k2p-0', 'cp-x7k2p-10', name]));
  const { pins: params } = planFor(observation);
  const { missing } = verifyEtcdRecovered(observation, sameHashes(observation), {
    pins: params,
    raftGapAtMost: 1_000,
  });
  assert.ok(
    missing.some((one) => one.includes('8e9e05c52164694f')),
    missing.join('\n'),
  );
});

test('members are found with any naming pattern, even if one name is a prefix of another', () => {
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

test('an unreadable member list is not treated as empty', () => {
  const observation = addressChanged();
  etcdMaster(observation, 'master-1').view.members = known([], 'etcdctl in a pod without network');
  assert.notEqual(outcomeOf(decideEtcd(observation)), 'proceed');
  const plan = planFor(addressChanged());
  assert.equal(membershipOf(observation.masters, plan.pins), 'unclear');
  etcdMaster(observation, 'master-1').view.members = unknown('no route to host', '');
  assert.equal(membershipOf(observation.masters, plan.pins), 'unclear');
});

test('a healthy new member with the old member’s name is not touched', () => {
  const recovered = replaced(planFor(addressChanged()));
  assert.equal(knownValue(recovered.masters[0]!.view.members)[2]?.name, 'master-2');
  assert.equal(outcomeOf(decideEtcd(recovered)), 'refuse EtcdHealthy');
  assert.equal(membershipOf(recovered.masters, planFor(addressChanged()).pins), 'removed');
});

test('members with swapped names are still identified by their addresses', () => {
  const observation = addressChanged();
  for (const { view } of observation.masters) {
    const [zero, , two] = view.members.known ? view.members.value : [];
    if (zero && two) [zero.name, two.name] = [two.name, zero.name];
  }
  assert.equal(planFor(observation).pins.target.member?.id, '8e9e05c52164694f');
});

test('on a dual-stack cluster the second address family is not a mismatch, and etcd keeps its family', () => {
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
  assert.equal(outcomeOf(decideEtcd(healthy)), 'refuse EtcdHealthy');
});

test('reverting an override removes only its own key', () => {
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

test('the snapshot is taken first and from a survivor, and data is moved only if it is corrupt', () => {
  for (const observation of [addressChanged(), dataLost()]) {
    const plan = planFor(observation);
    assert.deepEqual(idsOf(plan).slice(0, 2), ['snapshot', 'copy-off-node']);
    assert.notEqual(plan.pins.executor.node, 'master-2');
    assert.ok(!idsOf(plan).includes('quarantine'));
  }
});

test('a concurrent change stops the removal, and a concurrent removal counts as done', () => {
  const plan = planFor(addressChanged());
  const policy = defaultEtcdPolicy;
  assert.equal(checkBeforeChange(memberRemoved(addressChanged()), plan, { policy }), undefined);
  const renamed = addressChanged();
  for (const { view } of renamed.masters)
    if (view.members.known) view.members.value[2]!.peerUrls = ['https://10.78.0.77:2380'];
  assert.match(checkBeforeChange(renamed, plan, { policy }) ?? '', /different peer URL/);
  const back = healthyCluster();
  assert.match(checkBeforeChange(back, plan, { policy }) ?? '', /healthy/);
});

test('success requires every postcondition', () => {
  const plan = planFor(addressChanged());
  const recovered = replaced(plan);
  const expected = { pins: plan.pins, raftGapAtMost: 1_000 };
  assert.deepEqual(verifyEtcdRecovered(recovered, sameHashes(recovered), expected).missing, []);
  assert.ok(verifyEtcdRecovered(recovered, [], expected).missing.length > 0);
  podOf(recovered, 'master-2').containers = [];
  assert.deepEqual(
    verifyEtcdRecovered(recovered, sameHashes(recovered), expected).missing,
    [],
    'pod status is not a postcondition',
  );
});

function leaderElsewhere(observation: EtcdObservation, target: string): EtcdObservation {
  const other = observation.masters.find(({ name }) => name !== target)!;
  const id = knownValue(other.view.self).memberId;
  for (const { view } of observation.masters) if (view.status.known) view.status.value.leader = id;
  return observation;
}
