import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import {
  committed,
  databaseWithKey,
  entry,
  frame,
  heartbeat,
  logOf,
  revisionKey,
} from '../support/etcd/files.ts';
import { database } from '../support/etcd/node.ts';
import { member, preparedMaster } from './master.ts';

const [early, late] = ['2026-12-18T02:04:31.000Z', '2026-12-18T02:04:41.000Z'];

async function directoryWith(t: TestContext, ...logs: Buffer[]) {
  const master = preparedMaster(t);
  for (const [at, log] of logs.entries()) master.write(`${member}/wal/${at}.wal`, log);
  return (await master.survey()).directories[0]!;
}

describe('inspecting a master', { concurrency: 4 }, () => {
  it('reads IDs without losing precision, and the last entry even if a new leader overwrote others', async (t) => {
    const records = [
      entry(2, 300, Buffer.alloc(20_000, 1)),
      committed(300),
      entry(2, 301),
      entry(2, 302),
      entry(3, 301),
    ];
    const { log } = await directoryWith(t, logOf('8000000000000001', ...records));
    assert.deepEqual(log, {
      clusterId: '8000000000000001',
      memberId: 'fffffffffffffffe',
      term: 3,
      index: 301,
      commit: 300,
    });
  });

  it('dates data by the last committed heartbeat of a master', async (t) => {
    const [own, workers] = [
      entry(2, 1, heartbeat('master-1', early)),
      entry(2, 2, heartbeat('worker-0', late)),
    ];
    const { until } = await directoryWith(
      t,
      logOf('a1', own, workers, committed(2), entry(2, 3, heartbeat('master-1', late))),
    );
    assert.equal(until, early);
  });

  it('reads the previous WAL file if the newest one has no entries yet', async (t) => {
    const before = logOf('a1', entry(2, 7, heartbeat('master-1', early)), committed(7));
    const { log, until } = await directoryWith(t, before, logOf('a1', committed(7)));
    assert.deepEqual([log?.index, until], [7, early]);
  });

  const revision77 = databaseWithKey(revisionKey(77));

  const torn = Buffer.concat([entry(2, 6).subarray(0, 10), Buffer.alloc(512)]);
  const tooLong = entry(2, 6).fill(4, 1, 2);
  for (const [title, records, index, isUnknown] of [
    ['an entry without a type, as etcd 3.7 writes it', [frame(2, [16, 2, 24, 6])], 6],
    ['reordered and new fields', [frame(2, [24, 6, 74, 1, 255, 16, 2, 80, 1])], 6],
    ['a record torn by a crash', [torn], 5],
    ['a snapshot from the leader', [frame(5, [8, 90, 16, 3])], 90],
    ['garbage before later entries', [Buffer.alloc(64, 0xa7), entry(2, 9)], undefined],
    ['a field that overruns its record', [frame(2, [16, 2, 24, 6, 34, 99]), entry(2, 9)], undefined],
    ['a frame length that points to the zeros at its end', [tooLong, entry(2, 7)], undefined],
    ['a term beyond any real one', [frame(2, [16, ...Buffer.alloc(9, 0xff), 1, 24, 6])], undefined],
    ['a new record type', [frame(6, []), entry(2, 9)], undefined, true],
    ['an entry without an index', [frame(2, [16, 2, 40, 6])], undefined, true],
  ] as const)
    it(`gives the true last index or none for a WAL with ${title}`, async (t) => {
      const { log, unknownFormat } = await directoryWith(t, logOf('a1', entry(2, 5), ...records));
      assert.deepEqual([log?.index, unknownFormat], [index, isUnknown && { clusterId: 'a1' }]);
    });

  it('does not take a local snapshot in a new WAL file for the end of the log', async (t) => {
    const { log } = await directoryWith(t, logOf('a1', entry(2, 9)), logOf('a1', frame(5, [8, 7, 16, 2])));
    assert.equal(log?.index, 9);
  });

  it('distinguishes a failed read from the end of the WAL', async (t) => {
    const master = preparedMaster(t);
    master.shell('basenc() { command basenc "$@" | head -c 100; return 1; }');
    const { log, unknownFormat } = (await master.survey()).directories[0]!;
    assert.deepEqual([log, unknownFormat], [undefined, { clusterId: 'a1' }]);
  });

  it('reads the byte order, format, etcd version and applied index of a database', async (t) => {
    const master = preparedMaster(t);
    const read = async (options: Parameters<typeof databaseWithKey>[1]) => {
      master.write(`${member}/snap/db`, databaseWithKey(revisionKey(77), options));
      return (await master.survey()).directories[0]!;
    };
    const newer = await read({ bigEndian: true, buckets: { cluster: [['clusterVersion', '3.8.0']] } });
    assert.deepEqual([newer.database?.revision, newer.untestedVersion, newer.log?.index], [77, '3.8', 5]);
    assert.ok((await read({ format: 3 })).unknownFormat);
    const ahead = await read({ buckets: { meta: [['consistent_index', revisionKey(6).subarray(0, 8)]] } });
    assert.deepEqual([ahead.database?.revision, ahead.log], [77, undefined]);
    const damaged = await read({ buckets: { meta: [['consistent_index', Buffer.alloc(8, 0xff)]] } });
    assert.deepEqual([damaged.database, damaged.log?.index], [undefined, 5]);
  });

  it('finds a database stale only if etcd would start from a later Raft snapshot', async (t) => {
    const master = preparedMaster(t);
    master.write(`${member}/wal/0.wal`, logOf('a1', entry(2, 27), committed(26)));
    master.write(
      `${member}/snap/db`,
      databaseWithKey(revisionKey(7), {
        buckets: { meta: [['consistent_index', revisionKey(16).subarray(0, 8)]] },
      }),
    );
    const isStaleWith = async (files: Record<string, string>) => {
      for (const [name, text] of Object.entries(files)) master.write(`${member}/snap/${name}`, text);
      return (await master.survey()).directories[0]!.database!.stale;
    };
    const harmless = {
      '0000000000000002-0000000000000010.snap': 'applied',
      '0000000000000002-0000000000000011.snap': '',
      '0000000000000002-000000000000001b.snap': 'not committed',
    };
    assert.equal(await isStaleWith(harmless), undefined);
    assert.equal(await isStaleWith({ '0000000000000002-000000000000001a.snap': 'later' }), true);
    assert.equal(await isStaleWith({ '000000000000001a.snap.db': 'from the leader' }), undefined);
  });

  it('fails instead of omitting an earlier restore, the boot time or an old jq', async (t) => {
    const master = preparedMaster(t);
    master.shell('systemctl() { [ "$3" = UserspaceTimestamp ] || command systemctl "$@"; }');
    await assert.rejects(master.survey(), /when this node was started/);
    master.shell('jq() { return 5; }');
    await assert.rejects(master.survey(), /needs jq 1.6/);
    master.shell();
    master.write('var/lib/etcd-recovery/restores/old.revision/file', '');
    await assert.rejects(master.survey(), /old.revision/);
  });

  it('reports a database as unreadable if its last key is not a revision', async (t) => {
    const master = preparedMaster(t);
    const revisionIn = async (file: Buffer) => {
      master.write(`${member}/snap/db`, file);
      return (await master.survey()).directories[0]!.database?.revision;
    };
    assert.equal(await revisionIn(revision77), 77);
    for (const key of ['meta', 'members_removed', '\0\0\0\0\0\0\0\x01'])
      assert.equal(await revisionIn(databaseWithKey(Buffer.from(key))), undefined, key);
  });

  it('reads a database again if etcd wrote to it during a failed read', async (t) => {
    const master = preparedMaster(t);
    master.write(`${member}/snap/db`, databaseWithKey(Buffer.from('meta')));
    master.write('next', revision77);
    master.shell(`touch -d @1 "$CPR_ROOT/${member}/snap/db"
      awk() {
        command awk "$@"
        if [[ $* == *mode=facts* && -f $CPR_ROOT/next ]]; then mv "$CPR_ROOT/next" "$FILE"; fi
      }`);
    assert.equal((await master.survey()).directories[0]!.database?.revision, 77);
  });

  it('reads nothing from empty, overwritten or truncated files', async (t) => {
    const master = preparedMaster(t);
    for (const bytes of [
      Buffer.alloc(0),
      Buffer.alloc(16_416, 0xff),
      database(),
      database().subarray(0, 5000),
    ]) {
      for (const file of [`${member}/snap/db`, `${member}/wal/0.wal`, 'home/core/backup/snapshot 1.db'])
        master.write(file, bytes);
      const { directories, snapshots } = await master.survey();
      assert.deepEqual([Object.keys(directories[0]!), snapshots[0]?.whole], [['path', 'bytes'], 'no']);
    }
  });

  it('finds data that a terminated run fenced, but not data that it prepared', async (t) => {
    const master = preparedMaster(t);
    await master.run(['fence-etcd.sh', '1000']);
    const { directories, restoredAt } = await master.survey();
    assert.deepEqual(
      [directories.map(({ path }) => path), restoredAt],
      [['/var/lib/etcd-quarantine-run/member'], 1000],
    );
  });
});
