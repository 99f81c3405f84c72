import assert from 'node:assert/strict';
import { test } from 'node:test';
import { requiredApprovals } from '../../../../domain/approvals/approval.ts';
import { summaryOf } from '../../../../domain/pages/summaries.ts';
import { defaultPolicy } from '../../../../domain/run/policy/policy.ts';
import type { EtcdNodeState } from '../../../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import {
  decideQuorum,
  inspected,
  type MasterState,
  masterStates,
  on,
  quorumPlan,
  snapshotFile,
} from '../../../support/etcd/quorum.ts';

function methodOf(...args: Parameters<typeof quorumPlan>): string {
  const { restore, asTheyAre } = quorumPlan(...args).pins;
  return restore
    ? `${restore.source.way} ${restore.source.node}`
    : asTheyAre.map(({ node }) => node).join(' ');
}

test('a snapshot is taken from the survivor before anything is stopped, and the survivor is stopped last', () => {
  const { steps, pins: params } = quorumPlan(inspected('runs', 'lost', 'corrupt'));
  assert.equal(
    steps.map(({ id }) => id).join(' '),
    'prepare note-loss fence restore api join verify-serving verify verify-platform',
  );
  assert.deepEqual(
    [params.restore?.source.way, params.fenced],
    ['survivor', ['master-1', 'master-2', 'master-0']],
  );
});

test('a running survivor whose files were deleted can still provide a snapshot', () => {
  const inspection = inspected('runs', 'lost', 'lost');
  Object.assign(on(inspection, 0), { directories: [], lastWriteAt: '2026-11-22T08:00:00.000Z' });
  assert.equal(methodOf(inspection), 'survivor master-0');
});

test('two people must approve, regardless of the inventory', () => {
  const policy = { ...defaultPolicy, votes: { reversible: 1, irreversible: 1, breakGlass: 1 } };
  assert.equal(requiredApprovals(quorumPlan(inspected('runs', 'lost', 'lost')), policy), 2);
});

test('two readable directories are started unchanged, even if one is far behind and was moved away', () => {
  const inspection = inspected('runs', 'stopped', 'lost');
  const old = on(inspection, 1).directories[0]!;
  Object.assign(old, { path: '/var/lib/etcd-backup/member', log: { ...old.log!, term: 2, index: 1008 } });
  assert.equal(methodOf(inspection, { intact: ['master-1'] }), 'master-0 master-1');
  assert.match(
    summaryOf(quorumPlan(inspection, { intact: ['master-1'] })).impact,
    /^No acknowledged write is lost.*master-1 was not reverted/,
  );
});

test('a third member that was reverted to an older state is fenced before the other two start', () => {
  const { pins: params } = quorumPlan(inspected('runs', 'stopped', 'stopped'), {
    intact: ['master-1'],
    setBack: ['master-2'],
  });
  assert.deepEqual([params.restore, params.fenced], [undefined, ['master-2']]);
});

const noVoter: Record<string, (own: EtcdNodeState, other: EtcdNodeState) => unknown> = {
  'its member was removed': (own, other) =>
    other.directories[0]!.database!.removed.push(own.directories[0]!.log!.memberId),
  'it was copied from another master': (own, other) => (own.directories = other.directories),
  'a newer log on that master shows that it is an old copy': ({ directories }) =>
    directories.push({ path: '/tmp/member', bytes: 1, log: { ...directories[0]!.log!, index: 99_999 } }),
  'etcd reported it as corrupt': (own) => (own.host!.log.dataCorrupt = 1),
  'it predates an earlier restore attempt': (own) => (own.restoredAt = 1_000_080_044),
};
for (const [why, change] of Object.entries(noVoter))
  test(`a directory is not started as a voter, even if confirmed intact, if ${why}`, () => {
    const inspection = inspected('runs', 'stopped', 'lost');
    change(on(inspection, 1), on(inspection, 0));
    assert.equal(methodOf(inspection, { intact: ['master-1'] }), 'survivor master-0');
  });

test('data directories are ranked by term, then by last index, and never by revision', () => {
  const inspection = inspected('stopped', 'stopped', 'lost');
  const [follower, leader] = [on(inspection, 0).directories[0]!, on(inspection, 1).directories[0]!];
  const setBack = ['master-0', 'master-1'];
  [follower.database!.revision, follower.log!.index] = [3479, 3515];
  [leader.database!.revision, leader.log!.index] = [3454, 3517];
  assert.equal(methodOf(inspection, { setBack }), 'copy master-1');
  follower.log!.term += 1;
  assert.equal(methodOf(inspection, { setBack }), 'copy master-0');
});

test('a snapshot ranks last, unless it is newer than every directory or is chosen explicitly', () => {
  const inspection = inspected('stopped', 'lost', 'lost');
  on(inspection, 2).snapshots = [snapshotFile()];
  assert.equal(methodOf(inspection), 'copy master-0');
  assert.match(
    quorumPlan(inspection).because,
    /Alternative: --way snapshot --node master-2, at revision 70000/,
  );
  assert.equal(methodOf(inspection, { way: 'snapshot' }), 'snapshot master-2');
  on(inspection, 2).snapshots = [snapshotFile({ revision: 90_000, until: '2026-11-22T08:30:00.000Z' })];
  assert.equal(methodOf(inspection), 'snapshot master-2');
});

test('the plan states the range of lost writes by revision and time', () => {
  const inspection = inspected('runs', 'lost', 'lost');
  Object.assign(on(inspection, 2), { snapshots: [snapshotFile()], lastWriteAt: '2026-11-22T08:00:07.000Z' });
  assert.match(
    summaryOf(quorumPlan(inspection, { way: 'snapshot' })).impact,
    /revision 70000 \(2026-11-21 08:00:00 UTC\)\. Lost: .* revision 80044 and 2026-11-22 08:00:07 UTC/,
  );
});

test('a second restore of a snapshot bumps the revision above the first restore', () => {
  const inspection = inspected('corrupt', 'corrupt', 'corrupt');
  Object.assign(on(inspection, 2), { snapshots: [snapshotFile()], restoredAt: 1_000_070_000 });
  assert.equal(quorumPlan(inspection).pins.restore?.raisedTo, 2_000_070_000);
});

test('sizes and free space do not affect the plan', () => {
  const later = inspected('stopped', 'lost', 'lost');
  on(later, 0).directories[0]!.bytes += 4096;
  on(later, 0).host!.data.freeBytes -= 4096;
  assert.deepEqual(quorumPlan(later), quorumPlan(inspected('stopped', 'lost', 'lost')));
});

test('approvers confirm by name which machines are powered off', () => {
  const plan = quorumPlan(inspected('runs', 'off', 'off'), { off: ['master-1', 'master-2'] });
  assert.match(
    plan.steps.find(({ id }) => id === 'restore')!.changes[0]!.to,
    /stay off: master-1 and master-2/,
  );
});

test('for any state of three masters, a restore never leaves two old members or discards a quorum', () => {
  const all = Object.keys(masterStates) as MasterState[];
  const plans = all
    .flatMap((a) => all.flatMap((b) => all.map((c) => [a, b, c])))
    .flatMap((each) => {
      const verdict = decideQuorum(inspected(...each), { intact: ['master-0', 'master-1', 'master-2'] });
      return verdict.kind === 'proceed' && verdict.plan.pins.restore ? [{ each, plan: verdict.plan }] : [];
    });
  assert.equal(plans.length, 48);
  for (const { each, plan } of plans) {
    assert.ok(plan.pins.fenced.length >= 2, each.join());
    assert.equal(
      plan.steps.some(({ id }) => id === 'guard'),
      plan.pins.fenced.length < 3,
      each.join(),
    );
    assert.equal(
      each.filter((fate) => ['runs', 'stopped', 'unreached'].includes(fate)).length,
      1,
      each.join(),
    );
  }
});
