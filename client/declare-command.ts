import { Command, type Help, InvalidArgumentError, Option } from 'commander';
import { durationExamples, parseDuration } from '../worker/config/schema/duration.ts';
import type { Context } from './context.ts';
import type { ExitCode } from './exit-codes.ts';
import { CommandsFirstHelp } from './help.ts';

/** Returns the exit code, or nothing on success. */
type Handler<Args extends unknown[]> = (context: Context, ...args: Args) => Promise<ExitCode | void>;

/** Calls the handler of the selected command with a context, and records its exit code. */
export type RunHandler = (command: Command, handler: Handler<[]>) => Promise<void>;

/** Adds a command to its parent. This runs on every start, so import heavy modules only in the handler. */
export type Declare = (parent: CprCommand) => void;

export class CprCommand extends Command {
  readonly #run: RunHandler;

  constructor(name: string | undefined, run: RunHandler) {
    super(name);
    this.#run = run;
    this.helpOption('-h, --help', 'Show help').helpCommand(false);
  }

  override createCommand(name?: string): CprCommand {
    return new CprCommand(name, this.#run);
  }

  override createHelp(): Help {
    if (this.commands.length === 0) return super.createHelp();
    return Object.assign(new CommandsFirstHelp(), this.configureHelp());
  }

  /** Puts each description in a comment above its command, as kubectl does, so that examples fit 80 columns. */
  examples(...lines: [command: string, meaning: string][]): this {
    const blocks = lines.map(([command, meaning]) =>
      meaning === '' ? `  ${command}` : `  # ${meaning}\n  ${command}`,
    );
    return this.addHelpText('after', `\nExamples:\n${blocks.join('\n\n')}`);
  }

  /** Like `action`, but the handler also receives the context. */
  handle<Args extends unknown[]>(handler: Handler<Args>): this {
    return this.action((...args: Args) => this.#run(this, (context) => handler(context, ...args)));
  }
}

/** Finds a subcommand by its name or an alias. */
export function subcommandNamed(parent: Command, name: string): Command | undefined {
  return parent.commands.find((command) => command.name() === name || command.aliases().includes(name));
}

/** An option such as `--timeout 60s`, parsed into milliseconds. */
export function durationOption(
  flags: string,
  description: string,
  initial?: string,
  minimum?: string,
): Option {
  const parse = (value: string) => parseDurationArgument(value, minimum);
  const option = new Option(flags, description).argParser(parse);
  return initial === undefined ? option : option.default(parse(initial), initial);
}

/** Returns milliseconds, or throws the error that commander shows for an invalid argument. */
export function parseDurationArgument(value: string, minimum?: string): number {
  const ms = parseDuration(value);
  if (ms === undefined) throw new InvalidArgumentError(`Expected ${durationExamples}.`);
  if (ms === 0) throw new InvalidArgumentError('Expected a duration greater than zero.');
  if (minimum !== undefined && ms < (parseDuration(minimum) ?? 0))
    throw new InvalidArgumentError(`Expected at least ${minimum}.`);
  return ms;
}

export function parsePort(value: string): number {
  if (/^[1-9]\d*$/.test(value) && Number(value) <= 65_535) return Number(value);
  throw new InvalidArgumentError('Expected a port from 1 to 65535.');
}
