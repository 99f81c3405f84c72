import type { Client } from '@temporalio/client';
import type { Payload } from '@temporalio/common';
import { fieldsOf } from '../domain/approvals/input.ts';
import type { Proceed } from '../domain/run/verdict.ts';
import { decodePayload } from './payloads.ts';

export interface Execution {
  workflowId: string;
  runId: string;
}

/** Its payloads are decoded on request, because observations make up most of a history. */
export interface CompletedActivity {
  type: string;
  /** By Temporal's clock, in milliseconds since the epoch. */
  scheduledAt: number;
  input(): Promise<unknown>;
  result(): Promise<unknown>;
}

/** Reads a history from its end, one page at a time. It needs no worker. */
export async function* activitiesNewestFirst(
  client: Client,
  execution: Execution,
): AsyncGenerator<CompletedActivity> {
  const results = new Map<string, Payload | undefined>();
  const decode = (payload: Payload | undefined) => decodePayload(client, execution.workflowId, payload);
  for await (const event of eventsNewestFirst(client, execution)) {
    const completed = event.activityTaskCompletedEventAttributes;
    if (completed) results.set(String(completed.scheduledEventId), completed.result?.payloads?.[0]);
    const scheduled = event.activityTaskScheduledEventAttributes;
    const id = String(event.eventId);
    if (!scheduled || !results.has(id)) continue;
    const result = results.get(id);
    results.delete(id);
    yield {
      type: scheduled.activityType?.name ?? '',
      scheduledAt: Number(event.eventTime?.seconds) * 1000,
      input: () => decode(scheduled.input?.payloads?.[0]),
      result: () => decode(result),
    };
  }
}

async function* eventsNewestFirst(client: Client, { workflowId, runId }: Execution) {
  const request = { namespace: client.options.namespace, execution: { workflowId, runId } };
  let nextPageToken: Uint8Array = new Uint8Array();
  do {
    const page = await client.workflowService.getWorkflowExecutionHistoryReverse({
      ...request,
      nextPageToken,
      maximumPageSize: 32,
    });
    yield* page.history?.events ?? [];
    ({ nextPageToken } = page);
  } while (nextPageToken.length > 0);
}

/** The plan and its evidence, if this activity is a decision that proposed one. */
export async function proposalOf(activity: CompletedActivity): Promise<Proceed | undefined> {
  if (!activity.type.startsWith('decide')) return undefined;
  const verdict = await activity.result();
  return fieldsOf(verdict)?.['kind'] === 'proceed' ? (verdict as Proceed) : undefined;
}
