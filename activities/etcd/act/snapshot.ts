import { decimalId } from '../../../domain/cluster/etcd/member-id.ts';
import type { EtcdActs } from '../../../domain/etcd-recovery/acts.ts';
import type { EtcdPins } from '../../../domain/etcd-recovery/plan/pins.ts';
import { snapshotFault } from '../../../domain/etcd-recovery/snapshots/snapshot-fault.ts';
import type { NodeLane } from '../../connections/node/lane.ts';
import { failure } from '../../failure.ts';
import { reportWaiting } from '../../heartbeat.ts';
import { highestRevision, readAllMembers } from '../observe/read-members.ts';

/** Enough for 8 GB, etcd's recommended maximum, on a slow disk. */
const SNAPSHOT_MS = 900_000;

/** `survivors`: the members whose revision the snapshot must have reached. */
export type SnapshotPins = Pick<EtcdPins, 'clusterId' | 'runId'> & {
  executor: Pick<EtcdPins['executor'], 'node' | 'memberId'>;
  survivors: Pick<EtcdPins['executor'], 'node'>[];
};

/**
 * Takes a snapshot through the executor's approved member, and verifies it on that master before giving it its final
 * name. Throws `SnapshotNotVerified` if it is invalid.
 */
export async function takeSnapshot(
  lane: NodeLane,
  pins: SnapshotPins,
  signal: AbortSignal,
): ReturnType<EtcdActs['takeSnapshot']> {
  const { executor, clusterId, runId } = pins;
  const { node } = executor;
  const before = highestRevision(await readAllMembers(lane, pins, signal, ['revision']));
  const args = [node, decimalId(clusterId), decimalId(executor.memberId), String(before)];
  const script = 'snapshot-etcd.sh';
  reportWaiting([`${node} is saving and verifying the snapshot`]);
  const said = await lane.run({ node, script, runId, args, timeoutMs: SNAPSHOT_MS, signal });
  const { path = '', sha256 = '' } = said;
  const bytes = numberOf(said['bytes']);
  const revision = numberOf(said['revision']);
  const facts = {
    sizeBytes: bytes,
    sha256,
    trailerMatches: said['trailer'] === 'yes',
    pagesIntact: said['pages'] === 'yes',
    revision,
    totalKeys: numberOf(said['keys']),
  };
  // `floor` is the cluster's revision at the start of the attempt that took the snapshot.
  const fault = snapshotFault(facts, numberOf(said['floor']));
  if (fault !== undefined || said['placed'] !== 'yes') {
    const because = [fault ?? 'the script did not move it to its final path', said['pagesError']]
      .filter(Boolean)
      .join(': ');
    throw failure('SnapshotNotVerified', `snapshot verification failed on ${node}: ${because}`);
  }
  const changed = said['changed'] === 'yes';
  const sentence = `${changed ? 'a verified snapshot' : "this run's verified snapshot"} at revision ${revision} is in ${path} on ${node} (${bytes} bytes, SHA-256 ${sha256})`;
  return { changed, sentence, path, sha256, bytes, revision };
}

/** NaN for an invalid number, so that every comparison with it fails. */
function numberOf(written: string | undefined): number {
  return written !== undefined && /^\d{1,16}$/.test(written) ? Number(written) : Number.NaN;
}
