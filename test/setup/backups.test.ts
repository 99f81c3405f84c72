import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { planBackups } from '../../setup/plan-backups.ts';
import type { RealCluster } from '../../worker/config/inventory.ts';
import { identitiesIn, recipientsOf } from '../../worker/storage/identities.ts';
import { identity, recipient } from '../support/backups/backups.ts';

const directory = mkdtempSync(join(tmpdir(), 'cpr-keys-'));
after(() => rmSync(directory, { recursive: true }));
const plan = (request: object, written?: object) =>
  planBackups({ cluster: 'prod', ...request }, written as RealCluster);

describe('setting up backups', () => {
  it('creates a private key only when the plan is applied, and reuses it afterwards', async () => {
    const backupKey = join(directory, 'new.key');
    const { steps, entry, newKey } = await plan({ backupEvery: '6h', backupKey });
    assert.deepEqual([newKey, existsSync(backupKey)], [backupKey, false]);
    await steps[0]!.apply();
    const [own] = await recipientsOf(identitiesIn(readFileSync(backupKey), backupKey));
    assert.deepEqual(entry, {
      snapshots: { directory: './snapshots', recipient: own },
      backups: { every: '6h' },
    });
    assert.equal(statSync(backupKey).mode & 0o777, 0o600);
    assert.doesNotMatch(JSON.stringify(steps), /AGE-SECRET/);
    await assert.rejects(steps[0]!.apply(), /Cannot create the key/, 'a key is never overwritten');
    assert.partialDeepStrictEqual(await plan({ backupKey }), {
      steps: [],
      entry: { snapshots: { recipient: own } },
    });
  });

  it('takes a public key, or a file with one', async () => {
    const file = join(directory, 'public.txt');
    writeFileSync(file, `${recipient}\n`);
    for (const backupKey of [recipient, file])
      assert.equal((await plan({ backupKey })).entry.snapshots?.recipient, recipient);
  });

  it('keeps the existing key and interval', async () => {
    const written = { snapshots: { recipient }, backups: { everyMs: 60_000 } };
    assert.deepEqual(await plan({}, written), { steps: [], everyMs: 60_000, entry: {} });
    assert.deepEqual((await plan({ backupEvery: '1d' }, written)).entry, { backups: { every: '1d' } });
  });

  it('refuses a private key as the argument, and a file that is no key', async () => {
    await assert.rejects(plan({ backupKey: identity }), (error: Error) => !error.message.includes(identity));
    await assert.rejects(plan({ backupKey: import.meta.filename }), /no age private key/);
  });
});
