import { hash } from 'node:crypto';
import type { Client } from '@temporalio/client';
import type { Payload } from '@temporalio/common';
import { isEncrypted, serializePayload } from './codec.ts';

/** Identifies an unencrypted payload within its workflow. */
export function plainPayloadId(workflowId: string, payload: Payload): string {
  return hash('sha256', JSON.stringify([workflowId, hash('sha256', serializePayload(payload))]));
}

/** The IDs of the unencrypted payloads that the server has now. Closed runs count, because open ones read them. */
export async function listPlainPayloads(client: Client): Promise<string[]> {
  const ids = new Set<string>();
  for await (const { workflowId, runId } of client.workflow.list()) {
    const run = client.workflow.getHandle(workflowId, runId);
    // Only the description has the heartbeat details and the last failure of a pending activity.
    const stored = [await run.fetchHistory(), (await run.describe()).raw];
    for (const payload of payloadsIn(stored))
      if (!isEncrypted(payload)) ids.add(plainPayloadId(workflowId, payload));
  }
  return [...ids];
}

function* payloadsIn(value: unknown): Generator<Payload> {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return;
  if ((value as Payload).metadata?.['encoding'] instanceof Uint8Array) yield value;
  else for (const field of Object.values(value)) yield* payloadsIn(field);
}
