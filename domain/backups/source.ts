import type { EtcdMember, MemberStatus } from '../cluster/etcd/observation.ts';
import type { Reading } from '../cluster/reading.ts';
import { sizeOf } from '../text.ts';

/** A master whose member has served a request that needs quorum. */
export interface Candidate {
  clusterId: string;
  memberId: string;
  status: MemberStatus;
  members: EtcdMember[];
  /** The disk space that a backup can use without causing disk pressure. */
  spareBytes: number;
  /** False on an arbiter, which lacks the other static pods. */
  hasApiServer: boolean;
}

export interface BackupSource extends Candidate {
  node: string;
  /** Another healthy member to compare with, so that the restore test also detects a source that has diverged. */
  witness?: { node: string; clientUrl: string };
}

/** A snapshot is as large as the database. The margin allows for the database growing in the meantime. */
export function spaceForCopy(databaseBytes: number): number {
  return Math.ceil(databaseBytes * 1.1) + 64 * 1024 ** 2;
}

/**
 * Returns the masters that can provide a backup, best first. Followers come first, because disk latency on the leader
 * delays every write. Ties are sorted by free space. `unfit` gives a reason for each of the other masters.
 * `isPermanent` is set if every master failed in a way that a retry cannot fix.
 */
export function chooseSources(masters: { node: string; seen: Reading<Candidate> }[]): {
  sources: BackupSource[];
  unfit: string[];
  isPermanent?: true;
} {
  const responding = masters.flatMap(({ node, seen }) => (seen.known ? [{ ...seen.value, node }] : []));
  // etcd does not know which member is the corrupt one.
  if (responding.some(({ status }) => status.errors.some((error) => error.includes('CORRUPT'))))
    return { sources: [], unfit: ['etcd has the CORRUPT alarm'] };
  const voters = responding
    .filter(({ status }) => !status.learner)
    .toSorted((a, b) => Number(isLeader(a)) - Number(isLeader(b)) || b.spareBytes - a.spareBytes);
  return {
    ...(masters.every(({ seen }) => isRefusal(seen)) && { isPermanent: true }),
    sources: voters.filter((one) => !faultOf(one)).map((one) => withWitness(one, voters)),
    unfit: masters.flatMap(({ node, seen }) => {
      const fault = seen.known ? faultOf(seen.value) : seen.why;
      if (fault === undefined) return [];
      // Errors from a script already name their node.
      return [!seen.known && fault.startsWith(node) ? fault : `${node}: ${fault}`];
    }),
  };
}

function isRefusal(seen: Reading<Candidate>): boolean {
  return (
    !seen.known && ['PreconditionFailed', 'WrongPlatform', 'NodeScriptFailed'].includes(seen.cause ?? '')
  );
}

function isLeader({ memberId, status }: Candidate): boolean {
  return status.leader === memberId;
}

function faultOf({ status, spareBytes, hasApiServer }: Candidate): string | undefined {
  if (status.learner) return 'its member is a learner';
  if (!hasApiServer) return 'it has no API server';
  const needed = spaceForCopy(status.dbSizeBytes);
  return spareBytes < needed
    ? `a snapshot needs ${sizeOf(needed)} of disk space, and ${sizeOf(spareBytes)} can be spared`
    : undefined;
}

function withWitness(source: BackupSource, voters: BackupSource[]): BackupSource {
  for (const { node, memberId } of voters) {
    const [clientUrl] = source.members.find(({ id }) => id === memberId)?.clientUrls ?? [];
    if (memberId !== source.memberId && clientUrl) return { ...source, witness: { node, clientUrl } };
  }
  return source;
}
