import { redact } from '../../common/redact.ts';
import { joinEntries, type LogLine, parseLogLine } from './log-line.ts';

const fatalText =
  /^(?:panic: |fatal error: |Error: |error: |flag provided but not defined|invalid value )|^command failed/;
/** An error further from the end of the log is probably unrelated to the exit. */
const LAST_LINES = 10;

/** The line that explains why a program exited, given the end of its log. Undefined if there is none. */
export function exitErrorIn(texts: readonly string[]): string | undefined {
  const lines = joinEntries(texts.filter((text) => text.trim() !== '')).map(parseLogLine);
  const last = lines.slice(-LAST_LINES);
  const found =
    lines.findLast(isFatal) ??
    last.findLast(({ level }) => level === 'error') ??
    last.slice(-1).find(({ level }) => level === 'plain');
  return found && redact(withReason(found, lines), 600);
}

/** Like `exitErrorIn`, for a program that may not have exited. */
export function fatalErrorIn(texts: readonly string[]): string | undefined {
  return texts.map(parseLogLine).some(isFatal) ? exitErrorIn(texts) : undefined;
}

function isFatal({ level, message }: LogLine): boolean {
  return level === 'fatal' || fatalText.test(message);
}

/** A controller that loses its Lease logs the reason separately, as does an API server that cannot connect to etcd. */
function withReason(fatal: LogLine, lines: LogLine[]): string {
  if (fatal.message.endsWith('context deadline exceeded')) {
    const attempt = lines.findLast(
      ({ message }) => message.startsWith('connection error: ') && !message.includes('canceled'),
    );
    if (attempt && attempt !== fatal) return `${fatal.message}: ${attempt.message}`;
  }
  if (!/leaderelection lost/i.test(fatal.message)) return fatal.message;
  const reason = lines.findLast(
    ({ level, statement }) => level === 'error' && statement.startsWith('leaderelection'),
  );
  return reason && reason !== fatal ? `${fatal.message}: ${reason.message}` : fatal.message;
}
