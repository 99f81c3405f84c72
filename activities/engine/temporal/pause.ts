import { getClient } from '@temporalio/activity';
import { findPause } from '../../../domain/approvals/pause-reading.ts';
import type { PauseReading } from '../../../domain/approvals/pause.ts';
import { poll } from '../../../lib/wait.ts';
import { messageOf } from '../../common/failure.ts';
import { heartbeating } from '../../common/heartbeat.ts';

const POLL_MS = 1000;
const TIMEOUT_MS = 3000;
const TRIES = 3;

/** Retries, because an unknown pause state stops every run. */
export async function readBrake({ workflowId }: { workflowId: string }): Promise<PauseReading> {
  return poll(() => readOnce(workflowId), {
    until: ({ state }) => state !== 'unknown',
    maxTries: TRIES,
    everyMs: 300,
  });
}

/** Waits up to `forMs` for the pause state to differ from `unlike`. Returns the latest state. */
export function awaitBrake({
  workflowId,
  unlike,
  forMs,
}: {
  workflowId: string;
  unlike: PauseReading;
  forMs: number;
}): Promise<PauseReading> {
  const until = (reading: PauseReading) => hasChanged(reading, unlike);
  return heartbeating((signal) =>
    poll(() => readBrake({ workflowId }), { until, timeoutMs: forMs, everyMs: POLL_MS, signal }),
  );
}

async function readOnce(workflowId: string): Promise<PauseReading> {
  try {
    const client = getClient();
    return await client.withDeadline(Date.now() + TIMEOUT_MS, () => findPause(client.workflow, workflowId));
  } catch (error) {
    return { state: 'unknown', because: messageOf(error) };
  }
}

/** Two failed readings count as equal, even if their errors differ. */
function hasChanged(reading: PauseReading, before: PauseReading): boolean {
  if (reading.state === 'unknown' && before.state === 'unknown') return false;
  return JSON.stringify(reading) !== JSON.stringify(before);
}
