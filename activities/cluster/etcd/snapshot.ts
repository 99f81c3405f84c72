import { decimalId } from '../../../domain/cluster/etcd/member-id.ts';
import type { ActivityResult } from '../../../domain/run/activities.ts';
import type { SnapshotTaken } from '../../../domain/run/etcd/parameters.ts';
import { snapshotFault } from '../../../domain/run/etcd/snapshot-fault.ts';
import type { EtcdParameters } from '../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { failure } from '../../common/failure.ts';
import { reportWaiting } from '../../common/heartbeat.ts';
import { highestRevision, readAllMembers } from './observe/read-members.ts';
import { type NodeAccess, runScript } from './run-script.ts';

/** Enough for 8 GB, etcd's recommended maximum, on a slow disk. */
const SNAPSHOT_MS = 900_000;

/** `survivors`: the members whose revision the snapshot must have reached. */
interface SnapshotParameters extends Pick<EtcdParameters, 'clusterId' | 'runId'> {
  executor: { node: string; memberId: string };
  survivors: { node: string }[];
}

/**
 * Takes a snapshot through the executor's approved member, and verifies it on that master before giving it its final
 * name. Throws `SnapshotNotVerified` if it is invalid.
 */
export async function takeSnapshot(
  access: NodeAccess,
  params: SnapshotParameters,
): Promise<ActivityResult & SnapshotTaken> {
  const { executor, clusterId, runId } = params;
  const { node } = executor;
  const before = highestRevision(await readAllMembers(access, params, ['revision']));
  const args = [decimalId(clusterId), decimalId(executor.memberId), before];
  reportWaiting([`for ${node} to save and verify the snapshot`]);
  const values = await runScript(access, node, ['snapshot-etcd.sh', ...args], SNAPSHOT_MS, runId);
  const { path = '', sha256 = '' } = values;
  const bytes = numberOf(values['bytes']);
  const revision = numberOf(values['revision']);
  const facts = {
    sizeBytes: bytes,
    sha256,
    trailerMatches: values['trailer'] === 'yes',
    pagesIntact: values['pages'] === 'yes',
    revision,
    totalKeys: numberOf(values['keys']),
  };
  // `floor` is the cluster's revision at the start of the attempt that took the snapshot.
  const fault = snapshotFault(facts, numberOf(values['floor']));
  if (fault !== undefined || values['placed'] !== 'yes') {
    const because = [fault ?? 'the script did not move it to its final path', values['pagesError']]
      .filter(Boolean)
      .join(': ');
    throw failure('SnapshotNotVerified', `snapshot verification failed on ${node}: ${because}`);
  }
  const changed = values['changed'] === 'yes';
  const subject = changed ? 'a verified snapshot' : "this run's verified snapshot";
  const sentence = `${subject} at revision ${revision} is in ${path} on ${node} (${bytes} bytes, SHA-256 ${sha256})`;
  return { changed, sentence, path, sha256, bytes, revision };
}

/** NaN for an invalid number, so that every comparison with it fails. */
function numberOf(written: string | undefined): number {
  return written !== undefined && /^\d{1,16}$/.test(written) ? Number(written) : Number.NaN;
}
