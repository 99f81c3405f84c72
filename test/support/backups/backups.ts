import { createHash, randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { pack } from 'tar-stream';
import type { ObjectStore } from '../../../activities/connections/storage/object-store.ts';
import { storeCopy } from '../../../activities/connections/storage/store-copy.ts';
import type { BackupDetails, CopyRecord } from '../../../domain/backups/record.ts';

export const identity = await generateX25519Identity();
export const recipient = await identityToRecipient(identity);
export const snapshotName = 'snapshot_2026-11-28_060000.db';
export const resourcesName = 'static_kuberesources_2026-11-28_060000.tar.gz';

export function sha256(content: Uint8Array): string {
  return createHash('sha256').update(content).digest('hex');
}

/** Random pages with a valid trailer. */
export function snapshotOf(bytes = 200_192): Buffer {
  const pages = randomBytes(bytes);
  return Buffer.concat([pages, createHash('sha256').update(pages).digest()]);
}

export function tarOf(files: Record<string, Buffer>): Promise<Buffer> {
  const archive = pack();
  for (const [name, content] of Object.entries(files)) archive.entry({ name }, content);
  archive.finalize();
  return buffer(archive as AsyncIterable<Buffer>);
}

export function archiveOf(snapshot: Buffer): Promise<Buffer> {
  return tarOf({ [resourcesName]: Buffer.from('resources'), [snapshotName]: snapshot });
}

export function backupDetails(change: Partial<BackupDetails> = {}): BackupDetails {
  return {
    platform: 'kubeadm',
    etcdClusterId: 'c1',
    authorities: ['ca-1'],
    versions: { etcd: '3.6.5' },
    encryptionKeys: [],
    test: { result: 'passed', durationMs: 2000, hash: '123', comparedWith: 'master-1' },
    ...change,
  };
}

export const untested = backupDetails({
  test: { result: 'untested', reason: 'it needs 900 MiB of memory on master-0' },
});

/** Stores a copy of the cluster `lab`. Without `backup`, it is a bare snapshot. */
export async function storeSample(
  store: ObjectStore,
  key: { run: string; time: string; cluster?: string; extraRecipients?: string[] },
  { snapshot = snapshotOf(), backup }: { snapshot?: Buffer; backup?: BackupDetails } = {},
): Promise<CopyRecord> {
  const kind = backup ? 'backup' : 'snapshot';
  return storeCopy(store, { cluster: 'lab', kind, recipient, ...key }, async (write) => {
    await write(backup ? await archiveOf(snapshot) : snapshot);
    return {
      node: 'master-0',
      sha256: sha256(snapshot),
      bytes: snapshot.length,
      revision: 4711,
      ...(backup && { backup }),
    };
  });
}
