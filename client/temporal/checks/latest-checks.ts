import { fieldsOf } from '../../../domain/approvals/input.ts';
import { outageSince } from '../../../domain/diagnosis/outage.ts';
import { unhealthySince } from '../../../domain/diagnosis/since.ts';
import {
  type CheckRef,
  checksOf,
  listScheduledChecks,
  PAGE,
  readCheckResult,
} from '../../../worker/temporal/scheduled-checks.ts';
import {
  type HealthCheckResult,
  healthCheckScheduleId,
  type HealthyCheck,
  healthyMemo,
  triggeredCheckId,
} from '../../../workflows/messages.ts';
import type { ClusterChecks } from '../../gateway.ts';
import type { Session } from '../connection/connect.ts';
import { hasName, translated } from '../connection/errors.ts';
import { quoted } from '../runs/list-runs.ts';
import { withinDeadline } from '../runs/messaging.ts';

export async function listChecks(session: Session, only?: string): Promise<Map<string, ClusterChecks>> {
  const attempt = { place: session.place, cluster: '', doing: 'list the health checks' };
  const [schedules, diagnoses] = await translated(attempt, () =>
    withinDeadline(session, () =>
      Promise.all([
        only === undefined ? listScheduledChecks(session.client) : scheduleOf(session, only),
        listDiagnoses(session, only),
      ]),
    ),
  );
  const clusters = new Map<string, ClusterChecks>(schedules);
  for (const [cluster, diagnosis] of diagnoses) {
    clusters.set(cluster, { scheduled: [], ...clusters.get(cluster), ...diagnosis });
  }
  return clusters;
}

async function scheduleOf({ client }: Session, cluster: string): Promise<Map<string, ClusterChecks>> {
  try {
    return new Map([
      [cluster, checksOf(await client.schedule.getHandle(healthCheckScheduleId(cluster)).describe())],
    ]);
  } catch (error) {
    if (hasName(error, 'ScheduleNotFoundError')) return new Map();
    throw error;
  }
}

type Diagnosis = Pick<ClusterChecks, 'diagnosed' | 'diagnosedAt'>;

/** Each cluster's latest check that was requested by a user or an alert, among the latest thousand. */
async function listDiagnoses({ client }: Session, only?: string): Promise<Map<string, Diagnosis>> {
  const ids = diagnosisIdFilter(only);
  const limit = only === undefined ? PAGE : 1;
  const query = `WorkflowType = 'HealthCheck' AND ExecutionStatus = 'Completed' AND (${ids})`;
  const newest = new Map<string, Diagnosis>();
  let listed = 0;
  for await (const { workflowId, runId, closeTime } of client.workflow.list({ query, pageSize: limit })) {
    const [, diagnosed, called] = /^diagnose\/(.+)\/[^/]+$|^alert\/(.+)$/.exec(workflowId) ?? [];
    const cluster = diagnosed ?? called;
    if (cluster !== undefined && !newest.has(cluster))
      newest.set(cluster, {
        diagnosed: { workflowId, runId },
        ...(closeTime && { diagnosedAt: closeTime.toISOString() }),
      });
    if (++listed === limit) break;
  }
  return newest;
}

function diagnosisIdFilter(cluster: string | undefined): string {
  if (cluster === undefined)
    return `WorkflowId STARTS_WITH 'diagnose/' OR WorkflowId STARTS_WITH '${triggeredCheckId('')}'`;
  const prefix = quoted(`diagnose/${cluster}/`);
  return `WorkflowId STARTS_WITH ${prefix} OR WorkflowId = ${quoted(triggeredCheckId(cluster))}`;
}

export function healthyChecks(session: Session, count: number): Promise<Map<string, HealthyCheck>> {
  const { client, place } = session;
  const query = `WorkflowType = 'HealthCheck' AND ExecutionStatus = 'Completed'`;
  const list = async () => {
    const healthy = new Map<string, HealthyCheck>();
    let listed = 0;
    for await (const { runId, memo } of client.workflow.list({ query, pageSize: Math.min(count, PAGE) })) {
      const check: unknown = memo?.[healthyMemo];
      if (typeof fieldsOf(check)?.['at'] === 'string') healthy.set(runId, check as HealthyCheck);
      if (++listed === count) break;
    }
    return healthy;
  };
  return translated({ place, cluster: '', doing: 'list the health checks' }, () =>
    withinDeadline(session, list),
  );
}

export async function latestCheckResult(
  session: Session,
  { scheduled, diagnosed }: ClusterChecks,
): Promise<HealthCheckResult | undefined> {
  const attempt = { place: session.place, cluster: '', doing: 'read the result of a health check' };
  const results = await translated(attempt, () =>
    Promise.all([firstResult(session, scheduled), firstResult(session, diagnosed ? [diagnosed] : [])]),
  );
  const [newest, before] = results
    .filter((checkResult) => checkResult !== undefined)
    .sort((one, other) => Date.parse(other.at) - Date.parse(one.at));
  if (!newest) return undefined;
  const since = newest.since ?? unhealthySince(newest, before);
  const down = newest.outageSince ?? outageSince(newest, before);
  return { ...newest, ...(since && { since }), ...(down && { outageSince: down }) };
}

async function firstResult(
  session: Session,
  checks: readonly CheckRef[],
): Promise<HealthCheckResult | undefined> {
  for (const check of checks) {
    const result = await withinDeadline(session, () =>
      readCheckResult(session.client, session.place.namespace, check),
    );
    if (result) return result;
  }
  return undefined;
}
