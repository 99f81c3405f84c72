import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { Encrypter, generateX25519Identity } from 'age-encryption';
import { nameOf } from '../../../../activities/connections/storage/copies.ts';
import { directoryStore } from '../../../../activities/connections/storage/directory.ts';
import { formatTime } from '../../../../client/render/time.ts';
import type { BackupDetails } from '../../../../domain/backups/record.ts';
import {
  backupDetails,
  identity,
  recipient,
  resourcesName,
  sha256,
  snapshotName,
  snapshotOf,
  storeSample,
  untested,
} from '../../../support/backups/backups.ts';
import { cpr } from '../../support/console.ts';
import { now } from '../../support/states.ts';

interface Fixture {
  directory: string;
  file: (name: string) => string;
  run: (command: string) => ReturnType<typeof cpr>;
  store: (run: string, time: string, plain?: Buffer) => Promise<{ path: string; plain: Buffer }>;
  backUp: (run: string, time: string, backup?: BackupDetails) => Promise<{ path: string; plain: Buffer }>;
}

function createFixture(t: TestContext): Fixture {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-snapshots-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const file = (name: string) => join(directory, name);
  const master = 'masters: { master-0: { address: 10.0.0.1 } }';
  const snapshots = `snapshots: { directory: ./copies, recipient: ${recipient} }`;
  writeFileSync(
    file('clusters.yaml'),
    `clusters: { lab: { api: { kubeconfig: k }, ${master}, ${snapshots} } }`,
  );
  writeFileSync(file('identity.txt'), `# created: today\n# public key: ${recipient}\n${identity}\n`);
  return {
    directory,
    file,
    run: (command) => cpr(`--config ${file('clusters.yaml')} snapshots ${command}`),
    /** Writes a copy the way that release 070bd17 does. */
    async store(run, time, plain = snapshotOf()) {
      const encrypter = new Encrypter();
      encrypter.addRecipient(recipient);
      const bytes = await encrypter.encrypt(plain);
      const path = file(`copies/etcd_lab_${time.replaceAll(/[-:]|\.000/g, '')}_${run}.age`);
      const own = { node: 'master-0', recipient, sha256: sha256(plain), bytes: plain.length, revision: 4711 };
      mkdirSync(file('copies'), { recursive: true });
      writeFileSync(path, bytes);
      writeFileSync(
        `${path}.json`,
        JSON.stringify({
          cluster: 'lab',
          run,
          time,
          ...own,
          fileSha256: sha256(bytes),
          fileBytes: bytes.length,
        }),
      );
      return { path, plain };
    },
    async backUp(run, time, backup = backupDetails()) {
      const [store, plain] = [directoryStore(file('copies')), snapshotOf()];
      return {
        path: store.pathOf(nameOf(await storeSample(store, { run, time }, { snapshot: plain, backup }))),
        plain,
      };
    },
  };
}

const [early, late] = ['2026-11-27T06:00:00.000Z', '2026-11-28T06:00:00.000Z'];

describe('cpr snapshots', { concurrency: 4 }, () => {
  it('lists the copies of a cluster, newest first', async (t) => {
    const { run, store } = createFixture(t);
    await store('er-1', early);
    await store('er-2', late);
    const { code, out } = await run('list lab');
    assert.equal(code, 0);
    assert.match(out, /er-2[\s\S]*er-1/);
    assert.match(out, /4711/);
  });

  it('reports that there are no copies', async (t) => {
    const { run } = createFixture(t);
    assert.match((await run('list lab')).out, /No snapshot copies of lab found/);
    assert.equal((await run('verify lab')).code, 1);
  });

  it('verifies the copy without the key, and the snapshot itself with the key', async (t) => {
    const { run, store, file } = createFixture(t);
    await store('er-1', early);
    const outside = await run('verify lab');
    assert.equal(outside.code, 0);
    assert.match(outside.out, /not decrypted/);
    const inside = await run(`verify lab --identity ${file('identity.txt')}`);
    assert.equal(inside.code, 0);
    assert.match(inside.out, /decrypted; the snapshot is intact/);
  });

  it('detects a single flipped bit', async (t) => {
    const { run, store } = createFixture(t);
    const { path } = await store('er-1', early);
    const bytes = readFileSync(path);
    bytes[5000] = (bytes[5000] ?? 0) ^ 1;
    writeFileSync(path, bytes);
    const { code, out } = await run('verify lab');
    assert.equal(code, 3);
    assert.match(out, /SHA-256 of the file/);
  });

  it('detects a snapshot that was corrupted before it was copied', async (t) => {
    const { run, store, file } = createFixture(t);
    await store('er-1', early, randomBytes(100_032));
    assert.equal((await run('verify lab')).code, 0);
    const { code, out } = await run(`verify lab --identity ${file('identity.txt')}`);
    assert.equal(code, 3);
    assert.match(out, /integrity trailer/);
  });

  it('cannot decrypt a copy with the wrong key', async (t) => {
    const { run, store, file } = createFixture(t);
    await store('er-1', early);
    writeFileSync(file('identity.txt'), `${await generateX25519Identity()}\n`);
    const { code, out } = await run(`verify lab --identity ${file('identity.txt')}`);
    assert.equal(code, 3);
    assert.match(out, /cannot be decrypted/);
    const decrypted = await run(`decrypt lab --identity ${file('identity.txt')} --out ${file('s.db')}`);
    assert.equal(decrypted.code, 1);
    assert.equal(existsSync(file('s.db')), false);
  });

  it('decrypts the newest copy, or the copy from a given run, into a file that only its owner can read', async (t) => {
    const { run, store, file } = createFixture(t);
    const { plain: first } = await store('er-1', early);
    const { plain: second } = await store('er-2', late);
    await run(`decrypt lab --identity ${file('identity.txt')} --out ${file('newest.db')}`);
    assert.deepEqual(readFileSync(file('newest.db')), second);
    assert.equal(statSync(file('newest.db')).mode & 0o777, 0o600);
    await run(`decrypt lab --identity ${file('identity.txt')} --out ${file('first.db')} --run er-1`);
    assert.deepEqual(readFileSync(file('first.db')), first);
  });

  it('shows when the decrypted snapshot was taken in the shared time format, and keeps ISO 8601 in JSON', async (t) => {
    const { run, store, file } = createFixture(t);
    await store('er-1', early);
    const decrypt = `decrypt lab --identity ${file('identity.txt')}`;
    const { out } = await run(`${decrypt} --out ${file('text.db')}`);
    assert.ok(out.includes(`taken ${formatTime(early, now)} on `), out);
    const json = await run(`${decrypt} --out ${file('json.db')} -o json`);
    assert.partialDeepStrictEqual(JSON.parse(json.out), { time: early });
  });

  it('never overwrites a file, and leaves no partial file', async (t) => {
    const { run, store, file } = createFixture(t);
    await store('er-1', early, randomBytes(100_032));
    writeFileSync(file('there.db'), 'existing');
    const key = file('identity.txt');
    assert.equal((await run(`decrypt lab --identity ${key} --out ${file('there.db')}`)).code, 1);
    assert.equal(readFileSync(file('there.db'), 'utf8'), 'existing');
    assert.equal((await run(`decrypt lab --identity ${key} --out ${file('bad.db')}`)).code, 1);
    assert.deepEqual(
      readdirSync(file('.')).filter((name) => name.startsWith('bad')),
      [],
    );
  });

  it('rejects a file without a private key as a usage error, without printing its content', async (t) => {
    const { run, store, file } = createFixture(t);
    await store('er-1', early);
    writeFileSync(file('identity.txt'), 'not a key\n');
    const { code, err } = await run(`verify lab --identity ${file('identity.txt')}`);
    assert.equal(code, 2);
    assert.doesNotMatch(err, /not a key/);
    const damage = identity.endsWith('X') ? 'Q' : 'X';
    writeFileSync(file('identity.txt'), `${identity.slice(0, -1)}${damage}\n`);
    const damaged = await run(`verify lab --identity ${file('identity.txt')}`);
    assert.equal(damaged.code, 2);
    assert.match(damaged.err, /is corrupt/);
    assert.equal(damaged.err.includes(identity.slice(16, 40)), false);
  });
});

const hoursAgo = (hours: number) => new Date(now - hours * 3600_000).toISOString();

describe('cpr snapshots, with backups', { concurrency: 4 }, () => {
  it('lists the status of each, and the age of the last tested one', async (t) => {
    const { run, store, backUp } = createFixture(t);
    await store('er-1', hoursAgo(9));
    await backUp('eb-0123456789ab', hoursAgo(7));
    truncateSync((await backUp('eb-2', hoursAgo(5))).path, 100);
    await backUp('eb-3', hoursAgo(1), untested);
    const { out } = await run('list lab');
    assert.match(
      out,
      /untested +eb-3\n.* damaged +eb-2\n.* tested +eb-0123456789ab\n.* snapshot only +er-1\n/,
    );
    assert.match(out, /Last tested backup: 7 h ago; untested: 1 h ago/);
    assert.ok(
      out.split('\n').every((line) => line.length <= 80),
      out,
    );
  });

  it('decrypts the snapshot alone, or unpacks both files', async (t) => {
    const { run, backUp, file } = createFixture(t);
    const { plain } = await backUp('eb-1', early);
    const decrypt = `decrypt lab --identity ${file('identity.txt')}`;
    await run(`${decrypt} --out ${file('s.db')}`);
    await run(`${decrypt} --unpack ${file('both')}`);
    assert.deepEqual(readdirSync(file('both')), [snapshotName, resourcesName]);
    assert.deepEqual(
      [readFileSync(file('s.db')), readFileSync(file(`both/${snapshotName}`))],
      [plain, plain],
    );
    assert.equal((await run(decrypt)).code, 2);
  });

  it('fetches a copy into a directory that can be read without an inventory', async (t) => {
    const { run, backUp, file } = createFixture(t);
    await backUp('eb-1', early);
    assert.equal((await run(`fetch lab --out ${file('usb')}`)).code, 0);
    const { code, out } = await cpr(
      `snapshots verify lab --from ${file('usb')} --identity ${file('identity.txt')}`,
    );
    assert.deepEqual([code, /the snapshot is intact/.test(out)], [0, true]);
    assert.match((await run(`fetch lab --out ${file('usb')}`)).err, /already exists/);
  });

  it('writes nothing from an altered or truncated backup, and does not fall back to an older one', async (t) => {
    const { run, backUp, file } = createFixture(t);
    await backUp('eb-1', early);
    const { path } = await backUp('eb-2', late);
    const bytes = readFileSync(path);
    for (const damaged of [bytes.with(150_000, bytes[150_000]! ^ 1), bytes.subarray(0, 150_000)]) {
      writeFileSync(path, damaged);
      for (const command of ['fetch lab --out', `decrypt lab --identity ${file('identity.txt')} --unpack`]) {
        const { code, err } = await run(`${command} ${file('out')}`);
        assert.deepEqual(
          [code, /Cannot use .*--run/s.test(err), readdirSync(file('out'))],
          [1, true, []],
          err,
        );
      }
    }
  });

  it('refuses a restore with the wrong key before it contacts Temporal or a master', async (t) => {
    const { run, backUp, file } = createFixture(t);
    await backUp('eb-1', early);
    writeFileSync(file('identity.txt'), `${await generateX25519Identity()}\n`);
    const { code, err } = await run(`restore lab --identity ${file('identity.txt')}`);
    assert.deepEqual([code, /different key/.test(err), err.includes(recipient)], [1, true, true], err);
  });

  it('rejects an invalid location', async () => {
    for (const flags of [
      '--from s3://',
      '--from gs://bucket',
      "--from ''",
      '--endpoint http://s3.test',
      '--from s3://abc --endpoint s3.test',
    ])
      assert.equal((await cpr(`snapshots list lab ${flags}`)).code, 2, flags);
  });
});
