import type { Plan, RunPins } from '../../run/plan.ts';
import type { Way } from '../choices.ts';
import type { Progress } from '../survey.ts';

export type QuorumPlan = Plan<'EtcdQuorumRestore', QuorumPins>;

export interface QuorumPins extends RunPins {
  /** The host in the URLs of each master's member. */
  hosts: Record<string, string>;
  /** The master whose member is asked once etcd serves: the one that is restored, or one of `asTheyAre`. */
  first: string;
  /** The old members that are a quorum. Empty: there is a `restore`. */
  asTheyAre: { node: string; path: string }[];
  /** `raisedTo`: the revision at which the new cluster begins. */
  restore?: { source: Source; raisedTo: number };
  /** Whose data goes into quarantine, in this order. */
  fenced: string[];
  silent: string[];
  /** Of the silent ones, those that people say are off. */
  off: string[];
  /** Whose data people say was not set back. */
  intact: string[];
  /** The highest revision and the last write of which any master tells. */
  lastSeen: Progress;
}

export interface Source extends Progress {
  way: Exclude<Way, 'as-they-are'>;
  node: string;
  path: string;
  /** The id of its cluster; of a snapshot, its trailer. */
  identity: string;
}

/** The masters that have a member when the run ends. */
export function membersAtEnd({ restore, fenced, asTheyAre }: QuorumPins): string[] {
  return (restore ? fenced : asTheyAre.map(({ node }) => node)).toSorted();
}

export function withoutMember(pins: QuorumPins): string[] {
  return Object.keys(pins.hosts).filter((node) => !membersAtEnd(pins).includes(node));
}

/** Those that the operator adds during the run. */
export function joining({ restore, fenced, first }: QuorumPins): string[] {
  return restore ? fenced.filter((node) => node !== first) : [];
}

export function peerUrlOf({ hosts }: QuorumPins, node: string): string {
  return `https://${hosts[node]}:2380`;
}

export function guardWorkflowId(cluster: string, runId: string): string {
  return `guard/${cluster}/${runId}`;
}
