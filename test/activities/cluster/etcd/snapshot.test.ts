import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Decrypter, generateX25519Identity, identityToRecipient } from 'age-encryption';
import { takeSnapshot } from '../../../../activities/cluster/etcd/snapshot.ts';
import { failure } from '../../../../activities/common/failure.ts';
import type { SnapshotStorage } from '../../../../activities/connections/cluster.ts';
import type { NodeTransport } from '../../../../activities/connections/node/transport.ts';
import { copySnapshot } from '../../../../activities/etcd-recovery/copy.ts';
import { fails } from '../../support/failures.ts';
import { etcdParameters, fakeMasters, type FakeMasters, runId } from '../../support/fakes/masters.ts';
import { clusterWith } from '../../support/fakes/node.ts';

const { signal } = new AbortController();
const concurrency = 3;
const identity = await generateX25519Identity();
const recipient = await identityToRecipient(identity);
const onNode = `var/lib/etcd-recovery/${runId}/snapshot.db`;

function sha256(content: Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}

describe('a snapshot', { concurrency }, () => {
  it('is taken on the executor, is readable only by root, and leaves nothing in the data directory', async (t) => {
    const masters = fakeMasters(t);
    const on = masters.of('master-0');
    const taken = await takeSnapshot({ transport: masters.transport, signal }, etcdParameters());
    const file = join(on.root, onNode);
    assert.deepEqual(
      { path: taken.path, bytes: taken.bytes, sha256: taken.sha256, revision: taken.revision },
      { path: `/${onNode}`, bytes: 20480 + 32, sha256: sha256(readFileSync(file)), revision: 4711 },
    );
    assert.equal(statSync(file).mode & 0o777, 0o600);
    assert.equal(statSync(join(file, '..')).mode & 0o777, 0o700);
    assert.deepEqual(readdirSync(join(on.root, 'var/lib/etcd')), ['member']);
  });

  it('is taken only once per run, even if the cluster has new revisions', async (t) => {
    const masters = fakeMasters(t);
    const first = await takeSnapshot({ transport: masters.transport, signal }, etcdParameters());
    masters.writeShared('revision', '9999');
    const second = await takeSnapshot({ transport: masters.transport, signal }, etcdParameters());
    assert.deepEqual({ ...second, changed: true, sentence: first.sentence }, first);
    assert.equal(second.changed, false);
  });

  it('is retaken after an hour, and the old one is kept', async (t) => {
    const masters = fakeMasters(t);
    const on = masters.of('master-0');
    const first = await takeSnapshot({ transport: masters.transport, signal }, etcdParameters());
    const old = readFileSync(join(on.root, onNode));
    const takenAt = statSync(join(on.root, onNode)).mtimeMs;
    const aged = (minutes: number) => {
      const then = takenAt / 1000 - minutes * 60;
      utimesSync(join(on.root, onNode), then, then);
    };
    aged(55);
    assert.equal(
      (await takeSnapshot({ transport: masters.transport, signal }, etcdParameters())).changed,
      false,
    );
    aged(65);
    masters.writeShared('revision', '9999');
    const second = await takeSnapshot({ transport: masters.transport, signal }, etcdParameters());
    assert.deepEqual([second.changed, second.revision], [true, 9999]);
    assert.notEqual(second.sha256, first.sha256);
    const files = readdirSync(join(on.root, onNode, '..'));
    const kept = files.find((name) => /^snapshot-\d{8}T\d{6}Z\.db$/.test(name)) ?? '';
    assert.deepEqual(readFileSync(join(on.root, onNode, '..', kept)), old);
    assert.ok(files.includes(kept.replace(/db$/, 'record')));
    assert.equal(
      (await takeSnapshot({ transport: masters.transport, signal }, etcdParameters())).changed,
      false,
    );
  });

  it('is taken, and sent if large, at the lowest priority to protect the local member', async (t) => {
    const masters = fakeMasters(t);
    const on = masters.of('master-0');
    on.write(
      'fake/die',
      `[ "$0" = bash ] || return 0
sha256sum() { nice >>"$CPR_ROOT/fake/niceness"; command sha256sum "$@"; }
head() { nice >>"$CPR_ROOT/fake/niceness-head"; [ -e "$CPR_ROOT/fake/large" ] || command head "$@"; }
`,
    );
    const { sha256: hash } = await takeSnapshot({ transport: masters.transport, signal }, etcdParameters());
    const niceness = (file: string) => [...new Set(on.read(file).trim().split('\n'))];
    assert.deepEqual(niceness('fake/niceness'), ['19']);
    const sentAt = async () => {
      rmSync(join(on.root, 'fake/niceness-head'));
      await masters.transport
        .stream({
          node: 'master-0',
          script: 'stream-snapshot.sh',
          runId,
          args: ['master-0', hash],
          timeoutMs: 60_000,
          maxBytes: 2 ** 30,
          signal,
          body: () => Promise.resolve(),
        })
        .catch(() => undefined);
      return niceness('fake/niceness-head');
    };
    assert.notDeepEqual(await sentAt(), ['19']);
    // A large sparse file.
    truncateSync(join(on.root, onNode), 2 ** 28);
    on.write('fake/large', '');
    assert.deepEqual(await sentAt(), ['19']);
  });

  const faults: [string, string, string, RegExp][] = [
    ['its trailer does not match', 'fake/bad-trailer', '', /trailer/],
    ['a page fails its integrity check', 'fake/bad-pages', '', /page/],
    [
      'it is older than the data on another member',
      'fake/snapshot-revision',
      '4710',
      /4710 is older than 4711/,
    ],
  ];
  for (const [what, file, content, message] of faults) {
    it(`fails verification and is not kept if ${what}`, async (t) => {
      const masters = fakeMasters(t);
      masters.of('master-0').write(file, content);
      await assert.rejects(
        takeSnapshot({ transport: masters.transport, signal }, etcdParameters()),
        fails('SnapshotNotVerified', message),
      );
      assert.equal(masters.of('master-0').has(onNode), false);
      assert.deepEqual(readdirSync(join(masters.of('master-0').root, 'var/lib/etcd')), ['member']);
    });
  }

  it('must have reached the highest revision of all members', async (t) => {
    const masters = fakeMasters(t);
    masters.of('master-1').write('fake/revision', '5000');
    await assert.rejects(
      takeSnapshot({ transport: masters.transport, signal }, etcdParameters()),
      fails('SnapshotNotVerified', /older than 5000/),
    );
  });

  it('is not taken without enough free space', async (t) => {
    const masters = fakeMasters(t);
    masters.of('master-0').write('fake/full', '');
    await assert.rejects(
      takeSnapshot({ transport: masters.transport, signal }, etcdParameters()),
      fails('NodeScriptFailed', /bytes are free/),
    );
    assert.equal(
      masters
        .of('master-0')
        .calls()
        .some((call) => call.includes('snapshot save')),
      false,
    );
  });

  it('is refused if it was modified afterward', async (t) => {
    const masters = fakeMasters(t);
    await takeSnapshot({ transport: masters.transport, signal }, etcdParameters());
    masters.of('master-0').write(onNode, 'something else');
    await assert.rejects(
      takeSnapshot({ transport: masters.transport, signal }, etcdParameters()),
      fails('NodeScriptFailed', /does not match its record/),
    );
  });

  it('is not taken while a survivor’s revision is unknown', async (t) => {
    const masters = fakeMasters(t);
    masters.of('master-1').write('fake/member-silent', '');
    await assert.rejects(
      takeSnapshot({ transport: masters.transport, signal }, etcdParameters()),
      fails('MembershipUnclear'),
    );
  });
});

interface Fixture {
  masters: FakeMasters;
  directory: string;
  copy: (
    change?: Partial<SnapshotStorage>,
    transport?: NodeTransport,
    run?: string,
  ) => ReturnType<typeof copySnapshot>;
}

async function setUp(t: TestContext): Promise<Fixture> {
  const masters = fakeMasters(t);
  const parent = mkdtempSync(join(tmpdir(), 'cpr-copies-'));
  t.after(() => rmSync(parent, { recursive: true }));
  const directory = join(parent, 'copies');
  const taken = await takeSnapshot({ transport: masters.transport, signal }, etcdParameters());
  return {
    masters,
    directory,
    copy: (change, transport = masters.transport, run = runId) => {
      const snapshots = { directory, recipient, keep: { copies: 5 }, ...change };
      const cluster = { ...clusterWith('master-0'), snapshots };
      return copySnapshot({ cluster, transport, signal }, etcdParameters({ recipient, runId: run }), taken);
    },
  };
}

describe('a snapshot copy', { concurrency }, () => {
  it('is made once, contains the verified bytes, and needs the private key to decrypt', async (t) => {
    const { masters, directory, copy } = await setUp(t);
    const { path, changed } = await copy();
    assert.equal(changed, true);
    assert.equal(statSync(path).mode & 0o777, 0o600);
    assert.equal(statSync(directory).mode & 0o777, 0o700);
    const decrypter = new Decrypter();
    decrypter.addIdentity(identity);
    const plain = await decrypter.decrypt(readFileSync(path));
    assert.deepEqual(Buffer.from(plain), readFileSync(join(masters.of('master-0').root, onNode)));
    assert.deepEqual(readdirSync(directory).length, 2, 'the copy and its record');
    const second = await copy();
    assert.deepEqual([second.path, second.changed], [path, false]);
    assert.equal(readdirSync(directory).length, 2);
  });

  it('is found again for each of two snapshots in one run', async (t) => {
    const { masters, directory, copy } = await setUp(t);
    const { path: first } = await copy();
    const on = masters.of('master-0');
    const then = statSync(join(on.root, onNode)).mtimeMs / 1000 - 7_200;
    utimesSync(join(on.root, onNode), then, then);
    const later = await takeSnapshot({ transport: masters.transport, signal }, etcdParameters());
    // Copy names have a resolution of one second.
    await sleep(1_100);
    const snapshots = { directory, recipient, keep: { copies: 5 } };
    const cluster = { ...clusterWith('master-0'), snapshots };
    const copyLater = () =>
      copySnapshot({ cluster, transport: masters.transport, signal }, etcdParameters({ recipient }), later);
    const { path, changed } = await copyLater();
    assert.equal(changed, true);
    assert.notEqual(path, first);
    assert.deepEqual([(await copyLater()).path, (await copyLater()).changed], [path, false]);
    assert.equal((await copy()).changed, false);
  });

  it('is made again when it was damaged', async (t) => {
    const { copy } = await setUp(t);
    const { path } = await copy();
    writeFileSync(path, 'damaged');
    assert.equal((await copy()).changed, true);
  });

  it('is refused if its bytes differ from the verified snapshot', async (t) => {
    const { masters, directory, copy } = await setUp(t);
    const file = join(masters.of('master-0').root, onNode);
    const bytes = readFileSync(file);
    bytes[100] = (bytes[100] ?? 0) ^ 1;
    writeFileSync(file, bytes);
    await assert.rejects(copy(), fails('SnapshotNotVerified'));
    assert.deepEqual(readdirSync(directory), []);
  });

  it('leaves nothing behind when it was interrupted', async (t) => {
    const { masters, directory, copy } = await setUp(t);
    const broken: NodeTransport = {
      ...masters.transport,
      async stream(call) {
        await call.body(Buffer.alloc(1000), 2000);
        throw failure('NodeUnreachable', 'connection lost');
      },
    };
    await assert.rejects(copy({}, broken), fails('NodeUnreachable'));
    assert.deepEqual(readdirSync(directory), []);
    assert.equal((await copy()).changed, true);
  });

  it('is encrypted only for the approved key', async (t) => {
    const { copy } = await setUp(t);
    const other = await identityToRecipient(await generateX25519Identity());
    await assert.rejects(
      copy({ recipient: other }),
      fails('PreconditionFailed', /differs from the approved key/),
    );
  });

  it('reports a directory that cannot be written', async (t) => {
    const { directory, copy } = await setUp(t);
    writeFileSync(directory, 'a file where a directory should be');
    await assert.rejects(copy(), fails('PreconditionFailed', /cannot write snapshot copies to .*copies/));
  });

  it('prunes the oldest cpr copy, and never other files', async (t) => {
    const { masters, directory, copy } = await setUp(t);
    const { path: first } = await copy();
    const foreign = ['notes.txt', 'etcd_fake_20200101T000000Z_x.age', 'etcd_other_20200101T000000Z_x.age'];
    for (const name of foreign) writeFileSync(join(directory, name), 'not ours');
    // Reuse the same file as the snapshot of another run.
    const on = masters.of('master-0');
    for (const file of ['snapshot.db', 'snapshot.record'])
      on.write(`var/lib/etcd-recovery/er-later/${file}`, on.read(`var/lib/etcd-recovery/${runId}/${file}`));
    writeFileSync(
      join(on.root, 'var/lib/etcd-recovery/er-later/snapshot.db'),
      readFileSync(join(on.root, onNode)),
    );
    const { path: second } = await copy({ keep: { copies: 1 } }, masters.transport, 'er-later');
    const left = readdirSync(directory);
    assert.equal(left.includes(first.split('/').at(-1) ?? ''), false);
    assert.equal(left.includes(second.split('/').at(-1) ?? ''), true);
    for (const name of foreign) assert.ok(left.includes(name), name);
  });
});
