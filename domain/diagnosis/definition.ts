import type { Assessment } from '../cluster/etcd/assessment/assess.ts';
import type { EtcdMaster, MemberView } from '../cluster/etcd/observation.ts';
import type { Misconfiguration } from '../cluster/host/configuration.ts';
import type { Blame } from '../cluster/host/differences.ts';
import type { Program } from '../cluster/host/programs.ts';
import type { Classification } from '../cluster/kubelet/classification/classes.ts';
import type { Leftovers } from '../cluster/kubelet/leftovers.ts';
import type { MasterObservation, Observation } from '../cluster/observation.ts';
import { type Evidence, existing, type Reading } from '../cluster/reading.ts';
import type { RunbookName } from '../run/plan.ts';
import type { Part } from './causes/parts.ts';

/** Defines one finding. Its key is the finding's name, and docs/findings.md has a section for it. */
export interface FindingDefinition {
  /**
   * A short description; NODE is replaced with the node name. In a pair, the second headline is for non-critical
   * findings: unconfirmed, or not yet an outage.
   */
  headline: string | readonly [critical: string, otherwise: string];
  /** The part that does not work while this finding is present. The finding then explains what needs that part. */
  breaks?: Part;
  /** The finding is reported as the effect of any finding that breaks this part, or something that the part needs. */
  symptomOf?: Part;
  /**
   * The finding is the cause of every finding on its node that can have a cause. A cluster-wide finding is the cause of
   * those on every node.
   */
  explainsAll?: true;
  /** The program that fails on the finding's node. Supplies the defaults for `errors` and `commands`. */
  program?: Program;
  /** The default for `commands`. */
  commands?: string[];
  /** Returns the only occurrence, all occurrences, or undefined if there is none. */
  find: (context: DiagnosisContext) => Occurrence | Occurrence[] | undefined;
}

export interface Occurrence {
  severity: 'critical' | 'warning' | 'info';
  /** The affected node, or undefined for the whole cluster. */
  node?: string;
  /** Overrides the definition's headline with a more specific one. */
  headline?: string;
  /** One sentence without a final period. Includes the cause, if known. */
  sentence: string;
  evidence: Evidence[];
  /** The failing component's own errors, most relevant first. A finding's evidence includes them. */
  errors?: Evidence[];
  /** The program that fails, if the definition covers several. */
  program?: Program;
  /** The setting that explains the failure. */
  misconfiguration?: Misconfiguration;
  /** The differences from the master's references that explain the failure. */
  differences?: Blame;
  /** For a cluster-wide outage: the masters where it failed, and how many of them must recover to end it. */
  failedOn?: { nodes: string[]; needed: number };
  /** What to do if no runbook applies. */
  fix?: string;
  /** What to run next if no runbook applies. */
  commands?: string[];
  /** The node on which to run them. Defaults to `node`, except for `kubectl` and `oc`. */
  commandsOn?: string;
  /** Findings that this occurrence cannot have caused, although it is one of their possible causes. */
  doesNotExplain?: readonly string[];
  /** Alternative explanations, and the facts that exclude them. */
  ruledOut?: string[];
  /** Short descriptions of effects elsewhere. The evidence has the details. */
  consequences?: string[];
  /** Likely suspects that are healthy. */
  working?: string[];
  /** The runbook that fixes it, and the target node or cluster. If absent, the docs describe a manual fix. */
  remedy?: { runbook: RunbookName; target: string };
  /** No other runbook can work until this is repaired. */
  repairFirst?: true;
  /** A restart that is already scheduled should end the failure. */
  endsByItself?: true;
}

/** What a comparison with the configuration adds to a finding. */
export type Explanation = Required<
  Pick<Occurrence, 'misconfiguration' | 'headline' | 'sentence' | 'fix' | 'commands'>
>;

/** All observations, with each component classified once. */
export interface DiagnosisContext {
  observation: Observation;
  /** In inventory order. */
  masters: ObservedMaster[];
  /** The latest observation of each etcd member, in inventory order. */
  members: ObservedMember[];
  /** From the detailed etcd observation. Undefined if none was made or the operator could not be read. */
  etcd: Assessment | undefined;
  /** The API did not respond to the detailed etcd observation, which is the later one. */
  hasApiFailed: boolean;
  open: Reading<OpenWork>;
}

export interface ObservedMaster {
  master: MasterObservation;
  kubelet: Classification;
  /** Undefined if the node could not be inspected. */
  left: Leftovers | undefined;
}

export interface ObservedMember {
  name: string;
  /** The result of the health check run on the member's node. */
  health: MasterObservation['etcd'];
  /** What the member reports. Absent if it was not queried. */
  view?: MemberView;
  /** The member's files and log. Absent without a detailed observation. */
  host?: EtcdMaster['host'];
}

/** The workflows that are currently open in Temporal. */
export interface OpenWork {
  /** The IDs that open recoveries use on the nodes. */
  runs: string[];
  /** Whether the watchdog for the cluster's temporary override is running. */
  leaseWatched: boolean;
}

export function occurrencesOf(find: FindingDefinition['find'], context: DiagnosisContext): Occurrence[] {
  return [find(context) ?? []].flat();
}

export function onEachMaster(
  find: (observed: ObservedMaster, context: DiagnosisContext) => Occurrence | undefined,
): (context: DiagnosisContext) => Occurrence[] {
  return (context) =>
    context.masters.flatMap((observed) => {
      const found = find(observed, context);
      return found ? [{ node: observed.master.name, ...found }] : [];
    });
}

/** The kubelet has created a CSR and only needs it approved. */
export function waitsForApproval({ kubelet }: ObservedMaster): boolean {
  return kubelet.standing === 'lost' && kubelet.class === 'csrPending';
}

/** True during an update or the initial installation. */
export function isUpdating({ observation }: DiagnosisContext): boolean {
  const version = existing(observation.platform.version);
  return version !== undefined && (version.progressing || version.state === 'Partial');
}

/** How long the platform's updater waits for an operator before it reports an error. */
export const updaterTimeoutMinutes = 40;

/** An operator's availability can flap during a stuck update, so this also checks how long it has been degraded. */
export function isUpdateStuck(context: DiagnosisContext): boolean {
  const { platform, at } = context.observation;
  const version = existing(platform.version);
  const isOverdue = (since: string | undefined) =>
    since !== undefined && since !== '' && !isWithinMinutes(since, at, updaterTimeoutMinutes);
  if (!version?.failing || !isUpdating(context) || !isOverdue(version.since)) return false;
  const operators = existing(platform.clusterOperators) ?? [];
  return (
    isOverdue(version.failing.since) ||
    operators.some(
      ({ available, degraded, since, alsoDegraded }) =>
        (degraded || !available) && isOverdue(alsoDegraded?.since ?? since),
    )
  );
}

/** A component that may still be starting is not yet an outage, and an update restarts everything once. */
export function startupSeverity(context: DiagnosisContext): Occurrence['severity'] {
  return isUpdating(context) ? 'info' : 'warning';
}

export function isWithinMinutes(since: string | undefined, at: string, minutes: number): boolean {
  return Date.parse(at) - Date.parse(since ?? '') < minutes * 60_000;
}
