import assert from 'node:assert/strict';
import { test } from 'node:test';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { riskOf } from '../../../../domain/run/plan.ts';
import type { SpaceDecision } from '../../../../domain/runbooks/etcd-space/decide.ts';
import {
  spaceForDefragmentation,
  spaceForSnapshot,
} from '../../../../domain/runbooks/etcd-space/disk-space.ts';
import { spaceRefusals } from '../../../../domain/runbooks/etcd-space/refusals.ts';
import { knownValue, memberOf } from '../../../support/etcd/observations.ts';
import { decideSpace, type FullCluster, fullCluster, spaceOf, viewOf } from '../../../support/etcd/space.ts';
import {
  apiUnreachable,
  laterObservation,
  secondsAfter,
  unreachableBySsh,
} from '../../../support/observations.ts';
import { ownRefusals } from '../../../support/refusals.ts';

const objects = { inUseBytes: 9 * 1024 ** 2 };
const each = ['master-0', 'master-1', 'master-2'];

function planOf(full: FullCluster) {
  const verdict = decideSpace(full);
  assert.equal(verdict.kind, 'proceed', verdict.because);
  return verdict.kind === 'proceed' ? verdict : assert.fail();
}

test('under the NOSPACE alarm, the plan has every step needed to clear it, in order', () => {
  const { plan, evidence } = planOf(fullCluster());
  assert.deepEqual(
    plan.steps.map(({ id }) => id),
    ['snapshot', 'compact', 'objects-fit', 'defragment', 'disarm', 'verify'],
  );
  assert.equal(plan.target, 'lab');
  assert.equal(riskOf(plan), 'irreversible', 'compacted history cannot be restored');
  const facts = evidence.map(({ fact }) => fact).join('\n');
  assert.match(facts, /objects 9 MiB, their history about 54 MiB/);
  assert.match(facts, /configmaps \(300 objects, 9 MiB\)/);
});

function fail(full: FullCluster, node: string): FullCluster {
  viewOf(full, node).read = known({ healthy: false, detail: 'connection refused' }, '');
  return full;
}

test('a failed member is left out, and the plan states the downtime', () => {
  const { plan } = planOf(fail(fullCluster(), 'master-0'));
  assert.partialDeepStrictEqual(plan.pins, { failed: ['master-0'], executor: { node: 'master-1' } });
  assert.doesNotMatch(JSON.stringify(plan.steps), /master-0/);
  assert.match(plan.residualRisk.join(), /master-0 has failed.*Downtime/);
});

test('a member whose port is closed counts as failed, but not one that could only not be queried', () => {
  const full = fullCluster();
  viewOf(full, 'master-2').read = unknown('connection refused', '');
  assert.partialDeepStrictEqual(decideSpace(full), { reason: 'EvidenceIncomplete' });
  full.observation.masters[2]!.etcd = known({ healthy: false, detail: 'connection refused' }, '');
  assert.partialDeepStrictEqual(planOf(full).plan.pins, { failed: ['master-2'] });
});

test('a member that is only being defragmented does not count as failed', () => {
  const full = fail(fullCluster(), 'master-0');
  spaceOf(full, 'master-0').isDefragmenting = true;
  assert.equal(decideSpace(full).kind, 'wait');
});

const irrelevant: [string, (full: FullCluster) => unknown][] = [
  ['a later observation with different times and less free space', (full) => later(full)],
  [
    'a different leader',
    (full) => each.forEach((name) => (knownValue(viewOf(full, name).status).leader = 'f')),
  ],
  ['the deletion of objects', (full) => (full.closer.kinds = known([], ''))],
  ['another member reaching its quota', (full) => (spaceOf(full, 'master-1').fileBytes += 1)],
];

function later(full: FullCluster): void {
  full.observation = laterObservation(full.observation, 30);
  for (const name of each) spaceOf(full, name).freeBytes -= 5_000_000;
}

for (const [what, change] of irrelevant) {
  test(`${what} does not change the approved plan`, () => {
    const full = fullCluster();
    change(full);
    assert.equal(planOf(full).digest, planOf(fullCluster()).digest);
  });
}

test('the history size is not estimated if some objects were not measured', () => {
  const full = fullCluster();
  full.closer.unweighed = 70_000;
  const facts = planOf(full).evidence.map(({ fact }) => fact);
  assert.ok(facts.includes('space usage: objects more than 9 MiB; 70000 more were not measured in time'));
});

test('a different member on a master changes the plan', () => {
  const full = fullCluster();
  for (const name of each) {
    const { self, members } = viewOf(full, name);
    for (const member of knownValue(members)) if (member.name === 'master-2') member.id = 'abcdef';
    if (name === 'master-2') knownValue(self).memberId = 'abcdef';
  }
  assert.notEqual(planOf(full).digest, planOf(fullCluster()).digest);
});

test('the snapshot is taken on a master with enough disk space', () => {
  const full = fullCluster();
  const space = spaceOf(full, 'master-0');
  space.freeBytes = spaceForDefragmentation(objects) + spaceForSnapshot(space) - 1;
  assert.equal(planOf(full).plan.pins.executor.node, 'master-1');
  space.freeBytes += 1;
  assert.equal(planOf(full).plan.pins.executor.node, 'master-0');
});

test('8 GiB of history on a 10 GiB disk is repaired if the snapshot fits on the main disk', () => {
  const [full, gibibyte] = [fullCluster(), 1024 ** 3];
  for (const node of each)
    Object.assign(spaceOf(full, node), {
      fileBytes: 8 * gibibyte,
      inUseBytes: 8 * gibibyte,
      freeBytes: gibibyte,
      snapshotFreeBytes: (node === 'master-2' ? 60 : 12) * gibibyte,
    });
  assert.equal(planOf(full).plan.pins.executor.node, 'master-2');
});

test('the run waits while a member is being defragmented', () => {
  const full = fullCluster();
  spaceOf(full, 'master-2').isDefragmenting = true;
  const verdict = decideSpace(full);
  assert.deepEqual(
    [verdict.kind, verdict.kind === 'wait' && verdict.reason],
    ['wait', 'DefragmentationInProgress'],
  );
  assert.match(verdict.because, /master-2/);
});

function alarm(full: FullCluster, type?: 'CORRUPT' | 'OTHER'): void {
  for (const name of each) {
    const alarms = knownValue(viewOf(full, name).alarms);
    if (type === undefined) alarms.length = 0;
    else alarms.push({ memberId: 'f', type });
  }
}

function everyList(full: FullCluster, change: (members: ReturnType<typeof memberOf>[]) => unknown): void {
  for (const name of each) change(knownValue(viewOf(full, name).members));
}

const refused: [
  string,
  keyof typeof spaceRefusals,
  (full: FullCluster) => unknown,
  Partial<SpaceDecision>?,
][] = [
  [
    'the observation is eleven minutes old',
    'EvidenceIncomplete',
    () => {},
    { now: secondsAfter(fullCluster().observation.at, 660) },
  ],
  ['the API is unreachable', 'ApiUnreachable', (full) => apiUnreachable(full.observation)],
  ['there is no alarm', 'EtcdHasRoom', (full) => alarm(full)],
  [
    'no member reports its alarms',
    'EvidenceIncomplete',
    (full) => each.forEach((name) => (viewOf(full, name).alarms = unknown('timed out', ''))),
  ],
  ['the CORRUPT alarm is also active', 'EtcdDataCorrupt', (full) => alarm(full, 'CORRUPT')],
  ['an unknown alarm is active', 'EvidenceIncomplete', (full) => alarm(full, 'OTHER')],
  [
    'two members fail a linearizable read',
    'EtcdMemberSilent',
    (full) => each.slice(1).map((node) => fail(full, node)),
  ],
  [
    'a member could not be queried',
    'EvidenceIncomplete',
    (full) => unreachableBySsh(full.observation, 'master-1'),
  ],
  [
    'a member does not return a member list',
    'EvidenceIncomplete',
    (full) => (viewOf(full, 'master-1').members = unknown('timed out', '')),
  ],
  [
    'a member belongs to another cluster',
    'SurvivorsDisagree',
    (full) => (knownValue(viewOf(full, 'master-1').self).clusterId = 'f'),
  ],
  [
    'the member lists differ',
    'SurvivorsDisagree',
    (full) => knownValue(viewOf(full, 'master-1').members).pop(),
  ],
  [
    'one member responds on two masters',
    'SurvivorsDisagree',
    (full) => (viewOf(full, 'master-1').self = viewOf(full, 'master-0').self),
  ],
  [
    'a member is a learner',
    'LearnerInTheWay',
    (full) => everyList(full, (members) => (members[2]!.learner = true)),
  ],
  [
    'there is a member without a master',
    'UnexpectedMemberCount',
    (full) => everyList(full, (members) => members.push(memberOf('ghost', 'abcdef', '10.78.0.99'))),
  ],
  ['the inventory lists one of three masters', 'UnexpectedMemberCount', (full) => keepMasters(full, 1, 3)],
  ['the cluster has two masters', 'UnexpectedMemberCount', (full) => keepMasters(full, 2)],
  [
    'a disk could not be measured',
    'EvidenceIncomplete',
    (full) => (full.closer.members[2]!.space = unknown('timed out', 'ssh master-2')),
  ],
  ['a master was not measured', 'EvidenceIncomplete', (full) => full.closer.members.pop()],
  ['nothing was measured', 'EvidenceIncomplete', () => {}, { closer: undefined as never }],
  [
    'one disk has no space for the copy',
    'NoRoomToDefragment',
    (full) => (spaceOf(full, 'master-1').freeBytes = spaceForDefragmentation(objects) - 1),
  ],
  [
    'no disk has space for both the copy and a snapshot',
    'NoRoomForSnapshot',
    (full) =>
      each.forEach((name) => (spaceOf(full, name).freeBytes = spaceForDefragmentation(spaceOf(full, name)))),
  ],
  [
    'no image has etcdutl',
    'EtcdToolMissing',
    (full) => each.forEach((name) => (spaceOf(full, name).image = { name: 'etcd:3.6.4', programs: [] })),
  ],
  ['the worker reports no script hashes', 'EvidenceIncomplete', () => {}, { scripts: {} }],
];

function keepMasters({ observation, closer }: FullCluster, masters: number, members = masters): void {
  observation.masters.length = closer.members.length = masters;
  for (const { member } of observation.masters) knownValue(member!.members).length = members;
}

test('on a single node, the plan states the downtime', () => {
  const full = fullCluster();
  assert.doesNotMatch(planOf(full).plan.residualRisk.join(), /Downtime/);
  keepMasters(full, 1);
  const { plan } = planOf(full);
  assert.match(plan.residualRisk.join(), /Downtime.*only etcd member/);
  assert.doesNotMatch(JSON.stringify(plan), /other members|every member|leader/);
});

test('on kubeadm, the plan names the configured data directory and nothing of OpenShift', () => {
  const full = fullCluster();
  full.observation.platformName = 'kubeadm';
  spaceOf(full, 'master-1').directory = '/data/etcd';
  const shown = JSON.stringify(planOf(full).plan);
  assert.match(shown, /"\/data\/etcd\/member\/snap\/db on master-1/);
  assert.doesNotMatch(shown, /OpenShift/);
});

for (const [name, reason, change, decision] of refused) {
  test(`the run is refused as ${reason} when ${name}`, () => {
    const full = fullCluster();
    change(full);
    const verdict = decideSpace(full, decision);
    assert.equal(verdict.kind === 'refuse' && verdict.reason, reason, verdict.because);
    assert.ok(verdict.evidence.length > 0, 'a refusal has evidence');
    assert.match(verdict.because, /^\S.*\S\.$/, 'one sentence');
  });
}

test('every refusal of EtcdSpace is covered by a case above', () => {
  const reached = new Set<string>(refused.map(([, reason]) => reason));
  assert.deepEqual(
    ownRefusals(spaceRefusals).filter((reason) => !reached.has(reason)),
    [],
  );
});

test('a large database without an alarm is refused, and the evidence shows its size', () => {
  const full = fullCluster();
  alarm(full);
  const { evidence } = decideSpace(full);
  assert.match(evidence.map(({ fact }) => fact).join(), /64 MiB of a 64 MiB/);
});
