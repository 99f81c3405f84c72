import { createHash } from 'node:crypto';
import { Encrypter } from 'age-encryption';
import type {
  EtcdRecoveryActivities,
  SnapshotTaken,
} from '../../../domain/runbooks/etcd-recovery/activities.ts';
import type { EtcdParameters } from '../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import {
  copiesToRemove,
  type CopyRecord,
  shownRecipient,
} from '../../../domain/runbooks/etcd-recovery/snapshots/copies.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import type { ClusterConnection, SnapshotStorage } from '../../connections/cluster.ts';
import { type CopyFile, digestOf, listCopies, newCopy, removeCopy } from '../../connections/copy-store.ts';
import { failure, messageOf } from '../../failure.ts';

/** Enough for 8 GB over a slow link. A stalled connection times out much earlier. */
const STREAM_MS = 7_200_000;

/**
 * Copies the verified snapshot from the executor to this host. It is encrypted as it streams, so it never reaches this
 * host's disk in plaintext.
 */
export async function copySnapshot(
  access: ClusterAccess,
  pins: EtcdParameters,
  snapshot: SnapshotTaken,
): ReturnType<EtcdRecoveryActivities['copySnapshot']> {
  const { cluster } = access;
  const destination = destinationOf(cluster, pins);
  const present = await onDisk(destination, () =>
    findExistingCopy(destination, cluster.name, pins, snapshot),
  );
  const path = present ?? (await makeCopy(access, destination, pins, snapshot));
  const removed = await onDisk(destination, () => applyRetention(destination, cluster.name, pins.runId));
  const retention =
    removed === 0
      ? ''
      : `; ${removed} older ${removed === 1 ? 'copy was' : 'copies were'} deleted, per the inventory's retention setting`;
  const done =
    present === undefined ? 'the snapshot was copied to' : 'the copy for this run already exists at';
  const sentence = `${done} ${path}, encrypted for ${shownRecipient(pins.recipient)}${retention}`;
  return { changed: present === undefined, sentence, path };
}

function destinationOf(
  { name, snapshots }: ClusterConnection,
  { recipient }: EtcdParameters,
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
  { directory }: SnapshotStorage,
  cluster: string,
  { runId, recipient }: EtcdParameters,
  { sha256 }: SnapshotTaken,
): Promise<string | undefined> {
  const copies = await listCopies(directory, cluster);
  // A run that waited a long time may have taken several snapshots.
  const own = copies.find(
    ({ record }) => record.run === runId && record.recipient === recipient && record.sha256 === sha256,
  );
  if (!own) return undefined;
  const { path, record } = own;
  const actual = await digestOf(path);
  return actual.sha256 === record.fileSha256 && actual.bytes === record.fileBytes ? path : undefined;
}

async function makeCopy(
  access: ClusterAccess,
  destination: SnapshotStorage,
  pins: EtcdParameters,
  snapshot: SnapshotTaken,
): Promise<string> {
  const key = { cluster: access.cluster.name, run: pins.runId, time: new Date().toISOString() };
  const file = await onDisk(destination, () => newCopy(destination.directory, key));
  try {
    const written = await encryptInto(file, access, destination, pins, snapshot);
    const { sha256, bytes, revision } = snapshot;
    const { node } = pins.executor;
    const { recipient } = pins;
    return await onDisk(destination, () =>
      file.finish({ ...key, node, recipient, sha256, bytes, revision, ...written }),
    );
  } catch (error) {
    await file.discard();
    throw error;
  }
}

/** Streams the snapshot from the node through age to the disk. */
async function encryptInto(
  file: CopyFile,
  { transport, signal }: ClusterAccess,
  destination: SnapshotStorage,
  { executor: { node }, runId, recipient }: EtcdParameters,
  { sha256, bytes }: SnapshotTaken,
): Promise<Pick<CopyRecord, 'fileSha256' | 'fileBytes'>> {
  const plain = createHash('sha256');
  let received = 0;
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const encrypter = new Encrypter();
  encrypter.addRecipient(recipient);
  const writer = writable.getWriter();
  const stored = encrypter.encrypt(readable).then((encrypted) => store(encrypted, file, destination));
  // The first side to fail aborts the other, and its error is thrown.
  stored.catch((error: unknown) => void writer.abort(error).catch(() => {}));
  const sending = transport
    .stream({
      node,
      script: 'stream-snapshot.sh',
      runId,
      args: [node, sha256],
      maxBytes: bytes,
      timeoutMs: STREAM_MS,
      signal,
      async body(chunk) {
        plain.update(chunk);
        received += chunk.length;
        await writer.write(chunk);
      },
    })
    .then(() => {
      if (received !== bytes || plain.digest('hex') !== sha256)
        throw failure(
          'SnapshotNotVerified',
          `the file received from ${node} does not match the snapshot that was verified there`,
        );
      return writer.close();
    });
  sending.catch((error: unknown) => void writer.abort(error).catch(() => {}));
  const [, written] = await Promise.all([sending, stored]);
  return written;
}

async function store(
  encrypted: ReadableStream<Uint8Array>,
  file: CopyFile,
  destination: SnapshotStorage,
): Promise<Pick<CopyRecord, 'fileSha256' | 'fileBytes'>> {
  const hash = createHash('sha256');
  let fileBytes = 0;
  for await (const chunk of encrypted) {
    hash.update(chunk);
    fileBytes += chunk.length;
    await onDisk(destination, () => file.write(chunk));
  }
  return { fileSha256: hash.digest('hex'), fileBytes };
}

/** Deletes the cluster's old copies, except those of this run. Returns the number deleted. */
async function applyRetention(
  { directory, keep }: SnapshotStorage,
  cluster: string,
  runId: string,
): Promise<number> {
  const copies = await listCopies(directory, cluster);
  const records = copies.map(({ record }) => record);
  const old = new Set(copiesToRemove(records, keep, new Date().toISOString()));
  const expired = copies.filter(({ record }) => old.has(record) && record.run !== runId);
  for (const copy of expired) await removeCopy(copy);
  return expired.length;
}

async function onDisk<T>({ directory }: SnapshotStorage, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw failure('PreconditionFailed', `cannot write snapshot copies to ${directory}: ${messageOf(error)}`);
  }
}
