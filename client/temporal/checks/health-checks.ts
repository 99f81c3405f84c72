import type { WorkflowHandle } from '@temporalio/client';
import { defaultPayloadConverter } from '@temporalio/common';
import { fieldsOf } from '../../../domain/approvals/input.ts';
import { incidentWorkflowId } from '../../../domain/incidents/incident.ts';
import { formatDuration } from '../../../domain/text.ts';
import {
  alertsResolvedSignal,
  calledAgainSignal,
  type HealthCheckInput,
  type HealthCheckResult,
  incidentSignal,
  recoveryWorkflowId,
  triggeredCheckId,
} from '../../../workflows/messages.ts';
import { failure } from '../../failure.ts';
import type { DiagnoseOptions, WaitOptions } from '../../gateway.ts';
import type { GatheredObservation } from '../../must-gather/gathered-observation.ts';
import type { Session } from '../connection/connect.ts';
import { grpcCodes, hasName, isGrpcCode, translated } from '../connection/errors.ts';
import { startAndWait, startUnlessOpen, withinDeadline } from '../runs/messaging.ts';

const newDiagnosisId = (cluster: string) => `diagnose/${cluster}/${crypto.randomUUID().slice(0, 8)}`;

/** The running check may finish before the signal arrives; then a new one is started. */
const MAX_TRIES = 5;

export async function diagnose(
  session: Session,
  cluster: string,
  options: DiagnoseOptions,
  workflowId = newDiagnosisId(cluster),
): Promise<HealthCheckResult> {
  // Leaves time for the partial result to arrive.
  const withinMs = Math.max(options.timeoutMs / 2, options.timeoutMs - 3000);
  const input: HealthCheckInput = {
    cluster,
    propose: false,
    withinMs,
    ...(options.findingsOnly && { findingsOnly: true }),
  };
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
        : `A scheduled check keeps none if the cluster was healthy. Omit --check to inspect the cluster now, or run \`cpr schedule show ${cluster} -o json\` to list the IDs of recent checks.`,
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

/** Once this returns, the request is durable in Temporal and no longer depends on the caller. */
export async function requestHealthCheck(
  session: Session,
  cluster: string,
  calledBy: string,
  alerts: string[] = [],
): Promise<{ started: boolean }> {
  const attempt = { place: session.place, cluster, doing: `start a health check of ${cluster}` };
  return translated(attempt, async () => {
    for (let tries = 1; ; tries++) {
      if (await startCheck(session, cluster, calledBy, alerts)) return { started: true };
      try {
        const running = session.client.workflow.getHandle(triggeredCheckId(cluster));
        await withinDeadline(session, () => running.signal(calledAgainSignal, alerts));
        return { started: false };
      } catch (error) {
        if (!hasName(error, 'WorkflowNotFoundError') || tries === MAX_TRIES) throw error;
      }
    }
  });
}

/** Returns false if a check is already running. */
async function startCheck(
  session: Session,
  cluster: string,
  calledBy: string,
  alerts: string[],
): Promise<boolean> {
  const runId = await withinDeadline(session, () =>
    startUnlessOpen(session, 'HealthCheck', {
      workflowId: triggeredCheckId(cluster),
      args: [{ cluster, propose: true, calledBy, alerts } satisfies HealthCheckInput],
      staticSummary: `Check ${cluster}, requested by ${calledBy}`.slice(0, 190),
    }),
  );
  return runId !== undefined;
}

/** The open recovery and the open incident both recheck the cluster. Neither has to exist. */
export async function notifyAlertsResolved(
  session: Session,
  cluster: string,
  alerts: string[],
): Promise<void> {
  const { workflow } = session.client;
  const attempt = { place: session.place, cluster, doing: `report the resolved alerts of ${cluster}` };
  const ifOpen = (signal: () => Promise<void>) =>
    withinDeadline(session, signal).catch((error: unknown) => {
      if (!hasName(error, 'WorkflowNotFoundError')) throw error;
    });
  await translated(attempt, () =>
    Promise.all([
      ifOpen(() => workflow.getHandle(recoveryWorkflowId(cluster)).signal(alertsResolvedSignal, alerts)),
      ifOpen(() => workflow.getHandle(incidentWorkflowId(cluster)).signal(incidentSignal, { recheck: true })),
    ]),
  );
}
