import { setTimeout as sleep } from 'node:timers/promises';
import { getClient } from '@temporalio/activity';
import { findPause } from '../../domain/approvals/pause-reading.ts';
import type { PauseReading } from '../../domain/approvals/pause.ts';
import type { RunHistoryActivities } from '../contract.ts';
import { messageOf } from '../failure.ts';
import { heartbeating, pause } from '../heartbeat.ts';

const POLL_MS = 1000;
const TIMEOUT_MS = 3000;
const TRIES = 3;

/** Retries, because an unknown pause state stops every run. */
export async function readBrake({ workflowId }: { workflowId: string }): Promise<PauseReading> {
  for (let tries = 1; ; tries++) {
    const reading = await readOnce(workflowId);
    if (reading.state !== 'unknown' || tries === TRIES) return reading;
    await sleep(300);
  }
}

export function awaitBrake({
  workflowId,
  unlike,
  forMs,
}: Parameters<RunHistoryActivities['awaitBrake']>[0]): Promise<PauseReading> {
  return heartbeating(async (signal) => {
    const deadline = Date.now() + forMs;
    for (;;) {
      const reading = await readBrake({ workflowId });
      if (hasChanged(reading, unlike) || Date.now() >= deadline) return reading;
      await pause(POLL_MS, signal);
    }
  });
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
