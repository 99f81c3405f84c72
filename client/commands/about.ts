import type { Command } from 'commander';
import { version } from '../../worker/version.ts';
import { type Declare, subcommandNamed } from '../declare-command.ts';
import { failure } from '../failure.ts';
import { printResult } from '../terminal/output.ts';

export const declareHelp: Declare = (program) => {
  program
    .command('help')
    .summary('Show the help of a command')
    .description('Show the options and examples of a command. This is the same as `cpr <command> --help`.')
    .argument('[command...]', 'Name of the command (default: list all commands)')
    .examples(['cpr help rescue', 'Show the help of a command'], ['cpr help snapshots restore', ''])
    .handle(async (_context, names: string[]) => names.reduce(requireSubcommand, program).outputHelp());
};

function requireSubcommand(parent: Command, name: string): Command {
  const found = subcommandNamed(parent, name);
  if (found) return found;
  // As with `--help`, the arguments of a command are ignored.
  if (parent.commands.length === 0) return parent;
  throw failure('BadUsage', {
    what: `Unknown command: ${name}.`,
    next: 'Run `cpr --help` to list commands. For a finding, an error or a guide, use `cpr explain <topic>`.',
  });
}

export const declareVersion: Declare = (program) => {
  program
    .command('version')
    .summary('Show the version')
    .description('Show the version of this installation of cpr. `cpr doctor` shows those of the workers.')
    .examples(['cpr version', 'Show the version'])
    .handle((context) => printResult(context, { data: { version: version() }, text: version }));
};
