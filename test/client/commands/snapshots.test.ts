import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { Encrypter, generateX25519Identity, identityToRecipient } from 'age-encryption';
import { newCopy } from '../../../activities/connections/copy-store.ts';
import { formatTime } from '../../../client/render/time.ts';
import { cpr } from '../support/console.ts';
import { now } from '../support/states.ts';

const identity = await generateX25519Identity();
const recipient = await identityToRecipient(identity);

function sha256(content: Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}

function withTrailer(pages: Buffer): Buffer {
  return Buffer.concat([pages, createHash('sha256').update(pages).digest()]);
}

interface Fixture {
  directory: string;
  file: (name: string) => string;
  run: (command: string) => ReturnType<typeof cpr>;
  store: (run: string, time: string, plain?: Buffer) => Promise<{ path: string; plain: Buffer }>;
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
    async store(run, time, plain = withTrailer(randomBytes(200_000))) {
      const encrypter = new Encrypter();
      encrypter.addRecipient(recipient);
      const bytes = await encrypter.encrypt(plain);
      const key = { cluster: 'lab', run, time };
      const copy = await newCopy(file('copies'), key);
      await copy.write(bytes);
      const own = { node: 'master-0', recipient, sha256: sha256(plain), bytes: plain.length, revision: 4711 };
      const path = await copy.finish({ ...key, ...own, fileSha256: sha256(bytes), fileBytes: bytes.length });
      return { path, plain };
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
    assert.match(out, /SHA-256 of the file does not match its record/);
  });

  it('detects a snapshot that was corrupted before it was copied', async (t) => {
    const { run, store, file } = createFixture(t);
    await store('er-1', early, randomBytes(100_032));
    assert.equal((await run('verify lab')).code, 0);
    const { code, out } = await run(`verify lab --identity ${file('identity.txt')}`);
    assert.equal(code, 3);
    assert.match(out, /integrity trailer does not match/);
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
    assert.deepEqual([existsSync(file('bad.db')), existsSync(file('bad.db.part'))], [false, false]);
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
