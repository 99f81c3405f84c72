import { messageOf } from '../../domain/text.ts';
import { during, type Progress, type StepOptions } from '../../lib/progress.ts';
import { PermanentFailure, poll } from '../../lib/wait.ts';

export interface WaitOptions {
  withinMs: number;
  everyMs?: number;
  signal?: AbortSignal | undefined;
}

/** Multiplies one of the lab's time limits by `CPR_LAB_TIMEOUT_FACTOR`, which a slow or emulated machine sets. */
export function scaled(ms: number, env: NodeJS.ProcessEnv = process.env): number {
  const text = env['CPR_LAB_TIMEOUT_FACTOR'] || '1';
  if (Number(text) >= 1 && Number(text) <= 100) return ms * Number(text);
  throw new Error(`CPR_LAB_TIMEOUT_FACTOR: expected a number from 1 to 100, got ${text}.`);
}

/**
 * Waits until `probe` returns `true`. Any other result describes what is missing and is included in the timeout error.
 * A probe that throws is retried, because a starting control plane returns errors.
 */
export async function waitUntil(
  what: string,
  probe: () => Promise<true | string>,
  { withinMs, everyMs = 500, signal }: WaitOptions,
): Promise<void> {
  const check = () => {
    signal?.throwIfAborted();
    return probe().catch((error: unknown) => {
      if (error instanceof PermanentFailure) throw error;
      return messageOf(error);
    });
  };
  const last = await poll(check, {
    until: (result) => result === true,
    timeoutMs: scaled(withinMs),
    // On a slow machine, frequent probes would take the processor from what they wait for.
    everyMs: scaled(everyMs),
    signal,
  });
  if (last !== true)
    throw new Error(`${what}: timed out after ${scaled(withinMs) / 1000} s; last seen: ${last}`);
}

/** Runs `waitUntil` as a progress step. */
export async function showWaiting(
  progress: Progress,
  what: string,
  probe: () => Promise<true | string>,
  options: WaitOptions & StepOptions,
): Promise<void> {
  await during(progress, what, () => waitUntil(what, probe, options), options);
}
