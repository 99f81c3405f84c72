import { wasNotInspected } from '../../../domain/cluster/cost.ts';
import { isFixedBy } from '../../../domain/diagnosis/causes/causes.ts';
import { headlineOf } from '../../../domain/diagnosis/finding.ts';
import { apiOutageOf, rankOfOutage } from '../../../domain/diagnosis/outage.ts';
import { type Severity, severityOf } from '../../../domain/diagnosis/since.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import { labelOf } from '../../../domain/pages/labels.ts';
import type { OutcomeStatus } from '../../../domain/run/run.ts';
import { runbookNamed } from '../../../domain/runbooks/index.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import type { ClusterStatus } from './cluster.ts';

/** A cluster's health according to its latest health check. */
interface Health {
  health: Severity | 'unknown';
  since?: string;
  /** How the control plane fails its users, such as `API down`. */
  outage?: string;
  /** A short cause, or why the health is unknown. Empty for a healthy cluster. */
  headline: string;
}

export type StatusRow = ClusterStatus & Health;

/** Older results are stale, unless the schedule has a longer interval. */
const STALE_AFTER_MS = 15 * 60_000;
const MISSED_CHECKS = 3;

export function rowOf(read: ClusterStatus, now: number): StatusRow {
  const status = withFinalCheck(read);
  return { ...status, ...healthOf(status, now) };
}

function withFinalCheck(status: ClusterStatus): ClusterStatus {
  const { look, state } = status;
  const final = state?.finalCheck;
  if (!final || (look && Date.parse(look.at) > Date.parse(final.at))) return status;
  return { ...status, look: final };
}

function healthOf(status: ClusterStatus, now: number): Health {
  const { look, schedule } = status;
  if (!look) return unknown(schedule ? 'no check results yet' : 'no health check found');
  if (wasNotInspected(look)) return unknown('could not be inspected');
  const found = causeHeadline(look);
  const recovered = recoveredSinceCheck(look, status);
  if (recovered) return unknown(recovered);
  if (now - Date.parse(look.at) > Math.max(STALE_AFTER_MS, MISSED_CHECKS * (schedule?.everyMs ?? 0)))
    return unknown(found === '' ? 'last seen healthy' : `last seen: ${found}`);
  if (look.verdict === 'inconclusive') return unknown('inconclusive: too few checks could run');
  if (isUnattended(status) && found === '') return unknown('no worker; last seen healthy');
  return currentHealth(look);
}

/** No worker is running, or none returned the state of the open run. */
export function isUnattended({ noWorker, run, state }: ClusterStatus): boolean {
  return noWorker ?? (run?.status === 'RUNNING' && !state);
}

function currentHealth(look: HealthCheckResult): Health {
  const { since } = look;
  const outage = apiOutageOf(look);
  return {
    health: severityOf(look),
    headline: causeHeadline(look),
    ...ifDefined({ since }),
    ...(outage && { outage }),
  };
}

function unknown(headline: string): Health {
  return { health: 'unknown', headline };
}

/** The root cause rather than its effects. Notes are not faults. */
function causeHeadline({ findings }: HealthCheckResult): string {
  const faults = findings.filter(({ severity }) => severity !== 'info');
  const first = faults.find(({ cause }) => cause === undefined) ?? faults[0];
  return first ? headlineOf(first) : '';
}

/** Describes a recovery that has changed the cluster since the health check, and has no final check. */
function recoveredSinceCheck({ at }: HealthCheckResult, { run, state }: ClusterStatus): string | undefined {
  const { status, endedAt } = state?.outcome ?? {};
  const isRecovered = status === 'healed' || status === 'owed' || status === 'resolved';
  if (!run || state?.finalCheck || !isRecovered || Date.parse(endedAt ?? '') < Date.parse(at))
    return undefined;
  return `${run.runbook} finished (${labelOf(status)}); not checked since`;
}

export const worstFirst = ['critical', 'warning', 'unknown', 'healthy'] as const;

/** Outages first, then by severity, by whether a person must act, and by name. */
export function byUrgency(one: StatusRow, other: StatusRow): number {
  return (
    rankOf(one) - rankOf(other) ||
    Number(needsPerson(other)) - Number(needsPerson(one)) ||
    Number(other.run?.status === 'RUNNING') - Number(one.run?.status === 'RUNNING') ||
    Number(wasUnhealthy(other)) - Number(wasUnhealthy(one)) ||
    one.cluster.localeCompare(other.cluster)
  );
}

function rankOf(row: StatusRow): number {
  const { health, outage, run, look } = row;
  if (run?.status !== 'RUNNING')
    return outage === undefined ? worstFirst.indexOf(health) : rankOfOutage(outage);
  // An open recovery means that the fault remains, however old the check is. If no check found the fault,
  // assume that it is critical.
  const lastSeen = look && apiOutageOf(look);
  if (lastSeen !== undefined) return rankOfOutage(lastSeen);
  return worstFirst.indexOf(
    look && severityOf(look) === 'warning' && !predatesOpenRun(row) ? 'warning' : 'critical',
  );
}

/** When a check first found the outage, or else a fault of this severity. */
export function startOfFault({ outage, look, since }: StatusRow): string | undefined {
  return outage === undefined ? since : look?.outageSince;
}

/** Returns the cause and the outage, for example "etcd has lost quorum (API down)". */
export function problemOf({ headline, outage }: StatusRow): string {
  return outage === undefined ? headline : `${headline} (${outage})`;
}

function wasUnhealthy({ look }: ClusterStatus): boolean {
  return look !== undefined && severityOf(look) !== 'healthy';
}

/** Whether the run is waiting for approval or for a decision about a failed step, or has left a critical fault. */
export function needsPerson(status: ClusterStatus): boolean {
  const { state } = status;
  return state?.phase === 'waiting-for-approval' || state?.blocked !== undefined || isLeftBroken(status);
}

const withoutRepair: readonly OutcomeStatus[] = ['rejected', 'expired', 'aborted', 'refused', 'terminated'];

/** The last run ended without a repair, and no check has found the cluster working since. */
export function isLeftBroken({ state, look }: ClusterStatus): boolean {
  const { status, reason } = state?.outcome ?? {};
  if (!status || !withoutRepair.includes(status) || !look || wasNotInspected(look)) return false;
  const foundNoFault = reason !== undefined && reason === runbookNamed(state!.runbook)?.healthyRefusal;
  return severityOf(look) === 'critical' && !(foundNoFault && look.at < state!.startedAt);
}

/**
 * Returns whether the check is older than the open recovery and missed its fault. Showing such a check would
 * make the cluster look healthier than it is.
 */
export function predatesOpenRun({ look, run }: ClusterStatus): boolean {
  if (run?.status !== 'RUNNING' || !look || Date.parse(look.at) >= run.startedAt.getTime()) return false;
  return severityOf(look) !== 'critical' && !look.findings.some((finding) => isFixedBy(run.runbook, finding));
}
