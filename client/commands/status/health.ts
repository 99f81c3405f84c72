import { headlineOf } from '../../../domain/diagnosis/finding.ts';
import { type Severity, severityOf } from '../../../domain/diagnosis/since.ts';
import { labelOf } from '../../../domain/pages/labels.ts';
import type { HealthCheckResult } from '../../../workflows/messages.ts';
import type { ClusterStatus } from './fleet.ts';

/** A cluster's health according to its latest health check. */
export interface Health {
  health: Severity | 'unknown';
  since?: string;
  /** A short cause, or why the health is unknown. Empty for a healthy cluster. */
  headline: string;
}

export type StatusRow = ClusterStatus & Health;

/** Older results are stale, unless the schedule has a longer interval. */
const STALE_AFTER_MS = 15 * 60_000;
const MISSED_CHECKS = 3;

export function healthOf(status: ClusterStatus, now: number): Health {
  const { look, schedule } = status;
  if (!look) return unknown(schedule ? 'no check results yet' : 'no health check found');
  // No worker was available, or the cluster is not in the worker's inventory.
  if (look.cost?.milliseconds === 0) return unknown('could not be inspected');
  const found = causeHeadline(look);
  const recovered = recoveredSinceCheck(look, status);
  if (recovered) return unknown(recovered);
  if (now - Date.parse(look.at) > Math.max(STALE_AFTER_MS, MISSED_CHECKS * (schedule?.everyMs ?? 0)))
    return unknown(found === '' ? 'last seen healthy' : `last seen: ${found}`);
  if (look.verdict === 'inconclusive') return unknown('inconclusive: too few checks could run');
  const { since } = look;
  return { health: severityOf(look), headline: found, ...(since === undefined ? {} : { since }) };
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

/** Describes a recovery that has changed the cluster since the health check, if any. */
function recoveredSinceCheck({ at }: HealthCheckResult, { run, state }: ClusterStatus): string | undefined {
  const { status, endedAt } = state?.outcome ?? {};
  const isRecovered = status === 'healed' || status === 'owed' || status === 'resolved';
  if (!run || !isRecovered || Date.parse(endedAt ?? '') < Date.parse(at)) return undefined;
  return `${run.runbook} finished (${labelOf(status)}); not checked since`;
}

export const worstFirst = ['critical', 'warning', 'unknown', 'healthy'] as const;

/** Sorts by severity, then by whether a person must act, then by name. An open recovery counts as critical. */
export function byUrgency(one: StatusRow, other: StatusRow): number {
  return (
    rankOf(one) - rankOf(other) ||
    Number(needsPerson(other)) - Number(needsPerson(one)) ||
    Number(wasUnhealthy(other)) - Number(wasUnhealthy(one)) ||
    one.cluster.localeCompare(other.cluster)
  );
}

function rankOf({ health, run }: StatusRow): number {
  return run?.status === 'RUNNING' ? 0 : worstFirst.indexOf(health);
}

function wasUnhealthy({ look }: ClusterStatus): boolean {
  return look !== undefined && severityOf(look) !== 'healthy';
}

/** Whether the run is waiting for approval or for a decision about a failed step. */
export function needsPerson({ state }: ClusterStatus): boolean {
  return state?.phase === 'waiting-for-approval' || state?.blocked !== undefined;
}
