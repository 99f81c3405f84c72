import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lossText } from '../../../../domain/runbooks/etcd-quorum-restore/plan/text.ts';
import {
  decideQuorum,
  inspectedOnKubeadm,
  on,
  quorumPlan,
  snapshotFile,
} from '../../../support/etcd/quorum.ts';

/** One master for each number: how many committed entries its database lacks. The cluster reached revision 5000. */
function afterPowerLoss(...lacking: number[]) {
  const inspection = inspectedOnKubeadm(...lacking.map(() => 'stopped' as const));
  for (const [master, entries] of lacking.entries()) {
    const { log, database } = on(inspection, master).directories[0]!;
    Object.assign(log!, { index: 6000, commit: 6000 });
    Object.assign(
      database!,
      { revision: 5000 - entries, applied: 6000 - entries },
      entries > 0 && { stale: true },
    );
  }
  return inspection;
}

test('the newest stale database is restored, and the plan counts what it lacks', () => {
  for (const [lacking, node] of [
    [[40], 'master-0'],
    [[90, 40, 70], 'master-1'],
  ] as const) {
    const { pins: params } = quorumPlan(afterPowerLoss(...lacking));
    assert.deepEqual([params.restore?.source.way, params.first], ['database', node]);
    assert.match(lossText(params), /revision 4960 .*at least 40/);
    assert.equal(params.restore?.raisedTo, 1_000_005_000);
  }
});

test('members that can start are preferred to a stale database', () => {
  const { pins: params } = quorumPlan(afterPowerLoss(40, 40, 0));
  assert.deepEqual([params.restore?.source.way, params.first], ['copy', 'master-2']);
  assert.match(decideQuorum(afterPowerLoss(40, 0, 0)).because, /can form a quorum/);
});

test('a newer backup wins over a stale database, and an older one is named', () => {
  const inspection = afterPowerLoss(40);
  on(inspection, 0).snapshots = [snapshotFile({ revision: 4950 })];
  assert.match(quorumPlan(inspection).because, /the database in .* Alternative: --way snapshot/);
  on(inspection, 0).snapshots = [snapshotFile({ revision: 4970 })];
  assert.match(quorumPlan(inspection).because, /the snapshot .* Alternative: --way database/);
  inspection.encryptedCopy = { path: '/backups/1.age', revision: 4980 };
  assert.partialDeepStrictEqual(decideQuorum(inspection), { reason: 'SnapshotEncrypted' });
});

test('a copy of a stale directory is not started as it is', () => {
  const inspection = afterPowerLoss(40);
  const { directories } = on(inspection, 0);
  directories.push({ ...directories[0]!, path: '/var/lib/etcd-backup/member' });
  assert.equal(quorumPlan(inspection).pins.restore?.source.way, 'database');
});

test('an old copy of the directory does not hide a newer database that lost its WAL', () => {
  const inspection = afterPowerLoss(0);
  const { log, ...own } = on(inspection, 0).directories[0]!;
  on(inspection, 0).directories = [
    own,
    {
      ...own,
      path: '/var/lib/etcd-backup/member',
      log: { ...log!, index: 200, commit: 200 },
      database: { ...own.database!, revision: 100, applied: 200 },
    },
  ];
  const { pins: params } = quorumPlan(inspection);
  assert.equal(params.restore?.source.path, own.path);
  assert.match(lossText(params), /WAL does not show/);
  assert.doesNotMatch(lossText({ ...params, lastSeen: { revision: 5000 } }), /no later write/);
});

test('a torn or empty database is refused', () => {
  const [torn, empty] = [afterPowerLoss(40), afterPowerLoss(40)];
  on(torn, 0).host!.databaseDamaged = true;
  delete on(empty, 0).directories[0]!.database;
  for (const inspection of [torn, empty])
    assert.partialDeepStrictEqual(decideQuorum(inspection), { reason: 'NothingToRestore' });
});
