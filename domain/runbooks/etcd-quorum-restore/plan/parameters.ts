import type { QuarantineParameters } from '../../../cluster/etcd/quarantine.ts';
import { platformOf } from '../../../platform/index.ts';
import type { RestoreMethod } from '../../../run/choices/restore.ts';
import type { Plan, RunParameters } from '../../../run/plan.ts';
import type { Step } from '../../../run/step.ts';
import type { Alarm, Progress } from '../inspection.ts';
import { type JoinParameters, restoreOn } from '../platforms.ts';

export type QuorumPlan = Plan<'EtcdQuorumRestore', QuorumParameters>;

export interface QuorumParameters extends RunParameters, QuarantineParameters, JoinParameters {
  /** The host in each master's member URLs. */
  hosts: Record<string, string>;
  /** The master to query once etcd is serving: the restored one, or one of `asTheyAre`. */
  first: string;
  /** The old members that form a quorum. Empty if `restore` is set. */
  asTheyAre: { node: string; path: string }[];
  restore?: {
    source: Source;
    /** The new cluster's first revision. */
    raisedTo: number;
    /** What could not be compared with the masters. */
    unchecked?: string[];
    /** Other data may be newer than the source, and than `lastSeen`. */
    notCompared?: true;
  };
  /** Masters whose data is quarantined, in this order. */
  fenced: string[];
  /** Unreachable masters. */
  silent: string[];
  /** The unreachable masters that were declared powered off. */
  off: string[];
  /** Masters whose data was declared not reverted. */
  intact: string[];
  /** The highest revision and latest write that any master reports. */
  lastSeen: Progress;
  /** Alarms stored in the data. This field and the next two are absent in plans from a11d06fd. */
  alarms?: Alarm[];
  /** Masters whose kubelet has no valid client certificate. */
  unauthenticated?: string[];
  arbiters?: string[];
}

export interface Source extends Progress {
  way: Exclude<RestoreMethod, 'as-they-are'>;
  node: string;
  path: string;
  /** The cluster ID; for a snapshot, its trailer; for a database, a member that it lists. */
  identity: string;
  /** For a database: the committed log entries that it is known to lack. */
  lostEntries?: number;
}

/** The masters that have a member when the run ends. */
export function membersAtEnd(params: QuorumParameters): string[] {
  return (
    params.restore ? [params.first, ...joining(params)] : params.asTheyAre.map(({ node }) => node)
  ).toSorted();
}

export function withoutMember(params: QuorumParameters): string[] {
  return Object.keys(params.hosts).filter((node) => !membersAtEnd(params).includes(node));
}

export function masterCount({ hosts }: QuorumParameters): number {
  return Object.keys(hosts).length;
}

/** The API servers that must restart, because their cache was filled from different data. */
export function restartedApiServers(params: QuorumParameters): string[] {
  const { restore, first, empty = [] } = params;
  return restore && platformOf(params).members.apiServerUsesLocalMember
    ? [first]
    : membersAtEnd(params).filter((node) => empty.includes(node));
}

/** Masters that are added during the run. */
export function joining(params: QuorumParameters): string[] {
  const { restore, fenced, first } = params;
  return restore ? fenced.filter((node) => node !== first && !joiningLater(params).includes(node)) : [];
}

/** The masters that OldMemberGuard adds after the run. */
export function joiningLater(params: QuorumParameters): string[] {
  const { restore, silent, first, unauthenticated = [] } = params;
  const unreported = restoreOn(params)
    .cannotJoin(unauthenticated)
    .filter((node) => node !== first);
  return restore ? [...silent, ...unreported] : [];
}

/** A restore disarms alarms. Members started with their existing data keep them and reject writes. */
export function remainingAlarms({ restore, alarms = [] }: QuorumParameters): Alarm[] {
  return restore ? [] : alarms;
}

/** Whether no other known fault keeps the operators from settling. */
export function endsHealthy(params: QuorumParameters): boolean {
  return (
    [...withoutMember(params), ...remainingAlarms(params), ...(params.unauthenticated ?? [])].length === 0
  );
}

export function peerUrlOf({ hosts, peerUrls }: QuorumParameters, node: string): string {
  return peerUrls?.[node] ?? `https://${hosts[node]}:2380`;
}

export function guardWorkflowId(cluster: string, runId: string): string {
  return `guard/${cluster}/${runId}`;
}

/** Tells OldMemberGuard the name of a master that MasterReplacement has removed. */
export const masterReplacedSignalName = 'masterReplaced';

export interface QuorumActivityInput {
  cluster: string;
  pins: QuorumParameters;
}

export type QuorumStepId =
  | 'prepare'
  | 'note-loss'
  | 'fence'
  | 'guard'
  | 'restore'
  | 'start-members'
  | 'api'
  | 'join'
  | 'add-members'
  | 'verify-serving'
  | 'verify'
  | 'verify-platform';

export type QuorumStep = Step<QuorumActivityInput, QuorumStepId>;
