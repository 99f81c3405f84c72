import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { parseDirectory } from '../../activities/etcd-quorum-restore/parse-inspection.ts';
import { mustRun } from '../../lib/process.ts';
import { etcdFiles } from './support/etcd-member.ts';
import { assertNoInternalError, fuzz, limits, type Random } from './support/fuzz.ts';
import { overwrite, repeatedly, replaceBlock, truncate } from './support/mutate.ts';

const directory = mkdtempSync(join(tmpdir(), 'cpr-fuzz-'));
mkdirSync(join(directory, 'wal'));
after(() => rmSync(directory, { recursive: true }));

const libraries = join(import.meta.dirname, '../../activities/shell/lib');

/** Runs the node's own shell and awk code on a file, and parses its output. An error of any program is a failure. */
async function read(file: string, content: Buffer, shell: string) {
  writeFileSync(join(directory, file), content);
  const script = `ulimit -t ${limits.cpuSeconds}; ulimit -v ${limits.memoryKiB} 2>/dev/null
    set -eu -o pipefail; . "$0/etcd/etcd-files.sh"; . "$0/etcd/etcd-wal.sh"; . "$0/restore/etcd-compatibility.sh"
    ${shell}`;
  const { stdout, stderr } = await mustRun(['bash', '-c', script, libraries], {
    cwd: directory,
    env: { LC_ALL: 'C' },
  });
  // These two messages only say that a field or an offset is garbage.
  assert.equal(stderr.replaceAll(/.*(?:ignored null byte|cannot skip).*\n/g, ''), '');
  // One damaged directory must not prevent the inspection of the master's others.
  const parsed = parseDirectory(`${stdout}end yes`);
  assertNoInternalError(parsed);
  return parsed;
}

const readWal = async (wal: Buffer) => (await read('wal/0.wal', wal, 'etcd_files::wal_facts . master-1')).log;

const readDatabase = (database: Buffer) =>
  read(
    'db',
    database,
    `etcd_files::database_facts db
    etcd_files::database_heartbeat db master-1 || :
    if etcd_files::required_encryption_keys db; then echo 'keys checked'; fi`,
  );

/** From the member's status. */
const reported = {
  clusterId: '10360ae80dcdd872',
  memberId: '706535fb64ef728f',
  term: 3,
  index: 81,
  commit: 81,
  revision: 73,
};

test('the intact files have the values that etcd reported', async () => {
  const { revision, ...log } = reported;
  assert.deepEqual(await readWal(etcdFiles.wal), log);
  const { database, contents, until } = await readDatabase(etcdFiles.database);
  assert.deepEqual(
    [database?.revision, database?.members.length, database?.removed.length],
    [revision, 1, 1],
  );
  assert.deepEqual(contents?.requiredKeys, ['aescbc:key1', 'aescbc:key2']);
  assert.ok(until);
});

/** The offset of each frame. A frame has an 8-byte length, whose last byte is the size of its padding. */
const frames = [0];
for (let at = 0; etcdFiles.wal.readUInt32LE(at) > 0; frames.push(at))
  at += 8 + etcdFiles.wal.readUInt32LE(at) + (etcdFiles.wal[at + 7]! % 8);
const walEnd = frames.pop()!;

/** A frame of type 2 is an entry. Their indexes are consecutive. */
const entriesBefore = (offset: number) =>
  frames.filter((at) => at < offset && etcdFiles.wal[at + 9] === 2).length;

fuzz('any bytes in a WAL are read within the limits', 20, async (random) => {
  await readWal(repeatedly(random, etcdFiles.wal, (_, wal) => overwrite(random, wal, frames)));
});

fuzz('a WAL that ends early has the position of its last entry, or none', 10, async (random) => {
  const { length } = truncate(random, etcdFiles.wal.subarray(0, walEnd));
  const size = random.pick([length, etcdFiles.wal.length]);
  const log = await readWal(Buffer.concat([etcdFiles.wal.subarray(0, length)], size));
  // The entry that was being written may count or not.
  if (log) assert.ok([0, 1].includes(entriesBefore(length) - log.index), `the index is ${log.index}`);
});

fuzz('a damaged frame length does not make a WAL look older', 15, async (random) => {
  const [wal, at] = [Buffer.from(etcdFiles.wal), random.pick(frames) + random.pick([0, 1, 2, 3, 7])];
  wal[at]! ^= 1 << random.below(8);
  random.note(`the byte at ${at} set to ${wal[at]}`);
  const log = await readWal(wal);
  // For etcd too, the log ends at a length of zero.
  if (log && wal.readUInt32LE(at - (at % 8)) > 0)
    assert.equal(log.index, reported.index, 'the index is wrong');
});

const PAGE = 4096;
const pages = Array.from({ length: etcdFiles.database.length / PAGE }, (_, id) => id * PAGE).filter(
  (at) => etcdFiles.database.readUInt32LE(at) * PAGE === at,
);

/** The meta pages' roots, the page headers, and the keys that the reader looks for. */
const hotSpots = [
  ...[0, PAGE].map((at) => at + 48),
  ...pages,
  ...[...etcdFiles.database.toString('latin1').matchAll(/consistent_index|CompactRev|members|peerURLs/g)].map(
    ({ index }) => index,
  ),
];

fuzz('any bytes in a database are read within the limits', 5, async (random) => {
  await readDatabase(
    repeatedly(random, etcdFiles.database, (_, database) => overwrite(random, database, hotSpots)),
  );
});

/** bbolt has no checksums outside its meta pages, so only damage to a page's header can be detected. */
function losePages(random: Random): Buffer {
  if (random.below(5) === 0) return truncate(random, etcdFiles.database);
  return replaceBlock(random, etcdFiles.database, random.pick(pages.slice(2)), random.pick([512, PAGE]));
}

let intact: ReturnType<typeof readDatabase> | undefined;

fuzz('a database with lost pages has its true revision and members, or none', 5, async (random) => {
  const expected = await (intact ??= readDatabase(etcdFiles.database));
  const { database } = await readDatabase(losePages(random));
  if (database) assert.deepEqual(database, expected.database, 'the facts are wrong');
});
