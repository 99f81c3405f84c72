import { sleepUnlessAborted } from '../../../lib/wait.ts';
import type { Context } from '../../context.ts';
import type { Gateway, RunRef } from '../../gateway.ts';
import { cancelled } from '../../terminal/interruptible.ts';

type Decision = 'a key' | 'elsewhere';

/** Waits for approval by keypress, or for a response from the browser or `cpr approve`. Throws if the user quits. */
export async function waitForDecision(context: Context, gateway: Gateway, run: RunRef): Promise<Decision> {
  const decided = new AbortController();
  const signal = AbortSignal.any([context.io.signal, decided.signal]);
  try {
    return await Promise.race([
      keyPressed(context, signal),
      respondedElsewhere(context, gateway, run, signal),
    ]);
  } finally {
    decided.abort();
  }
}

async function keyPressed({ io }: Context, signal: AbortSignal): Promise<Decision> {
  for (;;) {
    const key = await io.key(signal);
    if (key === 'a') return 'a key';
    if (key === undefined || key === 'q') throw cancelled('Stopped before approval. cpr made no changes.');
  }
}

async function respondedElsewhere(
  { pollMs }: Context,
  gateway: Gateway,
  run: RunRef,
  signal: AbortSignal,
): Promise<Decision> {
  while (!signal.aborted) {
    await sleepUnlessAborted(pollMs, signal);
    // Ignore a failed query: the next poll may succeed.
    const state = await gateway.state(run).catch(() => undefined);
    if (state && state.phase !== 'waiting-for-approval') return 'elsewhere';
  }
  throw cancelled();
}
