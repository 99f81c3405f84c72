import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endpointsOf, memberConditions } from '../../../lab/operator/rules/members.ts';
import { PROFILES } from '../../../lab/operator/rules/profiles.ts';
import { OVERRIDE, quorumGuardOf } from '../../../lab/operator/rules/quorum-guard.ts';
import { healthy, master, member, status, three } from './support.ts';

const allHealthy = three(healthy);
const oneDead = allHealthy.with(2, { ...healthy(2), healthy: false, error: 'context deadline exceeded' });
const settled = three((index) => status(index, 2));
const guard = { profile: PROFILES.main, nodeStatuses: settled, latestAvailableRevision: 2, overrides: null };

test('three healthy members open the quorum guard', () => {
  assert.deepEqual(quorumGuardOf({ ...guard, members: allHealthy }), { open: true, by: 'members' });
});

test("one dead member closes the quorum guard, with each release's message", () => {
  const main = quorumGuardOf({ ...guard, members: oneDead });
  const older = quorumGuardOf({ ...guard, profile: PROFILES['4.16'], members: oneDead });
  assert.deepEqual(main, {
    open: false,
    why: 'CheckSafeToScaleCluster found 2 healthy member(s) out of the 3 required by the HAScalingStrategy',
  });
  assert.ok(!older.open);
  assert.match(
    older.why,
    /^etcd cluster has quorum of 2 and 2 healthy members which is not fault tolerant: \[\{Member:ID:11 /,
  );
});

test('with two healthy members, only the override opens the quorum guard', () => {
  const two = allHealthy.slice(0, 2);
  assert.equal(quorumGuardOf({ ...guard, members: two }).open, false);
  assert.equal(quorumGuardOf({ ...guard, profile: PROFILES['4.16'], members: two }).open, false);
  for (const value of [true, 'true'])
    assert.deepEqual(quorumGuardOf({ ...guard, members: two, overrides: { [OVERRIDE]: value } }), {
      open: true,
      by: 'override',
    });
  for (const overrides of [{}, { [OVERRIDE]: false }, { [OVERRIDE]: 'yes' }, { other: true }, undefined])
    assert.equal(quorumGuardOf({ ...guard, members: two, overrides }).open, false);
});

test('a revision in progress opens the quorum guard, even if members are unhealthy or unreachable', () => {
  const nodeStatuses = settled.with(1, status(1, 1));
  for (const members of [oneDead, 'context deadline exceeded'])
    assert.deepEqual(quorumGuardOf({ ...guard, nodeStatuses, members }), {
      open: true,
      by: 'revision in progress',
    });
  assert.equal(quorumGuardOf({ ...guard, members: 'context deadline exceeded' }).open, false);
});

test("the member conditions use the real operator's messages", () => {
  const unstarted = { ...healthy(2), member: { ...member(2), name: '', clientUrls: [] }, healthy: false };
  assert.deepEqual(conditionFields(allHealthy, 'EtcdMembersAvailable'), [
    'True',
    'EtcdQuorate',
    '3 members are available',
  ]);
  const dead = '2 of 3 members are available, master-2 is unhealthy';
  assert.deepEqual(conditionFields(oneDead, 'EtcdMembersAvailable'), ['True', 'EtcdQuorate', dead]);
  assert.deepEqual(conditionFields(oneDead, 'EtcdMembersDegraded'), ['True', 'UnhealthyMembers', dead]);
  const pending = [...allHealthy.slice(0, 2), unstarted];
  const text = '2 of 3 members are available, NAME-PENDING-10.0.0.13 has not started';
  assert.deepEqual(conditionFields(pending, 'EtcdMembersProgressing'), ['True', 'MembersNotStarted', text]);
  assert.deepEqual(conditionFields(pending, 'EtcdMembersDegraded'), [
    'False',
    'AsExpected',
    'No unhealthy members found',
  ]);
});

test('after a removal two members look healthy: only the quorum guard shows that one is missing', () => {
  const two = memberConditions(allHealthy.slice(0, 2));
  assert.deepEqual(
    two.map(({ type, status: value }) => `${type} ${value}`),
    [
      'EtcdMembersAvailable True',
      'EtcdMembersDegraded False',
      'EtcdMembersProgressing False',
      'EtcdMembersControllerDegraded False',
    ],
  );
});

test('etcd-endpoints lists voters by hex ID, and only the newer operator falls back to node names', () => {
  const learner = { ...member(2), learner: true };
  assert.deepEqual(endpointsOf([member(0), member(1), learner], three(master), true), {
    b: '10.0.0.11',
    c: '10.0.0.12',
  });
  assert.deepEqual(endpointsOf('timed out', [master(0)], true), { 'master-0': '10.0.0.11' });
  assert.equal(endpointsOf('timed out', [master(0)], false), undefined);
});

function conditionFields(members: Parameters<typeof memberConditions>[0], type: string): unknown[] {
  const found = memberConditions(members).find((each) => each.type === type);
  return [found?.status, found?.reason, found?.message];
}
