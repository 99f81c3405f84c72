import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { WorkflowHandle } from '@temporalio/client';
import { findPause } from '../../../../domain/approvals/pause-reading.ts';
import type { PauseReading, PauseState } from '../../../../domain/approvals/pause.ts';
import {
  pauseStateQuery,
  pauseWorkflowId,
  releaseUpdate,
  runbookQueue,
} from '../../../../workflows/messages.ts';
import type { Recoveries } from '../served-clusters.ts';

type Server = { temporal: Pick<Recoveries['temporal'], 'client'> };

const TIMEOUT_MS = 120_000;

/** Pauses the recoveries of a cluster as olga, and waits until the pause is active. */
export async function pause(
  recoveries: Server,
  cluster: string,
  overrides: object = {},
): Promise<WorkflowHandle> {
  const handle = await startPause(recoveries, cluster, overrides);
  await untilPaused(handle);
  return handle;
}

/** Starts the pause workflow without waiting, for requests that it will refuse. */
export function startPause(
  { temporal }: Server,
  cluster: string,
  overrides: object = {},
): Promise<WorkflowHandle> {
  return temporal.client.workflow.start('Brake', {
    workflowId: pauseWorkflowId(cluster),
    taskQueue: runbookQueue,
    args: [{ cluster, by: 'olga', reason: 'the switch is being replaced', ...overrides }],
  });
}

export function resume(handle: WorkflowHandle): Promise<string> {
  return handle.executeUpdate(releaseUpdate, { args: [{ by: 'grace', reason: 'the switch is there' }] });
}

export async function untilPauseState(
  handle: WorkflowHandle,
  holds: (state: PauseState) => boolean,
): Promise<void> {
  const until = Date.now() + TIMEOUT_MS;
  while (Date.now() < until) {
    // On a busy machine, a newly started workflow may not respond in time.
    const state = await handle.query(pauseStateQuery).catch(() => undefined);
    if (state && holds(state)) return;
    await sleep(25);
  }
  assert.fail('the pause workflow never reached the expected state');
}

export function untilPaused(handle: WorkflowHandle): Promise<void> {
  return untilPauseState(handle, ({ phase }) => phase === 'on');
}

/** Reads the pause state from the workflow description. */
export async function readPauseState({ temporal }: Recoveries, cluster: string): Promise<PauseReading> {
  return await findPause(temporal.client.workflow, pauseWorkflowId(cluster));
}
