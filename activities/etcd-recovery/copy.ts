import { copiesToRemove } from '../../domain/backups/backup.ts';
import { type CopyRecord, shownRecipient } from '../../domain/backups/record.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import type { MemberParameters, SnapshotTaken } from '../../domain/run/etcd/parameters.ts';
import { failure } from '../common/failure.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import type { ClusterConnection, SnapshotStorage } from '../connections/cluster.ts';
import { listCopies, nameOf, readAndCompare, removeCopy } from '../connections/storage/copies.ts';
import { directoryStore } from '../connections/storage/directory.ts';
import { type ObjectStore, StorageError } from '../connections/storage/object-store.ts';
import { createSnapshotReader } from '../connections/storage/snapshot-reader.ts';
import { storeCopy } from '../connections/storage/store-copy.ts';

/** Enough for 8 GB over a slow link. A stalled connection times out much earlier. */
const STREAM_MS = 7_200_000;

/**
 * Copies the verified snapshot from the executor to this host. It is encrypted as it streams, so it never reaches this
 * host's disk in plaintext. It never goes to a bucket, so that a recovery does not depend on one.
 */
export async function copySnapshot(
  access: ClusterAccess,
  params: MemberParameters,
  snapshot: SnapshotTaken,
): Promise<ActivityResult & { path: string }> {
  const { name } = access.cluster;
  const { directory, keep } = destinationOf(access.cluster, params);
  const store = directoryStore(directory);
  const ownCopies = async () => (await listCopies(store, name, ['snapshot'])).map(({ record }) => record);
  try {
    const present = await findExistingCopy(store, await ownCopies(), params, snapshot);
    const record = present ?? (await makeCopy(access, store, params, snapshot));
    const expired = copiesToRemove(await ownCopies(), keep, new Date().toISOString()).filter(
      ({ run }) => run !== params.runId,
    );
    // An old copy that cannot be deleted must not block a recovery.
    const removals = await Promise.allSettled(expired.map((old) => removeCopy(store, old)));
    const removed = removals.filter(({ status }) => status === 'fulfilled').length;
    const path = store.pathOf(nameOf(record));
    return { changed: !present, sentence: describeCopy(path, params, !present, removed), path };
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    throw failure('PreconditionFailed', `cannot write snapshot copies to ${error.message}`);
  }
}

function describeCopy(
  path: string,
  { recipient }: MemberParameters,
  isNew: boolean,
  removed: number,
): string {
  const deleted = removed === 1 ? 'copy was deleted' : 'copies were deleted';
  const retention =
    removed === 0 ? '' : `; ${removed} older ${deleted}, per the inventory's retention setting`;
  const done = isNew ? 'the snapshot was copied to' : 'the copy for this run already exists at';
  return `${done} ${path}, encrypted for ${shownRecipient(recipient)}${retention}`;
}

function destinationOf(
  { name, snapshots }: ClusterConnection,
  { recipient }: MemberParameters,
): SnapshotStorage {
  if (!snapshots)
    throw failure('PreconditionFailed', `this worker's inventory has no \`snapshots\` for ${name}`);
  if (snapshots.recipient !== recipient)
    throw failure(
      'PreconditionFailed',
      `this worker's inventory has a snapshot encryption key that differs from the approved key`,
    );
  return snapshots;
}

async function findExistingCopy(
  store: ObjectStore,
  copies: CopyRecord[],
  { runId, recipient }: MemberParameters,
  { sha256 }: SnapshotTaken,
): Promise<CopyRecord | undefined> {
  // A run that waited a long time may have taken several snapshots.
  const own = copies.find(
    (copy) => copy.run === runId && copy.recipient === recipient && copy.sha256 === sha256,
  );
  return own && (await readAndCompare(store, own)) === undefined ? own : undefined;
}

function makeCopy(
  { cluster, transport, signal }: ClusterAccess,
  store: ObjectStore,
  { executor: { node }, runId, recipient }: MemberParameters,
  { sha256, bytes, revision }: SnapshotTaken,
): Promise<CopyRecord> {
  const key = {
    cluster: cluster.name,
    kind: 'snapshot',
    run: runId,
    time: new Date().toISOString(),
    recipient,
  } as const;
  return storeCopy(store, key, async (write) => {
    const reader = createSnapshotReader('snapshot');
    await transport.stream({
      node,
      script: 'stream-snapshot.sh',
      runId,
      args: [node, sha256],
      maxBytes: bytes,
      timeoutMs: STREAM_MS,
      signal,
      body: (chunk) => reader.write(chunk).then(() => write(chunk)),
    });
    if ((await reader.finish()).sha256 === sha256) return { node, sha256, bytes, revision };
    throw failure(
      'SnapshotNotVerified',
      `the file received from ${node} does not match the snapshot that was verified there`,
    );
  });
}
