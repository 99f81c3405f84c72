import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { type DataHash, verifyEtcdRecovered } from '../../../../domain/run/etcd/postconditions.ts';
import { defaultEtcdPolicy } from '../../../../domain/run/policy/policy.ts';
import { planFor } from '../../../support/etcd/decisions.ts';
import { addressChanged, memberDown } from '../../../support/etcd/faults.ts';
import {
  certificatesFor,
  condition,
  etcdMaster,
  knownValue,
  memberOf,
  podOf,
  replaceCondition,
} from '../../../support/etcd/observations.ts';
import { replaced, sameHashes } from '../../../support/etcd/recovered.ts';

const plan = planFor(addressChanged());
const inPlace = planFor(addressChanged(), { policy: { ...defaultEtcdPolicy, inPlace: true } });

function missingAfter(
  change: (observation: EtcdObservation, hashes: DataHash[]) => unknown,
  { pins: params } = plan,
): string[] {
  const observation = replaced({ pins: params });
  const hashes = sameHashes(observation);
  change(observation, hashes);
  return verifyEtcdRecovered(observation, hashes, { pins: params, raftGapAtMost: 1_000 }).missing;
}

test('verification passes with a replaced member, healthy members, identical data and a settled operator', () => {
  assert.deepEqual(
    missingAfter(() => {}),
    [],
  );
});

test('a condition that is False is settled, regardless of its stale reason and message', () => {
  const old = 'pod/etcd-master-2 container "etcd" is waiting: CrashLoopBackOff';
  const settled = condition('StaticPodsDegraded', 'False', 'Error', old);
  assert.deepEqual(
    missingAfter((seen) => replaceCondition(knownValue(seen.operator), settled)),
    [],
  );
});

test('an in-place update passes verification with the same member ID', () => {
  assert.deepEqual(
    missingAfter(() => {}, inPlace),
    [],
  );
});

test('an in-place update fails verification if a different member is at the address', () => {
  const { pins: params } = inPlace;
  const observation = replaced(plan);
  const { missing } = verifyEtcdRecovered(observation, sameHashes(observation), {
    pins: params,
    raftGapAtMost: 1_000,
  });
  assert.ok(missing.some((one) => one.includes('still member 8e9e05c52164694f')));
});

const faults: [string, RegExp, (observation: EtcdObservation, hashes: DataHash[]) => unknown][] = [
  ['a member does not respond', /healthy/, (seen) => memberDown(seen, 'master-0')],
  [
    'the revisions that follow a promotion have not started',
    /endpoints of etcd-master-0/,
    (seen) =>
      (podOf(seen, 'master-0').env['ALL_ETCD_ENDPOINTS'] = 'https://10.78.0.11:2379,https://10.78.0.12:2379'),
  ],
  [
    'the operator’s member controller fails, as it does for half a minute after a promotion',
    /ClusterMemberControllerDegraded/,
    (seen) =>
      replaceCondition(
        knownValue(seen.operator),
        condition(
          'ClusterMemberControllerDegraded',
          'True',
          'SyncError',
          'could not get list of unhealthy members: getting cache client could not retrieve endpoints',
        ),
      ),
  ],
  [
    'a survivor’s member list was not read',
    /required data.*master-1/,
    (seen) => (etcdMaster(seen, 'master-1').view.members = unknown('timed out', '')),
  ],
  [
    'the new member is still a learner',
    /no other members/,
    (seen) => seen.masters.forEach(({ view }) => (knownValue(view.members)[2]!.learner = true)),
  ],
  [
    'a fourth member is listed',
    /no other members/,
    (seen) =>
      seen.masters.forEach(({ view }) =>
        knownValue(view.members).push(memberOf('x', 'abcdef', '10.78.0.99')),
      ),
  ],
  [
    'another master’s member is at an address that its Node does not have',
    /no other members/,
    (seen) => (knownValue(etcdMaster(seen, 'master-0').node).internalIps = ['10.78.0.44']),
  ],
  [
    'a member is in a different term',
    /one term/,
    (seen) => (knownValue(etcdMaster(seen, 'master-2').view.status).raftTerm = 6),
  ],
  [
    'the new member lags',
    /little replication lag/,
    (seen) => (knownValue(etcdMaster(seen, 'master-2').view.status).raftAppliedIndex -= 5_000),
  ],
  [
    'there is no leader',
    /one leader/,
    (seen) => seen.masters.forEach(({ view }) => (knownValue(view.status).leader = '0')),
  ],
  [
    'an alarm is active',
    /no alarm/,
    (seen) => knownValue(etcdMaster(seen, 'master-2').view.alarms).push({ memberId: 'x', type: 'NOSPACE' }),
  ],
  ['the data differs', /same data/, (_, hashes) => (hashes[2]!.hash = '1')],
  ['the hashes are for different revisions', /same data/, (_, hashes) => (hashes[2]!.revision += 1)],
  ['one member was not hashed', /same data/, (_, hashes) => hashes.pop()],
  [
    'a certificate inside etcd-all-certs is still for the old address',
    /cover its addresses/,
    (seen) =>
      (etcdMaster(seen, 'master-2').certificates = known(
        {
          secrets: certificatesFor('master-2', ['10.78.0.23']),
          inAllCerts: certificatesFor('master-2', ['10.78.0.13']),
        },
        '',
      )),
  ],
  [
    'a node is not at the latest revision',
    /settled/,
    (seen) => (knownValue(seen.operator).nodeStatuses[1]!.currentRevision = 4),
  ],
  [
    'the quorum guard is still active',
    /settled/,
    (seen) =>
      replaceCondition(
        knownValue(seen.operator),
        condition('RevisionControllerDegraded', 'True', 'SyncError', 'CheckSafeToScaleCluster'),
      ),
  ],
  [
    'the override is still set',
    /no override/,
    (seen) => (knownValue(seen.operator).lease = { state: 'foreign', evidence: ['true'] }),
  ],
  [
    'an empty object remains, which blocks upgrades',
    /no override/,
    (seen) => (knownValue(seen.operator).overrides = {}),
  ],
  ['the operator could not be read', /override/, (seen) => (seen.operator = unknown('Forbidden', ''))],
  [
    'the cluster ID is different',
    /this is cluster/,
    (seen) => seen.masters.forEach(({ view }) => (knownValue(view.self).clusterId = 'deadbeef')),
  ],
  ['no master was observed', /voters|leader/, (seen) => (seen.masters = [])],
];

for (const [name, claim, change] of faults) {
  test(`verification fails while ${name}`, () => {
    const missing = missingAfter(change);
    assert.ok(
      missing.some((one) => claim.test(one)),
      missing.join('\n') || 'no check failed',
    );
  });
}

test('an empty object that existed before the run is not a fault', () => {
  const observation = addressChanged();
  knownValue(observation.operator).overrides = {};
  const { pins: params } = planFor(observation);
  assert.deepEqual(
    missingAfter((seen) => (knownValue(seen.operator).overrides = {}), { ...plan, pins: params }),
    [],
  );
});

test('unrelated operator conditions are ignored', () => {
  assert.deepEqual(
    missingAfter((seen) =>
      replaceCondition(knownValue(seen.operator), condition('DefragControllerDegraded', 'True', 'x', 'y')),
    ),
    [],
  );
});
