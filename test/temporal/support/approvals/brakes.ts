import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { WorkflowHandle } from '@temporalio/client';
import { findPause } from '../../../../domain/approvals/pause-reading.ts';
import type { PauseReading, PauseState } from '../../../../domain/approvals/pause.ts';
import {
  brakeStateQuery,
  brakeWorkflowId,
  releaseUpdate,
  runbookQueue,
} from '../../../../workflows/messages.ts';
import type { Recoveries } from '../served-clusters.ts';

type Server = { temporal: Pick<Recoveries['temporal'], 'client'> };

const PATIENCE_MS = 120_000;

/** Pauses the recoveries of a cluster as olga, and waits until the pause is active. */
export async function pause(recoveries: Server, cluster: string, said: object = {}): Promise<WorkflowHandle> {
  const brake = await startBrake(recoveries, cluster, said);
  await untilOn(brake);
  return brake;
}

/** Starts the pause workflow without waiting, for requests that it will refuse. */
export function startBrake(
  { temporal }: Server,
  cluster: string,
  said: object = {},
): Promise<WorkflowHandle> {
  return temporal.client.workflow.start('Brake', {
    workflowId: brakeWorkflowId(cluster),
    taskQueue: runbookQueue,
    args: [{ cluster, by: 'olga', reason: 'the switch is being replaced', ...said }],
  });
}

export function resume(brake: WorkflowHandle): Promise<string> {
  return brake.executeUpdate(releaseUpdate, { args: [{ by: 'grace', reason: 'the switch is there' }] });
}

export async function untilBrake(
  brake: WorkflowHandle,
  holds: (state: PauseState) => boolean,
): Promise<void> {
  const until = Date.now() + PATIENCE_MS;
  while (Date.now() < until) {
    // On a busy machine, a newly started workflow may not respond in time.
    const state = await brake.query(brakeStateQuery).catch(() => undefined);
    if (state && holds(state)) return;
    await sleep(25);
  }
  assert.fail('the pause workflow never reached the expected state');
}

export function untilOn(brake: WorkflowHandle): Promise<void> {
  return untilBrake(brake, ({ phase }) => phase === 'on');
}

/** Reads the pause state from the workflow description. */
export async function readIn({ temporal }: Recoveries, cluster: string): Promise<PauseReading> {
  return await findPause(temporal.client.workflow, brakeWorkflowId(cluster));
}
