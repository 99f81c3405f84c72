import type { WorkflowHandle } from '@temporalio/client';
import { defaultPayloadConverter } from '@temporalio/common';
import { fieldsOf } from '../../domain/approvals/input.ts';
import type { GatheredObservation } from '../../must-gather/gathered-observation.ts';
import { failure } from '../failure.ts';
import type { WaitOptions } from '../gateway.ts';
import type { Session } from './connect.ts';
import { grpcCodes, isGrpcCode, translated } from './errors.ts';
import { diagnose } from './health-checks.ts';

/** Reads a health check's observation from its workflow history. Without `check`, runs a new health check first. */
export async function gather(
  session: Session,
  cluster: string,
  { check, ...options }: WaitOptions & { check?: string | undefined },
): Promise<GatheredObservation> {
  const workflowId = check ?? `diagnose/${cluster}/${crypto.randomUUID().slice(0, 8)}`;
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
