import type { GlobalOptions, Io } from '../context.ts';
import type { ExitCode } from '../exit-codes.ts';
import type { CommandFailure } from '../failure.ts';
import { findTopics, readManual } from '../manual.ts';
import { labeled } from '../render/labeled.ts';
import { joinNonEmpty, printable, type Style, styleFor, wrapKeepingCode } from '../render/text.ts';

/** Prints a failure to stderr in the requested format, and returns its exit code. */
export function printFailure(
  io: Io,
  { output, color }: Pick<GlobalOptions, 'output' | 'color'>,
  error: CommandFailure,
): ExitCode {
  const { what, where, next, reason } = error.text;
  if (output === 'json' || output === 'yaml') {
    // JSON is valid YAML, so printing an error does not depend on the YAML library.
    const data = { error: { code: error.code, exitCode: error.exitCode, what, where, next, reason } };
    io.err(`${JSON.stringify(data, null, 2)}\n`);
    return error.exitCode;
  }
  io.err(`${errorText(error, styleFor(io.color && color), io.live)}\n`);
  if (io.env['CPR_DEBUG'] && error.cause instanceof Error) io.err(`${error.cause.stack ?? ''}\n`);
  return error.exitCode;
}

/** Outside a terminal the message is not wrapped, so that it can be searched for in logs. */
function errorText({ code, text }: CommandFailure, style: Style, live: boolean): string {
  const { what, where = '', next = '', reason = '' } = text;
  const [first = '', ...rest] = printable(what).split('\n');
  const message = code === 'Cancelled' ? first : `Error: ${first}`;
  const isExplained = reason !== '' && findTopics(readManual(), reason).length > 0;
  return joinNonEmpty([
    style.red(live ? wrapKeepingCode(message) : message),
    ...rest.map((line) => (live ? wrapKeepingCode(line, '  ') : `  ${line}`)),
    labeled('Where', where, style),
    labeled('Reason', isExplained ? '' : reason, style),
    labeled('Next', next, style, isExplained ? [`cpr explain ${reason}`] : []),
  ]);
}
