import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { nameOf } from '../../../../activities/connections/storage/copies.ts';
import { directoryStore } from '../../../../activities/connections/storage/directory.ts';
import { newestStored } from '../../../../activities/connections/storage/stores.ts';
import { createIdentity } from '../../../../worker/storage/identities.ts';
import { backupDetails, identity, recipient, storeSample } from '../../../support/backups/backups.ts';
import { cpr } from '../../support/console.ts';

/** Two backups. `newest` is the path of the second. */
async function setUp(t: TestContext, extraRecipients: string[] = []) {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-unusable-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const store = directoryStore(directory);
  const [config, key, out] = [store.pathOf('clusters.yaml'), store.pathOf('key'), store.pathOf('out')];
  const snapshots = { directory, recipient };
  const lab = { api: { kubeconfig: 'k' }, masters: { 'master-0': { address: '127.0.0.1' } }, snapshots };
  writeFileSync(config, JSON.stringify({ clusters: { lab } }));
  writeFileSync(key, identity);
  const backUp = (day: number) =>
    storeSample(
      store,
      { run: `eb-${day}`, time: `2026-11-0${day}T06:00:00.000Z`, extraRecipients },
      { backup: backupDetails() },
    );
  await backUp(1);
  const newest = store.pathOf(nameOf(await backUp(2)));
  const run = (command: string) => cpr(`--config ${config} snapshots ${command}`);
  return { directory, newest, key, out, run, decrypt: `decrypt lab --identity ${key} --out ${out}` };
}

for (const [status, reason, damage] of [
  ['missing', 'the file is missing', (path: string) => rmSync(path)],
  ['damaged', 'its record is missing', (path: string) => rmSync(`${path}.json`)],
  ['damaged', 'its record is not valid', (path: string) => truncateSync(`${path}.json`, 50)],
  ['damaged', 'the file has 0 bytes', (path: string) => truncateSync(path)],
] as const)
  test(`a backup is reported, and an older one is used only on request, if ${reason}`, async (t) => {
    const { newest, key, out, run, decrypt } = await setUp(t);
    damage(newest);
    const [list, verify] = [await run('list lab'), await run('verify lab')];
    assert.match(list.out, new RegExp(`${status} +eb-2\n.* tested +eb-1\n\n✗ eb-2: ${reason}`));
    assert.deepEqual([list.code, verify.code, verify.out.includes(reason)], [3, 3, true]);
    assert.partialDeepStrictEqual(JSON.parse((await run('list lab -o json')).out)[0], {
      run: 'eb-2',
      damaged: true,
    });
    for (const command of [decrypt, `fetch lab --out ${out}`, `restore lab --identity ${key}`]) {
      const { code, err } = await run(command);
      assert.deepEqual([code, /Cannot use.*eb-2.*--run/s.test(err), existsSync(out)], [1, true, false], err);
    }
    assert.equal((await run(`${decrypt} --run eb-1`)).code, 0);
  });

test('a snapshot that differs from its record is not decrypted', async (t) => {
  const { newest, out, run, decrypt } = await setUp(t);
  const record = JSON.parse(readFileSync(`${newest}.json`, 'utf8'));
  for (const change of [{ sha256: 'a'.repeat(64) }, { bytes: 1 }]) {
    writeFileSync(`${newest}.json`, JSON.stringify({ ...record, ...change }));
    assert.deepEqual([(await run(decrypt)).code, existsSync(out)], [1, false]);
  }
});

test('a wrong cluster name shows the names that have copies', async (t) => {
  const { directory, run } = await setUp(t);
  for (const command of ['list', 'verify']) {
    const { out, err } = await run(`${command} prod --from ${directory}`);
    assert.match(out + err, /are\s+copies\s+of\s+lab\./);
  }
});

test('an escrow key decrypts a backup, and a hardware key is referred to age', async (t) => {
  const escrow = await createIdentity();
  const { key, run, decrypt } = await setUp(t, [escrow.recipient]);
  assert.equal((await run(`verify lab --identity ${key}`)).code, 0);
  writeFileSync(key, escrow.text);
  assert.equal((await run(decrypt)).code, 0);
  writeFileSync(key, 'AGE-PLUGIN-YUBIKEY-1QQQQ\n');
  assert.match((await run(decrypt)).err, /age\s+plugin/);
});

test('a restore plan is not told that unreadable backups are absent', async (t) => {
  const { directory, newest, key } = await setUp(t);
  const snapshots = { directory, recipient, keep: {} };
  const read = (change = {}) => newestStored({ name: 'lab', snapshots: { ...snapshots, ...change } }, 60_000);
  assert.equal((await read())?.path, newest);
  await assert.rejects(read({ directory: key }), /ENOTDIR/);
  truncateSync(`${newest}.json`);
  await assert.rejects(read(), /eb-2 is unusable/);
});
