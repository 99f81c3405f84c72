import { includesHost } from '../../cluster/etcd/addresses.ts';
import { defaultDataDirectory } from '../../cluster/etcd/names.ts';
import type { EtcdHost } from '../../cluster/etcd/observation.ts';
import { type Reading, unknown } from '../../cluster/reading.ts';
import type { OnPlatform } from '../../platform/platform.ts';

/** The state of etcd, read directly on the masters. Times are ISO 8601; IDs are as in `EtcdMember`. */
export interface Inspection extends OnPlatform {
  cluster: string;
  at: string;
  /** In inventory order. */
  masters: { name: string; seen: Reading<EtcdNodeState> }[];
  /** The API endpoint served a read that requires quorum, and not from an empty cluster. */
  apiReads: boolean;
  /** The newest copy listed by `cpr snapshots`. */
  encryptedCopy?: Progress & { path: string };
  /** Why the newest copy is unknown. */
  backupsUnreadable?: string;
}

export interface EtcdNodeState {
  bootedAt: string;
  kubeletRuns: boolean;
  /** Absent for /var/lib/etcd/member. */
  memberDirectory?: string;
  /** The data directory should be a separate disk but is not mounted. */
  unmounted: boolean;
  /** etcd is listening on its peer port. */
  listening: boolean;
  hasApiServer: boolean;
  /** The operator has installed a revision here or, without an operator, a manifest is known. */
  installed: boolean;
  /** `held`: in this run's quarantine directory. */
  manifest: 'in-place' | 'held' | 'missing';
  /** What this run has done on the master: `started` etcd, or `aborted` and rolled back. */
  run: 'open' | 'started' | 'aborted';
  /** The highest revision at which an earlier restore started its cluster, or was about to; 0 if none. */
  restoredAt: number;
  /** The member lost its data and now leads an empty cluster of its own, which is no evidence of quorum. */
  leadsEmptyCluster?: true;
  /** Absent if the member is not running, was started without quorum, or leads an empty cluster. */
  answer?: { clusterId: string; hasLeader: boolean; revision: number; bytes: number; alarms?: Alarm[] };
  /** Each master's host according to the manifest, and the state of its peer port. */
  peers: (Peer & { node: string })[];
  /** Members that this master knows of, and that are on none of the inventory's masters. */
  otherPeers?: Peer[];
  /** From the manifest, where that does not list every master. */
  peerUrl?: string;
  /** The manifest has `--force-new-cluster`. */
  forcesNewCluster?: true;
  /** Why the member could not be queried. If this is set, the member may have a leader. */
  probeError?: string;
  directories: Directory[];
  snapshots: SnapshotFile[];
  /** The last write that this master's API server acknowledged, according to its audit log. */
  lastWriteAt?: string;
  /** Read only for planning, like `snapshots` and the fields below. */
  host?: EtcdHost;
  /** An arbiter has an etcd member and no API server. */
  isArbiter?: true;
  stalled?: 'kubelet' | 'runtime';
  /** The kubelet's client certificate is missing or expired. */
  unauthenticated?: true;
  /** The API server's keys, as `provider:name`. */
  encryptionKeys?: string[];
  /** Equal on masters whose static pods have the same images. */
  images?: string;
}

export interface Peer {
  host: string;
  port: 'open' | 'refused' | 'silent';
}

export type Alarm = 'NOSPACE' | 'CORRUPT';

/** Properties of a database that affect the restored cluster. */
export interface Contents {
  alarms?: Alarm[];
  /** The encryption keys that its objects need; absent if not checked. */
  requiredKeys?: string[];
  /** Compared with the static pods on the master that has the database; absent if unknown. */
  release?: 'same' | 'other';
}

/** How recent a set of data is. */
export interface Progress {
  revision: number;
  /** The last master kubelet heartbeat in the data. Every write acknowledged before then is included. */
  until?: string | undefined;
}

export interface Directory {
  path: string;
  bytes: number;
  /** The data of an empty cluster, which is never a source. It has no `log` or `database`. */
  empty?: true;
  /** `log` and `database` are each absent if unreadable. */
  log?: { clusterId: string; memberId: string; term: number; index: number; commit: number };
  database?: Database;
  until?: string;
  contents?: Contents;
  /** The etcd minor version that wrote the files, if cpr is not tested with it. */
  untestedVersion?: string;
  /** A file was not understood or could not be read, which is no evidence of damage. `clusterId`: empty if unknown. */
  unknownFormat?: { clusterId: string };
}

export interface Database extends Progress {
  bytes?: number;
  /** etcd 3.5 stores neither member names nor promotions here, so a learner counts as a voter. */
  members: { id: string; host: string }[];
  removed: string[];
  /** The index of the last log entry that it contains. */
  applied?: number;
  /** Older than the directory's Raft snapshot, as after a power loss. etcd does not start on it, even if it is intact. */
  stale?: true;
}

export interface SnapshotFile extends Progress {
  contents?: Contents;
  /** Taken from an empty cluster. */
  empty?: true;
  path: string;
  bytes: number;
  /** The last 32 bytes: in an intact file, the SHA-256 of the rest. */
  trailer: string;
  /** `unchecked`: too large to read during an inspection. */
  whole: 'yes' | 'no' | 'unchecked';
  /** The hosts of the members that the snapshot lists. */
  hosts: string[];
}

/** The directory from which this master's member starts. */
export function ownPath({ memberDirectory }: EtcdNodeState): string {
  return memberDirectory ?? `${defaultDataDirectory}/member`;
}

export type ReachableMaster = EtcdNodeState & { name: string };

export function reachedIn({ masters }: Inspection): ReachableMaster[] {
  return masters.flatMap(({ name, seen }) => (seen.known ? [{ name, ...seen.value }] : []));
}

/** The names of the reachable masters that match. */
export function mastersWhere(
  inspection: Inspection,
  matches: (master: ReachableMaster) => unknown,
): string[] {
  return reachedIn(inspection)
    .filter(matches)
    .map(({ name }) => name);
}

/** Excludes masters where the inspection started and then failed, because those are powered on. */
export function unreachableMasters({ masters }: Inspection): string[] {
  return masters
    .filter(({ seen }) => !seen.known && seen.cause === 'NodeUnreachable')
    .map(({ name }) => name);
}

/** The master whose member has this host. */
export function masterAt(inspection: Inspection, host: string): string | undefined {
  return reachedIn(inspection)
    .flatMap(({ peers }) => peers)
    .find((peer) => includesHost([peer.host], host))?.node;
}

export function ownDirectory(master: EtcdNodeState): Directory | undefined {
  return master.directories.find(({ path }) => path === ownPath(master));
}

/** Across all members and data directories; 0 if none is readable. */
export function highestRevision(inspection: Inspection): number {
  const revisions = reachedIn(inspection).flatMap(({ answer, directories }) =>
    directories.map(({ database }) => database?.revision ?? 0).concat(answer?.revision ?? 0),
  );
  return Math.max(0, ...revisions);
}

/** The time of the last known write to etcd. */
export function lastWriteIn(inspection: Inspection): string | undefined {
  return reachedIn(inspection)
    .flatMap(({ lastWriteAt, directories, snapshots }) =>
      [...directories, ...snapshots].map(({ until }) => until).concat(lastWriteAt),
    )
    .filter((time) => time !== undefined)
    .toSorted()
    .at(-1);
}

/**
 * An API server that outlives its member's data still knows cpr's roles, and serves reads from the empty cluster. Those
 * are no evidence of quorum, provided that every other master was checked directly.
 */
export function mayReadEmptyCluster(masters: Inspection['masters']): boolean {
  const states = masters.flatMap(({ seen }) => (seen.known ? [seen.value] : []));
  return states.length === masters.length && states.some(({ leadsEmptyCluster }) => leadsEmptyCluster);
}

/**
 * A blank machine has nothing to fence, and only MasterReplacement can join it. The machine that it replaced may still
 * exist, so it counts as unreachable.
 */
export function withoutBlankMasters(masters: Inspection['masters']): Inspection['masters'] {
  if (!masters.some(({ seen }) => seen.known && !isBlank(seen.value))) return masters;
  return masters.map(({ name, seen }) => ({
    name,
    seen:
      seen.known && isBlank(seen.value)
        ? unknown('it was reset or reinstalled', seen.source, 'NodeUnreachable', { reason: 'MachineBlank' })
        : seen,
  }));
}

function isBlank({
  installed,
  hasApiServer,
  listening,
  unmounted,
  directories,
  snapshots,
}: EtcdNodeState): boolean {
  return (
    !installed && !hasApiServer && !listening && !unmounted && directories.length + snapshots.length === 0
  );
}
