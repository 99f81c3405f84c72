import { type Command, CommanderError } from 'commander';
import { listOf } from '../domain/text.ts';
import type { Context, GlobalOptions, Io, KnownClusters } from './context.ts';
import { type RunHandler, subcommandNamed } from './declare-command.ts';
import { type ExitCode, exitCodes } from './exit-codes.ts';
import { type CommandFailure, failure, failureFrom } from './failure.ts';
import type { Gateway } from './gateway.ts';
import { welcome } from './help.ts';
import { findTopics, readManual } from './manual.ts';
import { buildProgram } from './program.ts';
import { describeTarget } from './render/temporal-target.ts';
import { joinNonEmpty, labeled, printable, type Style, styleFor, wrapKeepingCode } from './render/text.ts';
import { printNote } from './terminal/output.ts';

const POLL_MS = 1000;

/** Dependencies that tests can replace. */
type Overrides = Partial<Pick<Context, 'pollMs' | 'connect' | 'inventory'>>;

/** Runs a command line and returns its exit code. Never throws: each error is printed here, once. */
export async function runCommandLine(
  argv: readonly string[],
  io: Io,
  overrides: Overrides = {},
): Promise<ExitCode> {
  if (argv.length === 0) {
    io.out(welcome);
    return exitCodes.done;
  }
  let exitCode: ExitCode = exitCodes.done;
  let options: GlobalOptions = { output: detectOutputFormat(argv), color: !argv.includes('--no-color') };
  const run: RunHandler = async (command, handler) => {
    options = command.optsWithGlobals<GlobalOptions>();
    const { context, close } = openContext(io, options, overrides);
    try {
      exitCode = (await handler(context)) ?? exitCodes.done;
    } finally {
      await close();
    }
  };
  const program = redirectOutput(io, buildProgram(run));
  try {
    await program.parseAsync(argv, { from: 'user' });
    return exitCode;
  } catch (error) {
    if (!(error instanceof CommanderError)) return printFailure(io, options, failureFrom(error));
    return error.exitCode === 0
      ? exitCodes.done
      : printFailure(io, options, usageFailure(error, selectedCommand(program)));
  }
}

function openContext(io: Io, options: GlobalOptions, overrides: Overrides) {
  const { profile, address } = options;
  const { env } = io;
  const openGateway = async () => {
    const temporal = await import('./temporal/gateway.ts');
    const { unlessMissing } = await import('./inventory/known-clusters.ts');
    const site = (await unlessMissing(context.inventory()))?.temporal;
    return temporal.openGateway({ profile, address, site, env, isDevServer });
  };
  /** If no server was configured, show which one is used: the default may be the wrong one. */
  const connectWithNote = async () => {
    const opened = await connect();
    const { assumed, ignored = [] } = opened.place;
    // Warn even with `-o json`, because a user who configured a codec expects encryption.
    for (const sentence of ignored)
      io.err(`${wrapKeepingCode(`Warning: the Temporal setting ${sentence}.`)}\n`);
    if (assumed)
      printNote(
        { io, options },
        `Using ${describeTarget(opened.place)}: ${assumed}.\nTo select a server, use --profile, --address, or \`temporal.profile\` in\nclusters.yaml.`,
      );
    return opened;
  };
  const { connect = openGateway, ...others } = overrides;
  let gateway: Promise<Gateway> | undefined;
  let inventory: KnownClusters | undefined;
  const context: Context = {
    io,
    options,
    pollMs: POLL_MS,
    runCommand: runCommandLine,
    // Do not cache a failed connection: a long-running server must be able to retry.
    connect: () =>
      (gateway ??= connectWithNote().catch((error: unknown) => {
        gateway = undefined;
        throw error;
      })),
    // A large inventory takes a while to parse, and some commands ask for it once for each cluster.
    inventory: async () => {
      const { readKnownClusters } = await import('./inventory/known-clusters.ts');
      return (inventory ??= await readKnownClusters({ io, options }));
    },
    ...others,
  };
  const close = async () => (await gateway?.catch(() => undefined))?.close();
  return { context, close };
}

async function isDevServer(address: string): Promise<boolean> {
  const [{ isHeld }, { devServerLockName }] = await Promise.all([
    import('../lib/locks.ts'),
    import('../worker/local-server/dev-lock.ts'),
  ]);
  return isHeld(devServerLockName(address));
}

/** Makes commander throw instead of exiting, and print help through `io`. `printFailure` prints the errors. */
function redirectOutput(io: Io, command: Command): Command {
  const width = Math.min(io.columns, 100);
  command.exitOverride().configureOutput({
    writeOut: (text) => io.out(text),
    writeErr: () => {},
    outputError: () => {},
    getOutHelpWidth: () => width,
    getErrHelpWidth: () => width,
    getOutHasColors: () => false,
  });
  for (const subcommand of command.commands) redirectOutput(io, subcommand);
  return command;
}

function usageFailure(error: CommanderError, command: Command): CommandFailure {
  const help = `\`${pathOf(command)} --help\``;
  const message = error.message.replace(/^error: /, '').trim();
  const what = `${message.charAt(0).toUpperCase()}${message.slice(1)}`;
  if (error.code !== 'commander.help' && error.code !== 'commander.unknownCommand')
    return failure('BadUsage', { what, next: `Run ${help} for usage.` });
  const names = command.commands.map((child) => child.name());
  const listed = command.parent
    ? `The commands of \`${pathOf(command)}\` are ${listOf(names)}. Run ${help} for usage.`
    : `Run ${help} to list commands.`;
  if (error.code === 'commander.help')
    return failure('BadUsage', { what: 'No command specified.', next: listed });
  // For `cpr restore`, `cpr snapshots restore` is a better suggestion than a name that is spelled similarly.
  const [unknown = ''] = command.args;
  const nested = command.commands.flatMap((child) => subcommandNamed(child, unknown) ?? []);
  if (nested.length === 0) return failure('BadUsage', { what, next: listed });
  const suggestions = nested.map((one) => `\`${pathOf(one)}\``).join(' or ');
  return failure('BadUsage', {
    what: `Unknown command '${unknown}'`,
    next: `Did you mean ${suggestions}? ${listed}`,
  });
}

/** The innermost command that was recognized before parsing failed. */
function selectedCommand(command: Command): Command {
  const child = subcommandNamed(command, command.args[0] ?? '');
  return child ? selectedCommand(child) : command;
}

function pathOf(command: Command): string {
  return command.parent ? `${pathOf(command.parent)} ${command.name()}` : command.name();
}

/** Runs before option parsing, so that parse errors also use the requested format. */
function detectOutputFormat(argv: readonly string[]): GlobalOptions['output'] {
  const match = /(?:^|\s)(?:-o|--output)[=\s]?(json|yaml)\b/.exec(argv.join(' '));
  return (match?.[1] as 'json' | 'yaml' | undefined) ?? 'text';
}

/** Prints a failure to stderr in the requested format, and returns its exit code. */
function printFailure(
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
