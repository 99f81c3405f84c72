import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  copiesToRemove,
  copyName,
  type CopyRecord,
  copyRecordIn,
  nameMatchesRecord,
} from '../../../../domain/runbooks/etcd-recovery/snapshots/copies.ts';

const day = 86_400_000;
const now = '2026-11-28T06:00:00.000Z';

function copy(daysAgo: number, change: Partial<CopyRecord> = {}): CopyRecord {
  return {
    cluster: 'prod-eu-1',
    run: `er-${daysAgo}`,
    time: new Date(Date.parse(now) - daysAgo * day).toISOString(),
    node: 'master-0',
    recipient: 'age1…',
    sha256: 'a'.repeat(64),
    bytes: 20512,
    revision: 4711,
    fileSha256: 'b'.repeat(64),
    fileBytes: 20800,
    ...change,
  };
}

const days = (gone: CopyRecord[]) => gone.map(({ run }) => run).sort();

describe('snapshot copy retention', () => {
  const copies = [copy(1), copy(40), copy(3), copy(90)];
  it('by count removes all but the newest copies', () => {
    assert.deepEqual(days(copiesToRemove(copies, { copies: 2 }, now)), ['er-40', 'er-90']);
  });

  it('by age removes older copies', () => {
    assert.deepEqual(days(copiesToRemove(copies, { forMs: 30 * day }, now)), ['er-40', 'er-90']);
  });

  it('never removes the newest copy, however old', () => {
    assert.deepEqual(copiesToRemove([copy(400)], { forMs: day }, now), []);
    assert.deepEqual(days(copiesToRemove([copy(400), copy(300)], { forMs: day }, now)), ['er-400']);
  });
});

describe('the record of a copy', () => {
  it('is read back as it was written', () => {
    assert.deepEqual(copyRecordIn(JSON.stringify(copy(1))), copy(1));
  });

  for (const [what, text] of Object.entries({
    'that is not JSON': '{',
    'that is a list': '[]',
    'without a hash': JSON.stringify({ ...copy(1), sha256: undefined }),
    'with an invalid time': JSON.stringify(copy(1, { time: 'yesterday' })),
    'with a string as the size': JSON.stringify({ ...copy(1), bytes: '20512' }),
  })) {
    it(`${what} is not treated as a cpr copy`, () => assert.equal(copyRecordIn(text), undefined));
  }

  it('matches only its own file name, which is unique per cluster', () => {
    assert.equal(copyName(copy(1)), 'etcd_prod-eu-1_20261127T060000Z_er-1.age');
    assert.equal(nameMatchesRecord(copyName(copy(1)), copy(1)), true);
    assert.equal(nameMatchesRecord(copyName(copy(1)), copy(1, { cluster: 'prod-eu' })), false);
  });
});
