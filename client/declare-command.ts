import { type Command, InvalidArgumentError, Option } from 'commander';
import { durationExamples, parseDuration } from '../worker/config/duration.ts';
import type { Context } from './context.ts';
import type { ExitCode } from './exit-codes.ts';

/** Wraps a command handler for commander: supplies the context and records the exit code. */
export type WithContext = <Args extends unknown[]>(
  work: (context: Context, ...args: Args) => Promise<ExitCode>,
) => (...given: [...Args, Command]) => Promise<void>;

/** Adds a command to its parent. This runs on every start, so import heavy modules only in the handler. */
export type Declare = (parent: Command, withContext: WithContext) => void;

/** Puts each description in a comment above its command, as kubectl does, so that examples fit 80 columns. */
export function examples(...lines: [command: string, meaning: string][]): string {
  const blocks = lines.map(([command, meaning]) =>
    meaning === '' ? `  ${command}` : `  # ${meaning}\n  ${command}`,
  );
  return `\nExamples:\n${blocks.join('\n\n')}`;
}

/** An option such as `--timeout 60s`, parsed into milliseconds. */
export function durationOption(
  flags: string,
  description: string,
  initial?: string,
  minimum?: string,
): Option {
  const parse = (value: string) => {
    const ms = parseDuration(value);
    if (ms === undefined) throw new InvalidArgumentError(`Expected ${durationExamples}.`);
    if (ms === 0) throw new InvalidArgumentError('Expected a duration greater than zero.');
    if (minimum !== undefined && ms < (parseDuration(minimum) ?? 0))
      throw new InvalidArgumentError(`Expected at least ${minimum}.`);
    return ms;
  };
  const option = new Option(flags, description).argParser(parse);
  return initial === undefined ? option : option.default(parse(initial), initial);
}
