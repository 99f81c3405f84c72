import { patched, upsertMemo, workflowInfo } from '@temporalio/workflow';
import { severityOf } from '../../domain/diagnosis/since.ts';
import {
  type HealthCheckResult,
  healthCheckScheduleId,
  type HealthyCheck,
  healthyMemo,
} from '../messages.ts';

/** Temporal lists memos but not results. With this one, `cpr status` reads a healthy fleet in one call. */
export function markIfHealthy(result: HealthCheckResult): void {
  const { cluster, at, cost, backups } = result;
  const isScheduled = workflowInfo().workflowId.startsWith(healthCheckScheduleId(cluster));
  if (!isScheduled || !result.healthy || severityOf(result) !== 'healthy' || !patched('healthy-memo')) return;
  upsertMemo({ [healthyMemo]: { cluster, at, cost, ...(backups && { backups }) } satisfies HealthyCheck });
}
