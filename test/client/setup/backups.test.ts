import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { directoryStore } from '../../../activities/connections/storage/directory.ts';
import { bucketIn } from '../../../client/commands/setup/options.ts';
import type { ObjectChange } from '../../../client/setup/cluster/objects.ts';
import { signInCluster } from '../../../client/setup/earlier-backups.ts';
import { withEntry } from '../../../client/setup/inventory/entry.ts';
import { readClusters } from '../../../client/setup/inventory/read-entry.ts';
import { planBackups } from '../../../client/setup/plan-backups.ts';
import type { RealCluster } from '../../../worker/config/inventory.ts';
import { identitiesIn, recipientsOf } from '../../../worker/storage/identities.ts';
import { identity, recipient, storeSample } from '../../support/backups/backups.ts';

const directory = mkdtempSync(join(tmpdir(), 'cpr-keys-'));
after(() => rmSync(directory, { recursive: true }));
const inventory = join(directory, 'clusters.yaml');
const { signal } = new AbortController();
const plan = (request: object, written?: object, earlier?: string) =>
  planBackups({ cluster: 'prod', inventory, signal, ...request }, written as RealCluster, earlier);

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

function signWith(change: string, resourceVersion: string, listed?: object) {
  const api = { get: async <T>() => ({ metadata: { resourceVersion } }) as T };
  return signInCluster(
    api,
    [{ manifest: { kind: 'ServiceAccount' }, change } as ObjectChange],
    listed as RealCluster,
  );
}

describe('a cluster that may have backups', () => {
  const backupEvery = '6h';

  it('gets no new key if the storage has a copy, even for a mistyped key file', async () => {
    using store = directoryStore(join(directory, 'snapshots'));
    await storeSample(store, { run: 'er-1', time: '2026-11-28T06:00:00.000Z' });
    for (const backupKey of [undefined, join(directory, 'typo')])
      await assert.rejects(plan({ cluster: 'lab', backupEvery, backupKey }), {
        kind: 'refused',
        message: new RegExp(recipient),
      });
    assert.match((await plan({ backupEvery })).newKey ?? '', /\/prod\.age-key$/);
  });

  it('gets no new key if the storage cannot be read', async () => {
    const bucket = {
      bucket: 'backups',
      prefix: '',
      endpoint: 'http://127.0.0.1:0',
      credentials: join(directory, 'none'),
    };
    await assert.rejects(plan({ backupEvery, bucket }), /could not be checked.*no S3 credentials/);
  });

  it('is recognized after its inventory was lost or rewritten', async () => {
    assert.equal(await signWith('create', '1000000500'), undefined);
    assert.equal(await signWith('already so', '500', {}), undefined);
    assert.match((await signWith('already so', '500')) ?? '', /not in this inventory/);
    assert.match((await signWith('already so', '1000000500', {})) ?? '', /restored/);
    assert.match((await signWith('create', '500', { snapshots: { recipient } })) ?? '', /has the key/);
  });

  it('gets another key only on request, with another name', async () => {
    await assert.rejects(plan({ backupEvery }, undefined, 'it was restored'), /it was restored/);
    const { newKey, entry } = await plan({ backupEvery, newBackupKey: true }, undefined, 'it was restored');
    assert.ok(newKey?.endsWith(`/prod-${entry.snapshots?.recipient.slice(-8)}.age-key`), newKey);
  });

  it('continues with its key and bucket, in a new or an existing entry', async () => {
    const bucket = bucketIn({ backupBucket: 's3://backups', s3Region: 'eu', s3Credentials: 'aws' }, {});
    const { steps, entry } = await plan({ backupEvery, backupKey: recipient, bucket }, undefined, 'restored');
    const base = { api: { kubeconfig: 'k' }, ssh: {}, masters: { one: '192.0.2.1' } };
    for (const before of [undefined, withEntry(inventory, undefined, 'prod', base)]) {
      writeFileSync(inventory, withEntry(inventory, before, 'prod', { ...base, ...entry })!);
      const { snapshots, backups } = (await readClusters(inventory))['prod']!;
      assert.deepEqual([steps, snapshots?.recipient, backups?.s3], [[], recipient, bucket]);
    }
    assert.throws(() => bucketIn({ s3Region: 'eu' }, {}), /--backup-bucket/);
  });
});
