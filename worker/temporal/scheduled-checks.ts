import type { Client, ScheduleSummary } from '@temporalio/client';
import { defaultPayloadConverter } from '@temporalio/common';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { type HealthCheckResult, healthCheckScheduleId } from '../../workflows/messages.ts';

export interface CheckRef {
  workflowId: string;
  runId: string;
}

/** A cluster's health check schedule, as listed by Temporal. */
export interface ScheduledChecks {
  schedule: { everyMs: number; paused: boolean; note: string };
  /** The checks it started most recently, newest first. */
  scheduled: CheckRef[];
  /** When it started the first of these. */
  lastAt?: string;
}

/** Page size for Temporal list calls. */
export const PAGE = 1000;
/** A namespace may contain many unrelated schedules. */
const MAX_SCHEDULES = 10 * PAGE;

/** Uses each schedule's recent actions, to avoid listing the thousands of checks that a fleet runs per hour. */
export async function listScheduledChecks({
  schedule: schedules,
}: Client): Promise<Map<string, ScheduledChecks>> {
  const prefix = healthCheckScheduleId('');
  const found = new Map<string, ScheduledChecks>();
  let listed = 0;
  for await (const summary of schedules.list({ pageSize: PAGE })) {
    const { scheduleId } = summary;
    if (scheduleId.startsWith(prefix)) found.set(scheduleId.slice(prefix.length), checksOf(summary));
    if (++listed === MAX_SCHEDULES) break;
  }
  return found;
}

export function checksOf({
  spec,
  state,
  info,
}: Pick<ScheduleSummary, 'spec' | 'state' | 'info'>): ScheduledChecks {
  const scheduled = info.recentActions.map(({ action: { workflow } }) => ({
    workflowId: workflow.workflowId,
    runId: workflow.firstExecutionRunId,
  }));
  const lastAt = info.recentActions.at(-1)?.takenAt.toISOString();
  return {
    ...(lastAt && { lastAt }),
    schedule: {
      everyMs: spec?.intervals?.[0]?.every ?? 0,
      paused: state.paused,
      note: state.note ?? '',
    },
    scheduled: scheduled.reverse(),
  };
}

const grpcNotFound = 5;

/**
 * Returns undefined if the check is still running, failed, or is past retention. Reads the history from its end,
 * because a request for only the close event waits until the check has finished.
 */
export async function readCheckResult(
  { workflowService }: Pick<Client, 'workflowService'>,
  namespace: string,
  execution: CheckRef,
): Promise<HealthCheckResult | undefined> {
  const response = await workflowService
    .getWorkflowExecutionHistoryReverse({ namespace, execution, maximumPageSize: 1 })
    .catch((error: { code?: number }) => {
      if (error.code === grpcNotFound) return undefined;
      throw error;
    });
  const [payload] =
    response?.history?.events?.[0]?.workflowExecutionCompletedEventAttributes?.result?.payloads ?? [];
  return payload ? parseCheckResult(defaultPayloadConverter.fromPayload(payload)) : undefined;
}

/** Validates the result, because anyone with Temporal access can start a workflow with this name. */
function parseCheckResult(result: unknown): HealthCheckResult | undefined {
  const { at, findings } = fieldsOf(result) ?? {};
  const isValid = typeof at === 'string' && Array.isArray(findings) && findings.every(isFinding);
  return isValid ? (result as HealthCheckResult) : undefined;
}

function isFinding(value: unknown): boolean {
  const { severity, sentence } = fieldsOf(value) ?? {};
  return typeof severity === 'string' && typeof sentence === 'string';
}
