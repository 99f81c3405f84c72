import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { copyName, copyRecordIn, keyOf } from '../../../domain/backups/record.ts';
import { backupDetails } from '../../support/backups/backups.ts';
import { copy } from './copies.ts';

describe('the record of a copy', () => {
  it('is read back as it was written', () => {
    assert.deepEqual(copyRecordIn(JSON.stringify(copy(1))), copy(1));
    const backup = copy(1, { backup: backupDetails() });
    assert.deepEqual(copyRecordIn(JSON.stringify(backup)), backup);
  });

  for (const [what, text] of Object.entries({
    'that is not JSON': '{',
    'that is a list': '[]',
    'without a hash': JSON.stringify({ ...copy(1), sha256: undefined }),
    'with an invalid time': JSON.stringify(copy(1, { time: 'yesterday' })),
    'with a string as the size': JSON.stringify({ ...copy(1), bytes: '20512' }),
    'with extra recipients that are not a list': JSON.stringify({ ...copy(1), extraRecipients: 1 }),
    'with a backup that has no CAs': JSON.stringify({
      ...copy(1),
      backup: { ...backupDetails(), authorities: 'ca' },
    }),
    'with a backup that has no test result': JSON.stringify({
      ...copy(1),
      backup: { ...backupDetails(), test: {} },
    }),
  })) {
    it(`${what} is not treated as a cpr copy`, () => assert.equal(copyRecordIn(text), undefined));
  }

  it('names a snapshot as every release does, and a backup differently', () => {
    assert.equal(copyName(keyOf(copy(1))), 'etcd_prod-eu-1_20261127T060000Z_er-1.age');
    assert.equal(
      copyName(keyOf(copy(1, { backup: backupDetails() }))),
      'backup_prod-eu-1_20261127T060000Z_er-1.tar.age',
    );
  });
});
