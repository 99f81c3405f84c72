import type { Client, WorkflowExecutionDescription } from '@temporalio/client';
import type { Payload } from '@temporalio/common';
import { fieldsOf, textOf } from '../../domain/approvals/input.ts';
import { decodePayload } from '../../lib/payloads.ts';

/** What a run's pending activities are waiting for: their last heartbeat details, and the reason for any retry. */
export async function waitingIn(
  client: Client,
  { workflowId, raw }: Pick<WorkflowExecutionDescription, 'workflowId' | 'raw'>,
): Promise<string[]> {
  const fieldsIn = async (payload: Payload | null | undefined) =>
    fieldsOf(await decodePayload(client, workflowId, payload ?? undefined)) ?? {};
  const lines: string[] = [];
  for (const { heartbeatDetails, lastFailure, attempt } of raw.pendingActivities ?? []) {
    const { waitingFor } = await fieldsIn(heartbeatDetails?.payloads?.[0]);
    if (Array.isArray(waitingFor)) lines.push(...waitingFor.map(String));
    // In a rescue, the message is in an encrypted payload.
    const { message } = await fieldsIn(lastFailure?.encodedAttributes);
    const error = textOf(message) || lastFailure?.message;
    if (error) lines.push(`attempt ${attempt}, last error: ${error}`);
  }
  return lines;
}
