import { createHash } from 'node:crypto';
import { Encrypter } from 'age-encryption';
import type { EtcdActs, SnapshotTaken } from '../../../domain/etcd-recovery/acts.ts';
import type { EtcdPins } from '../../../domain/etcd-recovery/plan/pins.ts';
import {
  copiesToRemove,
  type CopyRecord,
  shownRecipient,
} from '../../../domain/etcd-recovery/snapshots/copies.ts';
import type { Reach } from '../../connections/api/cluster-api.ts';
import type { ClusterConnection, SnapshotPlace } from '../../connections/cluster.ts';
import { type CopyFile, digestOf, listCopies, newCopy, removeCopy } from '../../connections/copy-store.ts';
import { failure, messageOf } from '../../failure.ts';

/** Enough for 8 GB over a slow link. A stalled connection times out much earlier. */
const STREAM_MS = 7_200_000;

/**
 * Copies the verified snapshot from the executor to this host. It is encrypted as it streams, so it never reaches this
 * host's disk in plaintext.
 */
export async function copySnapshot(
  reach: Reach,
  pins: EtcdPins,
  snapshot: SnapshotTaken,
): ReturnType<EtcdActs['copySnapshot']> {
  const { cluster } = reach;
  const place = placeOf(cluster, pins);
  const present = await onDisk(place, () => presentCopy(place, cluster.name, pins, snapshot));
  const path = present ?? (await makeCopy(reach, place, pins, snapshot));
  const removed = await onDisk(place, () => applyRetention(place, cluster.name, pins.runId));
  const retention =
    removed === 0
      ? ''
      : `; ${removed} older ${removed === 1 ? 'copy was' : 'copies were'} deleted, per the inventory's retention setting`;
  const done =
    present === undefined ? 'the snapshot was copied to' : 'the copy for this run already exists at';
  const sentence = `${done} ${path}, encrypted for ${shownRecipient(pins.recipient)}${retention}`;
  return { changed: present === undefined, sentence, path };
}

function placeOf({ name, snapshots }: ClusterConnection, { recipient }: EtcdPins): SnapshotPlace {
  if (!snapshots)
    throw failure('PreconditionFailed', `this worker's inventory has no \`snapshots\` for ${name}`);
  if (snapshots.recipient !== recipient)
    throw failure(
      'PreconditionFailed',
      `this worker's inventory has a snapshot encryption key that differs from the approved key`,
    );
  return snapshots;
}

async function presentCopy(
  { directory }: SnapshotPlace,
  cluster: string,
  { runId, recipient }: EtcdPins,
  { sha256 }: SnapshotTaken,
): Promise<string | undefined> {
  const copies = await listCopies(directory, cluster);
  // A run that waited a long time may have taken several snapshots.
  const own = copies.find(
    ({ record }) => record.run === runId && record.recipient === recipient && record.sha256 === sha256,
  );
  if (!own) return undefined;
  const { path, record } = own;
  const is = await digestOf(path);
  return is.sha256 === record.fileSha256 && is.bytes === record.fileBytes ? path : undefined;
}

async function makeCopy(
  reach: Reach,
  place: SnapshotPlace,
  pins: EtcdPins,
  snapshot: SnapshotTaken,
): Promise<string> {
  const key = { cluster: reach.cluster.name, run: pins.runId, time: new Date().toISOString() };
  const file = await onDisk(place, () => newCopy(place.directory, key));
  try {
    const written = await encryptInto(file, reach, place, pins, snapshot);
    const { sha256, bytes, revision } = snapshot;
    const { node } = pins.executor;
    const { recipient } = pins;
    return await onDisk(place, () =>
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
  { lane, signal }: Reach,
  place: SnapshotPlace,
  { executor: { node }, runId, recipient }: EtcdPins,
  { sha256, bytes }: SnapshotTaken,
): Promise<Pick<CopyRecord, 'fileSha256' | 'fileBytes'>> {
  const plain = createHash('sha256');
  let received = 0;
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const encrypter = new Encrypter();
  encrypter.addRecipient(recipient);
  const writer = writable.getWriter();
  const stored = encrypter.encrypt(readable).then((encrypted) => store(encrypted, file, place));
  // The first side to fail aborts the other, and its error is thrown.
  stored.catch((error: unknown) => void writer.abort(error).catch(() => {}));
  const sending = lane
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
  place: SnapshotPlace,
): Promise<Pick<CopyRecord, 'fileSha256' | 'fileBytes'>> {
  const hash = createHash('sha256');
  let fileBytes = 0;
  for await (const chunk of encrypted) {
    hash.update(chunk);
    fileBytes += chunk.length;
    await onDisk(place, () => file.write(chunk));
  }
  return { fileSha256: hash.digest('hex'), fileBytes };
}

/** Deletes the cluster's old copies, except those of this run. Returns the number deleted. */
async function applyRetention(
  { directory, keep }: SnapshotPlace,
  cluster: string,
  runId: string,
): Promise<number> {
  const copies = await listCopies(directory, cluster);
  const records = copies.map(({ record }) => record);
  const old = new Set(copiesToRemove(records, keep, new Date().toISOString()));
  const going = copies.filter(({ record }) => old.has(record) && record.run !== runId);
  for (const copy of going) await removeCopy(copy);
  return going.length;
}

async function onDisk<T>(
  { directory }: Pick<SnapshotPlace, 'directory'>,
  work: () => Promise<T>,
): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw failure('PreconditionFailed', `cannot write snapshot copies to ${directory}: ${messageOf(error)}`);
  }
}
