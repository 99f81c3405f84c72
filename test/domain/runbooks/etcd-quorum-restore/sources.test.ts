import assert from 'node:assert/strict';
import { test } from 'node:test';
import { whatChanged } from '../../../../domain/pages/drift.ts';
import { rankDataDirectories } from '../../../../domain/runbooks/etcd-quorum-restore/data-directories.ts';
import { inspectionFacts } from '../../../../domain/runbooks/etcd-quorum-restore/facts.ts';
import { summaryOfQuorumPlan } from '../../../../domain/runbooks/etcd-quorum-restore/plan/summary.ts';
import { inspected, on, quorumPlan, snapshotFile } from '../../../support/etcd/quorum.ts';

const impactOf = (...args: Parameters<typeof quorumPlan>) => summaryOfQuorumPlan(quorumPlan(...args)).impact;

test('a database with a damaged WAL ranks above an older snapshot, unless it is damaged too', () => {
  const inspection = inspected('stopped', 'lost', 'lost');
  on(inspection, 0).host!.log.dataCorrupt = 1;
  on(inspection, 1).snapshots = [snapshotFile()];
  const { source } = quorumPlan(inspection).pins.restore!;
  assert.deepEqual([source.way, source.revision, source.until], ['database', 80_044, undefined]);
  on(inspection, 0).host!.databaseDamaged = true;
  assert.equal(quorumPlan(inspection).pins.restore?.source.way, 'snapshot');
});

test('of two equal copies, the one whose log could be read is used, but a newer copy is not passed over', () => {
  const inspection = inspected('stopped', 'stopped', 'lost');
  const [first, second] = [on(inspection, 0), on(inspection, 1)];
  const { memberId } = second.directories[0]!.log!;
  second.directories[0]!.log = { ...first.directories[0]!.log!, memberId };
  const best = () => rankDataDirectories(inspection)[0]!.master.name;
  assert.equal(best(), 'master-0');
  first.host!.logUnreadable = true;
  assert.equal(best(), 'master-1');
  first.directories[0]!.log!.index += 1;
  assert.equal(best(), 'master-0');
  const doubts = inspectionFacts(inspection, {}).filter(({ fact }) => fact.includes('may be damaged'));
  assert.deepEqual(
    doubts.map(({ fact }) => fact.split(':')[0]),
    ['master-0'],
  );
});

test('approvers are told if the data to restore has changed since the plan', () => {
  const inspection = inspected('stopped', 'lost', 'lost');
  const approved = quorumPlan(inspection);
  assert.doesNotMatch(whatChanged(approved, { ...approved, because: '' }).join('; '), /data to restore/);
  // A member that starts applies the committed entries of its log, even without quorum.
  on(inspection, 0).directories[0]!.database!.revision += 3;
  const why = whatChanged(approved, quorumPlan(inspection)).join('; ');
  assert.match(why, /restore was a copy of .* at revision 80044 .*, and is now a copy of .* revision 80047 /);
  assert.doesNotMatch(why, /currently/);
});

test('a plan for a chosen method names the method with the least data loss', () => {
  const inspection = inspected('runs', 'lost', 'lost');
  on(inspection, 1).snapshots = [snapshotFile()];
  for (const way of ['copy', 'database'] as const)
    assert.match(quorumPlan(inspection, { way }).because, /Least data loss: --way survivor --node master-0/);
});

test('the plan names alarms and anything that could not be compared with the masters', () => {
  const inspection = inspected('lost', 'lost', 'lost');
  const file = snapshotFile({ contents: { alarms: ['NOSPACE', 'CORRUPT'] } });
  on(inspection, 0).snapshots = [file];
  assert.match(
    impactOf(inspection, { snapshot: file.path }),
    /you accept .* CORRUPT.* NOSPACE.*It is unknown whether .* encryption keys and release/,
  );
  file.contents = { requiredKeys: [], release: 'same' };
  assert.doesNotMatch(impactOf(inspection), /alarm|It is unknown/);
  on(inspection, 1).images = 'upgraded';
  assert.match(impactOf(inspection), /It is unknown whether .* same release/);
});

test('members that start with their existing data under NOSPACE are not expected to accept writes', () => {
  const inspection = inspected('runs', 'stopped', 'stopped');
  for (const master of [0, 1, 2]) on(inspection, master).directories[0]!.contents = { alarms: ['NOSPACE'] };
  const { steps } = quorumPlan(inspection, { intact: ['master-1', 'master-2'] });
  assert.deepEqual(
    steps.map(({ id }) => id),
    ['start-members', 'api'],
  );
});

test('an arbiter needs no API server', () => {
  const inspection = inspected('runs', 'lost', 'lost');
  Object.assign(on(inspection, 2), { hasApiServer: false, isArbiter: true });
  assert.deepEqual(quorumPlan(inspection).pins.arbiters, ['master-2']);
});

test('the plan names the quarantine directory for each disk layout', () => {
  const inspection = inspected('runs', 'lost', 'lost');
  for (const master of [0, 1, 2]) on(inspection, master).host!.data.ownMount = master === 1;
  const { changes } = quorumPlan(inspection).steps.find(({ id }) => id === 'fence')!;
  assert.deepEqual(
    changes.slice(0, 2).map(({ to }) => to),
    ['in /var/lib/etcd/quarantine-a1b2c3d4e5f6', 'in /var/lib/etcd-quarantine-a1b2c3d4e5f6'],
  );
});

test('the plan warns that an unreachable master may not be fenced if only its address is known', () => {
  const plan = quorumPlan(inspected('stopped', 'lost', 'lost'));
  const impactWith = (silent: string[]) =>
    summaryOfQuorumPlan({ ...plan, pins: { ...plan.pins, silent } }).impact;
  assert.doesNotMatch(impactWith(['master-2']), /cannot fence/);
  assert.match(
    impactWith(['master-2', '10.0.0.11', 'fd00::2']),
    /cannot fence 10\.0\.0\.11 and fd00::2 unless/,
  );
});
