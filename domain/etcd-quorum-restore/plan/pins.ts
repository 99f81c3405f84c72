import type { QuarantinePins } from '../../cluster/etcd/quarantine.ts';
import type { Plan, RunPins } from '../../run/plan.ts';
import type { Way } from '../choices.ts';
import type { Alarm, Progress } from '../survey.ts';

export type QuorumPlan = Plan<'EtcdQuorumRestore', QuorumPins>;

export interface QuorumPins extends RunPins, QuarantinePins {
  /** The host in the URLs of each master's member. */
  hosts: Record<string, string>;
  /** The master whose member is asked once etcd serves: the one that is restored, or one of `asTheyAre`. */
  first: string;
  /** The old members that are a quorum. Empty: there is a `restore`. */
  asTheyAre: { node: string; path: string }[];
  /** `raisedTo`: the revision at which the new cluster begins. `unchecked`: what could not be compared with the masters. */
  restore?: { source: Source; raisedTo: number; unchecked?: string[] };
  /** Whose data goes into quarantine, in this order. */
  fenced: string[];
  silent: string[];
  /** Of the silent ones, those that people say are off. */
  off: string[];
  /** Whose data people say was not set back. */
  intact: string[];
  /** The highest revision and the last write of which any master tells. */
  lastSeen: Progress;
  /** Those stored in the data. This field and the next two are absent in plans of a11d06fd. */
  alarms?: Alarm[];
  /** Masters whose kubelet has no valid client certificate. */
  unauthenticated?: string[];
  arbiters?: string[];
}

export interface Source extends Progress {
  way: Exclude<Way, 'as-they-are'>;
  node: string;
  path: string;
  /** The id of its cluster; of a snapshot, its trailer; of a database, a member that it lists. */
  identity: string;
}

/** The masters that have a member when the run ends. */
export function membersAtEnd(pins: QuorumPins): string[] {
  return (pins.restore ? [pins.first, ...joining(pins)] : pins.asTheyAre.map(({ node }) => node)).toSorted();
}

export function withoutMember(pins: QuorumPins): string[] {
  return Object.keys(pins.hosts).filter((node) => !membersAtEnd(pins).includes(node));
}

/** Those that the operator adds during the run. */
export function joining(pins: QuorumPins): string[] {
  const { restore, fenced, first } = pins;
  return restore ? fenced.filter((node) => node !== first && !joiningLater(pins).includes(node)) : [];
}

/** Left to OldMemberGuard. The operator adds no member while that master's kubelet cannot report its pod. */
export function joiningLater({ restore, silent, first, unauthenticated = [] }: QuorumPins): string[] {
  return restore ? [...silent, ...unauthenticated.filter((node) => node !== first)] : [];
}

/** A restore disarms alarms. Members that are started as they are keep them, and refuse writes. */
export function remainingAlarms({ restore, alarms = [] }: QuorumPins): Alarm[] {
  return restore ? [] : alarms;
}

/** Whether no other known fault keeps the operators from settling. */
export function endsHealthy(pins: QuorumPins): boolean {
  return [...withoutMember(pins), ...remainingAlarms(pins), ...(pins.unauthenticated ?? [])].length === 0;
}

export function peerUrlOf({ hosts }: QuorumPins, node: string): string {
  return `https://${hosts[node]}:2380`;
}

export function guardWorkflowId(cluster: string, runId: string): string {
  return `guard/${cluster}/${runId}`;
}
