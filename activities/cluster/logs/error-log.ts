import { errorClassOf } from '../../../domain/cluster/host/error-classes.ts';
import type { LoggedError, Program } from '../../../domain/cluster/host/programs.ts';
import { redact } from '../../common/redact.ts';
import { joinEntries, parseLogLine } from './log-line.ts';

/** One program's warnings and errors by log statement. Its size is bounded, however long the log is. */
export interface ErrorLog {
  program: Program;
  /** Least recently logged first. `times` are as written in the log. */
  statements: Map<string, { message: string; times: string[] }>;
  /** The first lines of an entry that has not ended yet. */
  unfinished?: { time: string; lines: string[] } | undefined;
}

const MAX_STATEMENTS = 200;
const MAX_LINES = 20;
const MAX_TIMES = 500;
const MAX_REPORTED = 6;
const warningOrWorse = /^(?:[WEF]\d{4} |\{"level":"[wefp]|time="[^"]*" level=[wefp])/;
/** etcd logs this for each request to its gateway, through which cpr itself queries it. */
const causedByProbe = 'ignoring common name in gRPC-gateway proxy request';

export function createErrorLog(program: Program): ErrorLog {
  return { program, statements: new Map() };
}

/** Takes one line at a time. klog writes a value of several lines between `<` and `>`. */
export function recordError(log: ErrorLog, time: string, text: string): void {
  const { unfinished } = log;
  if (unfinished && /^(\t| {2}| >)/.test(text)) {
    const isEnd = text.startsWith(' >');
    if (isEnd || unfinished.lines.length < MAX_LINES) unfinished.lines.push(detached(text.slice(0, 1500)));
    if (isEnd && !text.endsWith('=<')) finishEntry(log);
    return;
  }
  finishEntry(log);
  if (!warningOrWorse.test(text) || text.includes(causedByProbe)) return;
  if (text.endsWith('=<')) log.unfinished = { time: detached(time), lines: [detached(text)] };
  else recordEntry(log, time, text);
}

function finishEntry(log: ErrorLog): void {
  if (log.unfinished) recordEntry(log, log.unfinished.time, joinEntries(log.unfinished.lines).join(' '));
  log.unfinished = undefined;
}

function recordEntry({ program, statements }: ErrorLog, time: string, text: string): void {
  const { statement, message } = parseLogLine(text.slice(0, 4000));
  // One statement can log both harmless and serious errors.
  const key = `${statement} ${errorClassOf({ program, message }) ?? ''}`;
  const times = statements.get(key)?.times ?? [];
  times.push(detached(time));
  if (times.length > 2 * MAX_TIMES) times.splice(0, MAX_TIMES);
  statements.delete(key);
  statements.set(key, { message, times });
  if (statements.size > MAX_STATEMENTS) statements.delete(statements.keys().next().value!);
}

/** A substring keeps the whole chunk of the file that it came from in memory. */
function detached(text: string): string {
  return Buffer.from(text).toString();
}

export interface ErrorWindow {
  /** Errors before this time are ignored. */
  fromMs: number;
  /** When the log was read. */
  untilMs: number;
  /** How much earlier than `untilMs` the log may really have been read. */
  toleranceMs?: number;
  parseTime?: (written: string) => number;
}

/** The most relevant errors in the window: those of a known class first, then the most recent. */
export function recentErrors(log: ErrorLog, window: ErrorWindow): LoggedError[] {
  finishEntry(log);
  const { program, statements } = log;
  const { fromMs, untilMs, toleranceMs = 0, parseTime = Date.parse } = window;
  const errors = [...statements.values()].flatMap(({ message, times: written }): LoggedError | [] => {
    const times = written.map((time) => parseTime(time)).filter((ms) => ms >= fromMs);
    if (times.length === 0) return [];
    const [first, last] = [Math.min(...times), Math.max(...times)];
    return {
      program,
      message: redact(message, 500),
      count: times.length,
      firstAt: new Date(first).toISOString(),
      lastAt: new Date(last).toISOString(),
      ongoing: untilMs - last <= toleranceMs + longestPauseMs(times),
    };
  });
  return errors
    .toSorted(
      (left, right) => relevanceOf(right) - relevanceOf(left) || right.lastAt.localeCompare(left.lastAt),
    )
    .slice(0, MAX_REPORTED);
}

function relevanceOf(error: LoggedError): number {
  return errorClassOf(error) === undefined ? 0 : 1;
}

/** Retries back off, so the next one can take twice as long as the longest pause so far. Backoff is capped at a minute. */
function longestPauseMs(times: number[]): number {
  const pauses = times.slice(1).map((time, index) => time - times[index]!);
  return Math.min(60_000, Math.max(10_000, 2 * Math.max(0, ...pauses)));
}
