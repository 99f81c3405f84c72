import type { Assessment } from '../cluster/etcd/assessment/assess.ts';
import type { EtcdMaster, MemberView } from '../cluster/etcd/observation.ts';
import type { Classification } from '../cluster/kubelet/classification/classes.ts';
import type { Leftovers } from '../cluster/kubelet/leftovers.ts';
import type { MasterObservation, Observation } from '../cluster/observation.ts';
import { type Evidence, type Reading, valueOf } from '../cluster/reading.ts';

/** One finding of the diagnosis. Its name is the key under which it is listed; docs/findings.md has a section for it. */
export interface Entry {
  /**
   * What is wrong, in a few words; NODE stands for the node's name. If there are two, the second is for a finding that is not
   * critical: not certain, or not an outage yet.
   */
  headline: string | readonly [critical: string, otherwise: string];
  /**
   * Findings that may have caused it, on the same node or in the whole cluster. If one of them is found too, this one is told as what
   * follows from it: see `causes.ts`. No finding may be its own cause in the end.
   */
  causedBy?: readonly string[];
  /** Each place where it is found; empty: nowhere. */
  find: (looks: Looks) => Found[];
}

export interface Found {
  severity: 'critical' | 'warning' | 'info';
  /** The node it concerns, or undefined for the whole cluster. */
  node?: string;
  /** Instead of the entry's headline, where that could not name what it is about. */
  headline?: string;
  /** One sentence, with the cause if it is known; without its full stop. */
  sentence: string;
  evidence: Evidence[];
  /** What else it might have been, and what excludes it. */
  ruledOut?: string[];
  /** What follows from it elsewhere, in a few words each. The evidence has the details. */
  consequences?: string[];
  /** What people would suspect next, but works. */
  working?: string[];
  /**
   * The runbook that mends it, and the node for it, or else the cluster. Absent: the finding's section in the docs says what to
   * do.
   */
  remedy?: { runbook: string; target: string };
  /** No other runbook can work until this is repaired. */
  repairFirst?: true;
}

/** All that was seen, each part classified once. */
export interface Looks {
  observation: Observation;
  /** In the inventory's order. */
  masters: MasterLook[];
  /** The members of etcd, by the newest look at each, in the inventory's order. */
  members: MemberLook[];
  /** The second look, at the members of etcd and their operator. Undefined: there was none, or the operator could not be read. */
  etcd: Assessment | undefined;
  open: Reading<OpenWork>;
}

export interface MasterLook {
  master: MasterObservation;
  kubelet: Classification;
  /** Undefined: nobody could look at the node. */
  left: Leftovers | undefined;
}

export interface MemberLook {
  name: string;
  /** Its health check, asked on its node. */
  health: MasterObservation['etcd'];
  /** What it answers itself; absent: nobody has asked it. */
  view?: MemberView;
  /** Its files and its log; absent: there was no second look. */
  host?: EtcdMaster['host'];
}

/** What is open in Temporal now. */
export interface OpenWork {
  /** Ids, on the nodes, of the recoveries that are open. */
  runs: string[];
  /** The watchdog of the cluster's lease is open. */
  leaseWatched: boolean;
}

/** Looks for it on one master after another. */
export function onEachMaster(
  find: (look: MasterLook, looks: Looks) => Found | undefined,
): (looks: Looks) => Found[] {
  return (looks) =>
    looks.masters.flatMap((look) => {
      const found = find(look, looks);
      return found ? [{ node: look.master.name, ...found }] : [];
    });
}

/** Its kubelet has asked for a certificate, and lacks nothing but an answer. */
export function waitsForApproval({ kubelet }: MasterLook): boolean {
  return kubelet.standing === 'lost' && kubelet.class === 'C1';
}

/** An update, or the installation. */
export function isUpdating({ observation }: Looks): boolean {
  const version = existing(observation.platform.version);
  return version !== undefined && (version.progressing || version.state === 'Partial');
}

/** As long as the platform's own updater waits for an operator before it complains. */
export const updaterWaitsMinutes = 40;

/** Of what may only be starting: it is no outage yet, and an update restarts everything once. */
export function severityOfStart(looks: Looks): Found['severity'] {
  return isUpdating(looks) ? 'info' : 'warning';
}

/** `none`: this cluster has no such objects. */
export function existing<T>(reading: Reading<T | 'none'> | undefined): T | undefined {
  const value = reading && valueOf(reading);
  return value === 'none' ? undefined : value;
}

export function isYoung(since: string | undefined, at: string, minutes: number): boolean {
  return Date.parse(at) - Date.parse(since ?? '') < minutes * 60_000;
}
