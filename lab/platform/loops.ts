import { messageOf } from '../../domain/text.ts';
import { sleepUnlessAborted } from '../../lib/wait.ts';
import type { Lab } from '../handle.ts';

export interface LoopContext {
  lab: Lab;
  now: Date;
  /** Writes a line to `platform.log` in the lab's directory. */
  log: (text: string) => void;
}

/** A stand-in for one of the platform's controllers. */
export interface Loop {
  name: string;
  /** From the end of one step to the start of the next. */
  everyMs: number;
  /** May throw, for example if the API is down. The next step retries. */
  step(context: LoopContext): Promise<void>;
}

export interface LoopsOptions {
  lab: Lab;
  signal: AbortSignal;
  write: (line: string) => void;
}

/** Runs all loops until the signal aborts. */
export async function runLoops(loops: readonly Loop[], { lab, signal, write }: LoopsOptions): Promise<void> {
  await Promise.all(
    loops.map((loop) => {
      const log = (text: string) => write(`${new Date().toISOString()} ${loop.name}: ${text}`);
      return repeat(() => loop.step({ lab, log, now: new Date() }), { everyMs: loop.everyMs, signal, log });
    }),
  );
}

interface RepeatOptions {
  everyMs: number;
  signal: AbortSignal;
  log: (text: string) => void;
}

/** Repeats `work` until the signal aborts. Logs each new error, and the first success after an error. */
export async function repeat(
  work: () => Promise<void>,
  { everyMs, signal, log }: RepeatOptions,
): Promise<void> {
  let lastError = '';
  while (!signal.aborted) {
    try {
      await work();
      if (lastError !== '') log('recovered from the last error');
      lastError = '';
    } catch (error) {
      const text = messageOf(error);
      if (text !== lastError) log(text);
      lastError = text;
    }
    await sleepUnlessAborted(everyMs, signal);
  }
}
