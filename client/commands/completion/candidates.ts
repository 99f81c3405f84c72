import type { Argument, Command, Option } from 'commander';
import type { Context, KnownClusters } from '../../context.ts';

interface Position {
  command: Command;
  operands: string[];
  /** The option whose value is being typed. */
  option?: Option | undefined;
  config?: string;
}

/** The completions for the last of `words`, which may be empty. */
export async function candidatesFor(program: Command, words: string[], context: Context): Promise<string[]> {
  const prefix = words.at(-1) ?? '';
  const position = positionAfter(program, words.slice(0, -1));
  const { command, operands, option } = position;
  let all: readonly string[];
  if (option) all = await valuesOf(option, position, context);
  else if (prefix.startsWith('-')) all = optionsOf(command).flatMap(({ long }) => long ?? []);
  else if (command.commands.length > 0) all = command.commands.map((child) => child.name());
  else all = await valuesOf(command.registeredArguments[operands.length], position, context);
  return all.filter((candidate) => candidate.startsWith(prefix)).toSorted();
}

function positionAfter(program: Command, words: string[]): Position {
  const position: Position = { command: program, operands: [] };
  // bash splits `--option=value` into three words.
  for (const word of words.filter((each) => each !== '=')) {
    const { command, option } = position;
    const child = command.commands.find((each) => each.name() === word);
    position.option = undefined;
    if (option?.long === '--config') position.config = word;
    else if (option) continue;
    else if (word.startsWith('-'))
      position.option = optionsOf(command).find(
        ({ long, short, required }) => required && [long, short].includes(word),
      );
    else if (child) position.command = child;
    else position.operands.push(word);
  }
  return position;
}

function optionsOf(command: Command): Option[] {
  const help = command.createHelp();
  return [...help.visibleOptions(command), ...help.visibleGlobalOptions(command)].filter(
    ({ long }, index, all) => all.findIndex((other) => other.long === long) === index,
  );
}

async function valuesOf(
  parameter: Argument | Option | undefined,
  { operands: [cluster = ''], config }: Position,
  context: Context,
): Promise<readonly string[]> {
  const name = parameter?.name();
  if (name !== 'cluster' && name !== 'node') return parameter?.argChoices ?? [];
  const masters = await mastersByCluster(config, context);
  return name === 'cluster' ? [...masters.keys()] : (masters.get(cluster) ?? []);
}

async function mastersByCluster(
  config: string | undefined,
  context: Context,
): Promise<KnownClusters['masters']> {
  const { readKnownClusters } = await import('../../inventory/known-clusters.ts');
  const { io, options } = context;
  const reading =
    config === undefined ? context.inventory() : readKnownClusters({ io, options: { ...options, config } });
  // An invalid inventory is reported by the command itself, not while it is being typed.
  return (await reading.catch(() => undefined))?.masters ?? new Map();
}
