import assert from 'node:assert/strict';
import { test } from 'node:test';
import { summaryOfQuorumPlan } from '../../../../domain/runbooks/etcd-quorum-restore/plan/summary.ts';
import { on, quorumPlan, snapshotFile, surveyed } from '../../../support/etcd/quorum.ts';

const impactOf = (...args: Parameters<typeof quorumPlan>) => summaryOfQuorumPlan(quorumPlan(...args)).impact;

test('a database with a damaged WAL ranks above an older snapshot, unless it is damaged too', () => {
  const survey = surveyed('stopped', 'lost', 'lost');
  on(survey, 0).host!.log.dataCorrupt = 1;
  on(survey, 1).snapshots = [snapshotFile()];
  const { source } = quorumPlan(survey).pins.restore!;
  assert.deepEqual([source.way, source.revision, source.until], ['database', 80_044, undefined]);
  on(survey, 0).host!.databaseDamaged = true;
  assert.equal(quorumPlan(survey).pins.restore?.source.way, 'snapshot');
});

test('a plan for a chosen method names the method with the least data loss', () => {
  const survey = surveyed('runs', 'lost', 'lost');
  on(survey, 1).snapshots = [snapshotFile()];
  for (const way of ['copy', 'database'] as const)
    assert.match(quorumPlan(survey, { way }).because, /Least data loss: --way survivor --node master-0/);
});

test('the plan names alarms and anything that could not be compared with the masters', () => {
  const survey = surveyed('lost', 'lost', 'lost');
  const file = snapshotFile({ contents: { alarms: ['NOSPACE', 'CORRUPT'] } });
  on(survey, 0).snapshots = [file];
  assert.match(
    impactOf(survey, { snapshot: file.path }),
    /you accept .* CORRUPT.* NOSPACE.*It is unknown whether .* encryption keys and release/,
  );
  file.contents = { requiredKeys: [], release: 'same' };
  assert.doesNotMatch(impactOf(survey), /alarm|It is unknown/);
  on(survey, 1).images = 'upgraded';
  assert.match(impactOf(survey), /It is unknown whether .* same release/);
});

test('members that start with their existing data under NOSPACE are not expected to accept writes', () => {
  const survey = surveyed('runs', 'stopped', 'stopped');
  for (const master of [0, 1, 2]) on(survey, master).directories[0]!.contents = { alarms: ['NOSPACE'] };
  const { steps } = quorumPlan(survey, { intact: ['master-1', 'master-2'] });
  assert.deepEqual(
    steps.map(({ id }) => id),
    ['start-members', 'api'],
  );
});

test('an arbiter needs no API server', () => {
  const survey = surveyed('runs', 'lost', 'lost');
  Object.assign(on(survey, 2), { hasApiServer: false, isArbiter: true });
  assert.deepEqual(quorumPlan(survey).pins.arbiters, ['master-2']);
});

test('the plan names the quarantine directory for each disk layout', () => {
  const survey = surveyed('runs', 'lost', 'lost');
  for (const master of [0, 1, 2]) on(survey, master).host!.data.ownMount = master === 1;
  const { changes } = quorumPlan(survey).steps.find(({ id }) => id === 'fence')!;
  assert.deepEqual(
    changes.slice(0, 2).map(({ to }) => to),
    ['in /var/lib/etcd/quarantine-a1b2c3d4e5f6', 'in /var/lib/etcd-quarantine-a1b2c3d4e5f6'],
  );
});
