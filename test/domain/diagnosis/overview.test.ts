import assert from 'node:assert/strict';
import { test } from 'node:test';
import { knownValue } from '../../../activities/simulator/observations/etcd.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { overviewOf } from '../../../domain/diagnosis/overview/overview.ts';
import { forDiagnosis } from '../../support/hosts.ts';
import { healthyObservation, unreachableBySsh } from '../../support/observations.ts';

const findingsOf = (observation: Observation) =>
  diagnose(observation, known({ runs: [], leaseWatched: false }, 'test'));
const overview = (observation: Observation) => overviewOf(observation, findingsOf(observation));

function healthy(length = 3): Observation {
  const names = Array.from({ length }, (_, index) => `ip-10-0-130-10${index}.eu-central-1.compute.internal`);
  const observation = forDiagnosis(healthyObservation(names));
  const members = names.map((name, index) => ({
    id: `a${index}`,
    name,
    peerUrls: [],
    clientUrls: [],
    learner: false,
  }));
  for (const [index, { member }] of observation.masters.entries()) {
    member!.members = known(members, 'test');
    knownValue(member!.self).memberId = `a${index}`;
    Object.assign(knownValue(member!.status), { leader: 'a0', dbQuotaBytes: 8 * 1024 ** 3 });
  }
  return observation;
}

for (const size of [1, 3, 5])
  test(`${size} healthy masters have one leader and no other state`, () => {
    const { masters, quorum } = overview(healthy(size));
    assert.deepEqual(quorum, { voters: size, healthy: size });
    assert.equal(masters.filter(({ leader }) => leader).length, 1);
    assert.deepEqual(
      masters.flatMap(({ states }) => states ?? []),
      [],
    );
  });

test('three healthy masters with long names take less than 450 bytes', () => {
  assert.ok(JSON.stringify(overview(healthy())).length < 450);
});

test('a malformed observation gives an empty overview', () => {
  const malformed: Observation = JSON.parse('{"masters":[{}]}');
  assert.deepEqual(overviewOf(malformed, []), { masters: [] });
});

test('an unreachable master is unknown, and the others can still name it as the leader', () => {
  const observation = healthy(5);
  unreachableBySsh(observation, observation.masters[0]!.name);
  const {
    masters: [first],
    quorum,
  } = overview(observation);
  assert.deepEqual(quorum, { voters: 5, healthy: 4, unknown: 1 });
  assert.deepEqual(
    [first?.leader, first?.states?.node, first?.states?.etcd],
    [true, 'unreachable', 'unknown'],
  );
});

test('a member with the NOSPACE alarm fails its health check, but still votes', () => {
  const observation = healthy();
  for (const { etcd, member } of observation.masters) {
    knownValue(etcd).healthy = false;
    knownValue(member!.alarms).push({ memberId: 'a0', type: 'NOSPACE' });
  }
  const { masters, quorum } = overview(observation);
  assert.deepEqual([masters[1]?.states, quorum], [{ etcd: 'full' }, { voters: 3, healthy: 3 }]);
});

test('a split etcd has neither one leader nor one quorum', () => {
  const observation = healthy();
  knownValue(observation.masters[2]!.member!.self).clusterId = 'another';
  const { masters, quorum } = overview(observation);
  assert.deepEqual([quorum, masters.some(({ leader }) => leader)], [undefined, false]);
});

test('before etcd 3.6, the quota comes from the manifest, or is unknown', () => {
  const observation = healthy(1);
  const { member, kubelet } = observation.masters[0]!;
  delete knownValue(member!.status).dbQuotaBytes;
  assert.equal(overview(observation).database?.quotaBytes, undefined);
  knownValue(kubelet).manifests.find(({ podName }) => podName === 'etcd')!.etcdQuotaBytes = 4096;
  assert.equal(overview(observation).database?.quotaBytes, 4096);
  assert.ok(findingsOf(observation).some(({ code }) => code === 'EtcdDatabaseLarge'));
});

test('quorum is not lost while one member serves a linearizable read', () => {
  const observation = healthy();
  for (const { member } of observation.masters.slice(1)) knownValue(member!.read).healthy = false;
  assert.deepEqual(overview(observation).quorum, { voters: 3, healthy: 1, unknown: 2 });
});
