import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { backupsToRemove, copiesToRemove } from '../../../domain/backups/backup.ts';
import type { CopyRecord } from '../../../domain/backups/record.ts';
import { backupDetails, untested } from '../../support/backups/backups.ts';
import { copy, day, now } from './copies.ts';

const runsOf = (gone: CopyRecord[]) => gone.map(({ run }) => run).sort();
const tested = { backup: backupDetails() };

const trusting = (...authorities: string[]) => ({ backup: backupDetails({ authorities }) });

describe('retention', () => {
  const copies = [1, 40, 3, 90, 2, 4, 5, 30].map((age) => copy(age));
  it('removes what exceeds the count, the age, or either', () => {
    assert.deepEqual(runsOf(copiesToRemove(copies, { copies: 6 }, now)), ['er-40', 'er-90']);
    assert.deepEqual(runsOf(copiesToRemove(copies, { forMs: 30 * day }, now)), ['er-40', 'er-90']);
    assert.deepEqual(runsOf(copiesToRemove(copies, { copies: 7, forMs: 100 * day }, now)), ['er-90']);
    assert.deepEqual(runsOf(copiesToRemove(copies, { copies: 9, forMs: 50 * day }, now)), ['er-90']);
  });

  it('keeps five after a gap or a clock jump, unless the count is lower', () => {
    const stored = [0, 32, 33, 34, 35, 36].map((age) => copy(age, tested));
    const removed = (count: number) =>
      runsOf(backupsToRemove(stored, stored[0]!, { copies: count, forMs: 30 * day }));
    assert.deepEqual([removed(28), removed(4)], [['er-36'], ['er-35', 'er-36']]);
  });

  it('never removes the newest copy or the newest tested backup, however old', () => {
    assert.deepEqual(runsOf(copiesToRemove([copy(400), copy(300)], { copies: 0 }, now)), ['er-400']);
    const backups = [
      copy(1, { backup: untested }),
      copy(2, { backup: untested }),
      copy(300, tested),
      copy(400, tested),
    ];
    assert.deepEqual(runsOf(copiesToRemove(backups, { copies: 1, forMs: day }, now)), ['er-2', 'er-400']);
  });

  it('follows a CA rotation, and ignores other clusters and backups from the future', () => {
    const latest = copy(1, trusting('old', 'new'));
    const stored = [copy(-9, trusting('new')), latest, copy(2, trusting('old')), copy(3, trusting('other'))];
    assert.deepEqual(runsOf(backupsToRemove(stored, latest, { copies: 1 })), ['er-2']);
  });
});
