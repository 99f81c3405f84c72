import { cut, formatDuration } from '../domain/text.ts';
import { liveLine } from './live-line.ts';
import { styleFor } from './style.ts';

/** Progress reporter for long-running work. */
export interface Progress {
  /** Starts a step. `usually` is its typical duration, such as "2 min". */
  step(text: string, options?: StepOptions): Step;
  /** Prints a message that is not part of a step. */
  say(text: string): void;
}

/** Options of work that reports its progress and can be interrupted. */
export interface TaskOptions {
  progress: Progress;
  signal?: AbortSignal | undefined;
}

export interface StepOptions {
  usually?: string;
}

/** The first call to `done` or `fail` completes the step. Later calls are ignored. */
export interface Step {
  /** Reports progress, such as "package 812 of 1900". */
  update(text: string): void;
  done(text?: string): void;
  fail(text?: string): void;
}

/** The part of a terminal stream that the reporter needs. */
export interface Output {
  write(text: string): unknown;
  isTTY?: boolean;
  columns?: number;
}

interface ReporterOptions {
  output?: Output;
  env?: NodeJS.ProcessEnv;
  /** Milliseconds; a test passes its own clock. */
  now?: () => number;
}

interface Active {
  text: string;
  detail: string;
  usually: string | undefined;
  since: number;
}

const REDRAW_MS = 200;
/** Without a terminal, long steps log periodically so that they do not appear hung. */
const PLAIN_REPEAT_MS = 30_000;

/** On a terminal, one line for each running step, redrawn in place; elsewhere plain lines. */
export function terminalProgress(options: ReporterOptions = {}): Progress {
  const output: Output = options.output ?? process.stderr;
  const env = options.env ?? process.env;
  const now = options.now ?? Date.now;
  const live = output.isTTY === true && env['TERM'] !== 'dumb';
  const style = styleFor(live && !env['NO_COLOR']);
  // The last column stays empty, because some terminals wrap as soon as it is filled.
  const width = () => (output.columns || 80) - 1;
  const screen = liveLine(
    { live, columns: Infinity, rows: Infinity, err: (text) => void output.write(text) },
    true,
    REDRAW_MS,
  );
  const running = new Set<Active>();
  const draw = () =>
    [...running].map((step) => style.dim(cut(describeStep(step, now()), width()))).join('\n');
  let stopDrawing: (() => void) | undefined;
  const redraw = (permanent?: string) => {
    stopDrawing?.();
    if (permanent !== undefined) screen.printAbove(permanent);
    stopDrawing = running.size > 0 ? screen.redraw(draw) : undefined;
  };
  return {
    say: (text) => screen.printAbove(text),
    step(text, { usually } = {}) {
      const step: Active = { text, detail: '', usually, since: now() };
      const spent = () => elapsed(now() - step.since);
      let loggedAt = step.since;
      running.add(step);
      const estimate = usually ? ` (usually ${usually})` : '';
      redraw(live ? undefined : `… ${text}${estimate}`);
      const end = (line: string) => {
        if (running.delete(step)) redraw(`${line}${live ? '' : ','} ${style.dim(spent())}`);
      };
      return {
        update(detail) {
          step.detail = detail;
          if (live || !running.has(step) || now() - loggedAt < PLAIN_REPEAT_MS) return;
          loggedAt = now();
          screen.printAbove(`  ${text}: ${detail}, ${spent()}`);
        },
        done: (last = text) => end(`${style.green('✓')} ${last}`),
        fail: (last = text) => end(`${style.red('✗')} ${style.bold(last)}`),
      };
    },
  };
}

/** Reports nothing. */
export function silentProgress(): Progress {
  const step: Step = { update() {}, done() {}, fail() {} };
  return { step: () => step, say() {} };
}

/** Runs `work` as one step: done when it returns, failed when it throws. */
export async function during<T>(
  progress: Progress,
  text: string,
  work: (step: Step) => Promise<T>,
  options: StepOptions = {},
): Promise<T> {
  const step = progress.step(text, options);
  try {
    const result = await work(step);
    step.done();
    return result;
  } catch (error) {
    step.fail();
    throw error;
  }
}

/** Like `formatDuration`, with tenths of a second below a minute: "3.4 s", "2 min 05 s". */
export function elapsed(ms: number): string {
  return ms < 60_000 ? `${(Math.floor(ms / 100) / 10).toFixed(1)} s` : formatDuration(ms);
}

function describeStep(step: Active, now: number): string {
  const detail = step.detail ? `: ${step.detail}` : '';
  const usually = step.usually ? `, usually ${step.usually}` : '';
  return `… ${step.text}${detail}  ${elapsed(now - step.since)}${usually}`;
}
