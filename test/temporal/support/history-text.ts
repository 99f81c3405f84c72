import type { WorkflowHandle } from '@temporalio/client';

/** A run's whole history, with its payloads as text, to search for what must not be in it. */
export async function historyText(run: Pick<WorkflowHandle, 'fetchHistory'>): Promise<string> {
  const { events } = await run.fetchHistory();
  return textsIn(events).join('\n');
}

function textsIn(value: unknown): string[] {
  if (value instanceof Uint8Array) return [Buffer.from(value).toString()];
  return typeof value === 'object' && value !== null
    ? Object.values(value).flatMap(textsIn)
    : [String(value)];
}
