import type { RunState } from '../../domain/run/run.ts';
import { sleepUnlessAborted, untilAborted } from '../../lib/wait.ts';
import { type CommandFailure, isFailure } from '../failure.ts';
import type { Gateway, RunRef } from '../gateway.ts';

/** The state of a run, or why it is currently unavailable. The run continues either way. */
type PollResult = { state: RunState } | { trouble: string };

/**
 * Polls a run until it finishes or `signal` is aborted. An unresponsive worker or server is reported, not thrown: the
 * run continues where it left off when they return.
 */
export async function* follow(
  gateway: Gateway,
  run: RunRef,
  pollMs: number,
  signal: AbortSignal,
): AsyncGenerator<PollResult> {
  while (!signal.aborted) {
    const polled = await untilAborted(poll(gateway, run), signal);
    if (!polled) return;
    yield polled;
    if ('state' in polled && polled.state.outcome) return;
    await sleepUnlessAborted(pollMs, signal);
  }
}

async function poll(gateway: Gateway, run: RunRef): Promise<PollResult> {
  try {
    return { state: await gateway.state(run) };
  } catch (error) {
    if (isFailure(error, 'TemporalUnreachable')) return unavailable(error);
    return await handleFailedQuery(gateway, run, error);
  }
}

/** The query failed: the run has closed, no worker is running, or the run is broken. */
async function handleFailedQuery(gateway: Gateway, run: RunRef, error: unknown): Promise<PollResult> {
  try {
    const newest = await gateway.newestRun(run.cluster);
    // Temporal stores the result of a closed run, so reading it needs no worker.
    if (newest?.runId === run.runId && newest.status !== 'RUNNING')
      return { state: (await gateway.result(run)).state };
  } catch (later) {
    if (isFailure(later, 'TemporalUnreachable')) return unavailable(later);
    throw later;
  }
  if (isFailure(error, 'NoWorker')) return unavailable(error);
  throw error;
}

function unavailable({ code, text }: CommandFailure): PollResult {
  const next = code === 'TemporalUnreachable' ? 'No progress is lost. Retrying.' : text.next;
  return { trouble: `${text.what} ${next ?? ''}`.trim() };
}
