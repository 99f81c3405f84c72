import { includesHost } from '../cluster/etcd/addresses.ts';
import type { EtcdHost } from '../cluster/etcd/observation.ts';
import type { Reading } from '../cluster/reading.ts';

/** What is left of etcd, seen on the masters themselves. Times are ISO 8601, ids as in `EtcdMember`. */
export interface Survey {
  cluster: string;
  at: string;
  /** In the inventory's order. */
  masters: { name: string; seen: Reading<Remains> }[];
  /** The API's endpoint has answered a read that needs a quorum. */
  apiReads: boolean;
  /** The newest of `cpr snapshots`. */
  encryptedCopy?: Progress & { path: string };
}

export interface Remains {
  bootedAt: string;
  kubeletRuns: boolean;
  /** /var/lib/etcd should be a disk of its own, and is not mounted. */
  unmounted: boolean;
  /** An etcd listens for its peers. */
  listening: boolean;
  hasApiServer: boolean;
  /** The operator has installed a revision here. */
  installed: boolean;
  /** `held`: in the quarantine of this run. */
  manifest: 'in-place' | 'held' | 'missing';
  /** What this run has done here: `started` etcd, or undone its steps. */
  run: 'open' | 'started' | 'aborted';
  /** The highest revision at which an earlier restore has begun its cluster, or was about to; 0: none. */
  restoredAt: number;
  /** Absent: its member does not run, or was started without a quorum. */
  answer?: { clusterId: string; hasLeader: boolean; revision: number; bytes: number; alarms?: Alarm[] };
  /** Each master's host as the manifest has it, and what its peer port does. */
  peers: { node: string; host: string; port: 'open' | 'refused' | 'silent' }[];
  directories: Directory[];
  snapshots: SnapshotFile[];
  /** The last write that its API server has acknowledged, by its audit log. */
  lastWriteAt?: string;
  /** Only in the look before a plan, like `snapshots` and the fields below. */
  host?: EtcdHost;
  /** An arbiter has an etcd member and no API server. */
  isArbiter?: true;
  stalled?: 'kubelet' | 'runtime';
  /** The kubelet's client certificate is missing or expired. */
  unauthenticated?: true;
  /** Those of its API server, as `provider:name`. */
  encryptionKeys?: string[];
  /** Equal on masters whose static pods have the same images. */
  images?: string;
}

export type Alarm = 'NOSPACE' | 'CORRUPT';

/** What a database brings into a restored cluster. */
export interface Contents {
  alarms?: Alarm[];
  /** The encryption keys that its objects need. Absent: not checked. */
  requiredKeys?: string[];
  /** Compared with the static pods of the master that holds it. Absent: unknown. */
  release?: 'same' | 'other';
}

/** How far some data has come. */
export interface Progress {
  revision: number;
  /** The last heartbeat of a master's kubelet in it. Whatever was acknowledged before is in it, too. */
  until?: string;
}

export interface Directory {
  path: string;
  bytes: number;
  /** Absent, as each of the two: it cannot be read. */
  log?: { clusterId: string; memberId: string; term: number; index: number; commit: number };
  /** etcd 3.5 keeps neither the names of members nor their promotions there, so a learner counts as a voter. */
  database?: Progress & { bytes?: number; members: { id: string; host: string }[]; removed: string[] };
  until?: string;
  contents?: Contents;
}

export interface SnapshotFile extends Progress {
  contents?: Contents;
  path: string;
  bytes: number;
  /** Its last 32 bytes: the SHA-256 of all others, if it is whole. */
  trailer: string;
  /** `unchecked`: too large to be read within a look. */
  whole: 'yes' | 'no' | 'unchecked';
  /** Of the members that it lists. */
  hosts: string[];
}

export const dataDirectory = '/var/lib/etcd/member';

export type Reached = Remains & { name: string };

export function reachedIn({ masters }: Survey): Reached[] {
  return masters.flatMap(({ name, seen }) => (seen.known ? [{ name, ...seen.value }] : []));
}

/** Not one on which the look has begun and failed: that one is on. */
export function silentIn({ masters }: Survey): string[] {
  return masters
    .filter(({ seen }) => !seen.known && seen.cause === 'NodeUnreachable')
    .map(({ name }) => name);
}

/** The master whose member has this host. */
export function masterAt(survey: Survey, host: string): string | undefined {
  return reachedIn(survey)
    .flatMap(({ peers }) => peers)
    .find((peer) => includesHost([peer.host], host))?.node;
}

export function ownDirectory({ directories }: Remains): Directory | undefined {
  return directories.find(({ path }) => path === dataDirectory);
}

/** Of any member or data directory; 0: none can be read. */
export function highestRevision(survey: Survey): number {
  const revisions = reachedIn(survey).flatMap(({ answer, directories }) =>
    directories.map(({ database }) => database?.revision ?? 0).concat(answer?.revision ?? 0),
  );
  return Math.max(0, ...revisions);
}

/** When etcd is last known to have taken a write. */
export function lastWriteIn(survey: Survey): string | undefined {
  return reachedIn(survey)
    .flatMap(({ lastWriteAt, directories, snapshots }) =>
      [...directories, ...snapshots].map(({ until }) => until).concat(lastWriteAt),
    )
    .filter((time) => time !== undefined)
    .toSorted()
    .at(-1);
}
