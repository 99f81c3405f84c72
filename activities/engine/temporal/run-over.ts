import { type Override, overrideEndingMemo, watchdogId } from '../../../domain/overrides/override.ts';
import { nodeRunId, recoveryWorkflowId } from '../../../domain/run/run.ts';
import { poll } from '../../../lib/wait.ts';
import { failure } from '../../common/failure.ts';
import { heartbeating } from '../../common/heartbeat.ts';
import { describeRun, hasEnded, listRuns, nodeRunIdOf } from './executions.ts';

const POLL_MS = 2000;

/** Waits up to `forMs` for the run to finish. If Temporal does not respond, the run does not count as finished. */
export function awaitRunOver({
  workflow,
  run,
  forMs,
}: {
  workflow: string;
  run: string;
  forMs: number;
}): Promise<{ over: boolean }> {
  return heartbeating(async (signal) => ({
    over: await poll(() => isRunOver(workflow, run), { timeoutMs: forMs, everyMs: POLL_MS, signal }),
  }));
}

/** A run that continued as new has finished, although its workflow has not. */
async function isRunOver(workflow: string, run: string): Promise<boolean> {
  const described = await describeRun(workflow, run);
  return described === undefined || hasEnded(described) || described.status.name === 'CONTINUED_AS_NEW';
}

/**
 * Whether the recovery with this node run ID has definitely finished. A run that this Temporal service has no record of
 * may still be running in another. A cluster has one recovery at a time, so all but the latest have finished.
 */
export async function isRecoveryOver(cluster: string, runId: string): Promise<boolean> {
  const workflowId = recoveryWorkflowId(cluster);
  const newest = await describeRun(workflowId);
  if (newest === undefined) return false;
  if (nodeRunIdOf(newest) === runId) return hasEnded(newest);
  for await (const known of listRuns(workflowId)) {
    if (nodeRunId(known.runId) === runId) return true;
  }
  return false;
}

/**
 * Throws `LeaseOver` unless the override has time left and its watchdog is running. Called immediately before the
 * override is written, because a frozen worker may resume after both have ended.
 */
export async function requireWatched(cluster: string, { id, deadline }: Override): Promise<void> {
  if (!(Date.now() < Date.parse(deadline)))
    throw failure('LeaseOver', `the temporary override expired at ${deadline}`);
  const watchdog = watchdogId(cluster);
  const described = await describeRun(watchdog);
  const firstRun = described?.raw.workflowExecutionInfo?.firstRunId;
  const isEnding = described?.memo?.[overrideEndingMemo] !== undefined;
  if (described?.status.name === 'RUNNING' && firstRun === id && !isEnding) return;
  throw failure(
    'LeaseOver',
    `${watchdog} is not watching this temporary override, so nothing would revert it`,
  );
}
