import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BackupStatus, LatestBackups } from '../../../domain/backups/backup.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import type { OnPlatform } from '../../../domain/platform/platform.ts';
import { healthyObservation, observedAt, secondsAfter } from '../../support/observations.ts';

const hoursAgo = (hours: number) => secondsAfter(observedAt, -hours * 3600);
const testedAt = (hours: number) => ({ newest: hoursAgo(hours), tested: hoursAgo(hours) });
const everyMs = 6 * 3600_000;

function codesFor(latest: LatestBackups, status: Partial<BackupStatus> = { everyMs }): string[] {
  const backups = { restoreTest: true, latest: known(latest, 'storage'), ...status };
  const observation = { ...healthyObservation(), newestSnapshot: known('none' as const, 'ssh'), backups };
  return diagnose(observation, known({ runs: [], leaseWatched: false }, 'Temporal')).map(({ code, cause }) =>
    cause ? `${code} from ${cause.code}` : code,
  );
}

test('one missed backup is tolerated, and two are overdue', () => {
  assert.deepEqual(
    [codesFor(testedAt(12)), codesFor(testedAt(13)), codesFor({})],
    [[], ['BackupOverdue'], ['BackupOverdue']],
  );
});

test('storage that cannot be read does not count as having a backup', () => {
  assert.deepEqual(codesFor({}, { everyMs, latest: unknown('access denied', 'storage') }), ['BackupOverdue']);
});

test('a failure is reported at once, and explains overdue backups', () => {
  const failure = { at: hoursAgo(0), message: 'the bucket is full', workflowId: 'backup/lab/on-demand' };
  assert.deepEqual(codesFor(testedAt(6), { everyMs, failure }), ['BackupFailed']);
  assert.deepEqual(codesFor(testedAt(30), { everyMs, failure }), [
    'BackupFailed',
    'BackupOverdue from BackupFailed',
  ]);
});

test('untested backups are reported once the last tested one is overdue, unless the test is turned off', () => {
  const skipped = { newest: hoursAgo(1), untestedBecause: 'no memory' };
  assert.deepEqual(codesFor({ ...skipped, tested: hoursAgo(7) }), []);
  assert.deepEqual(codesFor({ ...skipped, tested: hoursAgo(13) }), ['BackupUntested']);
  assert.deepEqual(codesFor(skipped, { everyMs, restoreTest: false }), []);
});

test('without a schedule, an old backup is only a note', () => {
  assert.deepEqual([codesFor(testedAt(47), {}), codesFor(testedAt(49), {})], [[], ['NoRecentSnapshot']]);
});

test('an unusable backup and a failed deletion are reported, although a recent backup exists', () => {
  assert.deepEqual(codesFor({ ...testedAt(7), unusable: { run: 'eb-2', reason: 'the file is missing' } }), [
    'BackupUnusable',
  ]);
  const notDeleted = { message: 'access denied', workflowId: 'backup/lab/on-demand' };
  assert.deepEqual(codesFor(testedAt(1), { everyMs, notDeleted }), ['BackupRetentionFailed']);
});

test('a kubeadm backup from which nothing can be rebuilt is a warning', () => {
  const latest = known({ ...testedAt(1), noRebuildBecause: 'the key of ca is not in the backup' }, 'storage');
  const observation = { ...healthyObservation(), backups: { restoreTest: true, latest } };
  const severityOn = (on: OnPlatform) =>
    diagnose({ ...observation, ...on }, known({ runs: [], leaseWatched: false }, 'Temporal')).find(
      ({ code }) => code === 'BackupInsufficientForRebuild',
    )?.severity;
  assert.deepEqual([severityOn({ platformName: 'kubeadm' }), severityOn({})], ['warning', undefined]);
});
