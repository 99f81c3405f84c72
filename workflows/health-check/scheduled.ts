import { upsertMemo, workflowInfo } from '@temporalio/workflow';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { outageSince } from '../../domain/diagnosis/outage.ts';
import { severityOf, unhealthySince } from '../../domain/diagnosis/since.ts';
import {
  type HealthCheckResult,
  healthCheckScheduleId,
  type HealthyCheck,
  healthyMemo,
} from '../messages.ts';

export function isScheduled(cluster: string): boolean {
  return workflowInfo().workflowId.startsWith(healthCheckScheduleId(cluster));
}

/**
 * Whether this check may update the last known good configuration. It must not after a critical finding, because a
 * master's own probes can pass during an outage that its configuration causes.
 */
export function mayRecord(cluster: string): boolean {
  return (
    isScheduled(cluster) && !previousCheck(cluster)?.findings.some(({ severity }) => severity === 'critical')
  );
}

/** When scheduled checks first found a problem this severe. Only scheduled checks have the previous result. */
export function sinceIn(result: HealthCheckResult): Pick<HealthCheckResult, 'since' | 'outageSince'> {
  const before = previousCheck(result.cluster);
  const since = before && unhealthySince(result, before);
  const outage = before && outageSince(result, before);
  return { ...(since && { since }), ...(outage && { outageSince: outage }) };
}

/** Validates the result, which may come from an older version. */
function previousCheck(
  cluster: string,
): Pick<HealthCheckResult, 'at' | 'findings' | 'since' | 'outageSince'> | undefined {
  const last = fieldsOf(workflowInfo().lastResult);
  const { at, since, outageSince: outage, findings } = last ?? {};
  if (last?.cluster !== cluster || typeof at !== 'string' || !Array.isArray(findings)) return undefined;
  if (!findings.every((finding) => fieldsOf(finding))) return undefined;
  return {
    at,
    findings,
    ...(typeof since === 'string' && { since }),
    ...(typeof outage === 'string' && { outageSince: outage }),
  };
}

export function isScheduledAndHealthy(result: HealthCheckResult): boolean {
  return isScheduled(result.cluster) && result.healthy && severityOf(result) === 'healthy';
}

/** Temporal's list API returns memos but not results. This memo lets `cpr status` read a healthy fleet in one call. */
export function markHealthy({ cluster, at, cost, backups }: HealthCheckResult): void {
  upsertMemo({ [healthyMemo]: { cluster, at, cost, ...(backups && { backups }) } satisfies HealthyCheck });
}
