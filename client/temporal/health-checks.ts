import type { WorkflowHandle } from '@temporalio/client';
import { defaultPayloadConverter } from '@temporalio/common';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { formatDuration } from '../../domain/text.ts';
import type { GatheredObservation } from '../../must-gather/gathered-observation.ts';
import type { HealthCheckInput, HealthCheckResult } from '../../workflows/messages.ts';
import { failure } from '../failure.ts';
import type { WaitOptions } from '../gateway.ts';
import type { Session } from './connect.ts';
import { grpcCodes, isGrpcCode, translated } from './errors.ts';
import { startAndWait } from './start-workflow.ts';

const newDiagnosisId = (cluster: string) => `diagnose/${cluster}/${crypto.randomUUID().slice(0, 8)}`;

export async function diagnose(
  session: Session,
  cluster: string,
  options: WaitOptions,
  workflowId = newDiagnosisId(cluster),
): Promise<HealthCheckResult> {
  // Leaves time for the partial result to arrive.
  const withinMs = Math.max(options.timeoutMs / 2, options.timeoutMs - 3000);
  const input: HealthCheckInput = { cluster, propose: false, withinMs };
  const attempt = { place: session.place, cluster, doing: `inspect ${cluster}` };
  const start = {
    workflowId,
    args: [input],
    // The client stops waiting by then, and the workflow must not stay open indefinitely.
    workflowExecutionTimeout: options.timeoutMs + 30_000,
    staticSummary: `Diagnose ${cluster} (read-only)`,
  };
  return translated(attempt, () =>
    startAndWait(session, 'HealthCheck', start, options, {
      what: `The diagnosis of ${cluster} timed out after ${formatDuration(options.timeoutMs)}.`,
      where: workflowId,
      next: `Check the workflow history in the Web UI to see what is pending. The worker for ${cluster} may have just stopped.`,
    }),
  );
}

/** Reads a health check's observation from its workflow history. Without `check`, runs a new health check first. */
export async function gather(
  session: Session,
  cluster: string,
  { check, ...options }: WaitOptions & { check?: string | undefined },
): Promise<GatheredObservation> {
  const workflowId = check ?? newDiagnosisId(cluster);
  if (check === undefined) await diagnose(session, cluster, options, workflowId);
  const attempt = { place: session.place, cluster, doing: `read the history of ${workflowId}` };
  const { events } = await translated(attempt, () =>
    session.client.workflow.getHandle(workflowId).fetchHistory().catch(noneIfUnknown),
  );
  const gathered = events
    ?.map((event) => observationIn(event))
    .find((one) => one?.observation.cluster === cluster);
  if (gathered) return gathered;
  throw failure('NoLook', {
    what: `${workflowId} has no observation of ${cluster}.`,
    next:
      check === undefined
        ? `Run \`cpr diagnose ${cluster}\` to find out why.`
        : `Run \`cpr schedule show ${cluster} -o json\` to list the IDs of recent checks.`,
  });
}

/** Treats an unknown workflow as an empty history. */
function noneIfUnknown(error: unknown): { events: HistoryEvent[] } {
  if (isGrpcCode(error, grpcCodes.notFound) && /workflow/i.test(String(error))) return { events: [] };
  throw error;
}

/** Extracts the input of the diagnosis activity. */
function observationIn({
  activityTaskScheduledEventAttributes: scheduled,
}: HistoryEvent): GatheredObservation | undefined {
  const [payload] = scheduled?.input?.payloads ?? [];
  if (scheduled?.activityType?.name !== 'diagnoseObservation' || !payload) return undefined;
  const gathered = defaultPayloadConverter.fromPayload<GatheredObservation>(payload);
  return fieldsOf(gathered.observation) ? gathered : undefined;
}

type HistoryEvent = NonNullable<Awaited<ReturnType<WorkflowHandle['fetchHistory']>>['events']>[number];
