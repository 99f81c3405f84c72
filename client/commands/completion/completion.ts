import { Argument, type Command, Option } from 'commander';
import type { Context, KnownClusters } from '../../context.ts';
import { type Declare, subcommandNamed } from '../../declare-command.ts';

/**
 * Each script passes the words up to the cursor, one per line, to the hidden option `--words`. The candidates therefore
 * follow upgrades and the inventory. Without candidates the shell completes file names.
 */
const scripts = {
  bash: String.raw`_cpr() {
    local IFS=$'\n'
    mapfile -t COMPREPLY < <(cpr completion bash --words="${'$'}{COMP_WORDS[*]:1:COMP_CWORD}" 2>/dev/null)
}
complete -o default -F _cpr cpr`,
  zsh: String.raw`#compdef cpr
_cpr() {
    local -a candidates
    candidates=(${'$'}{(f)"$(cpr completion zsh --words="${'$'}{(F)words[2,CURRENT]}" 2>/dev/null)"})
    if (( $#candidates )); then compadd -a candidates; else _files; fi
}
compdef _cpr cpr`,
  fish: String.raw`function __cpr_complete
    set -l words (commandline -opc)[2..] (commandline -ct)
    cpr completion fish --words=(string join \n -- $words | string collect -N) 2>/dev/null | string match -r .+
    or __fish_complete_path (commandline -ct)
end
complete -c cpr -f -a '(__cpr_complete)'`,
};

export const declareCompletion: Declare = (parent) => {
  parent
    .command('completion')
    .summary('Print a shell completion script')
    .description(
      'Print a script that completes commands, options, option values, and the names of clusters and masters in the inventory.',
    )
    .addArgument(new Argument('<shell>', 'Shell').choices(Object.keys(scripts)))
    .addOption(new Option('--words <lines>').hideHelp())
    .examples(
      ['source <(cpr completion bash)', 'Enable completion in bash; add this line to ~/.bashrc to keep it'],
      ['source <(cpr completion zsh)', 'The same in zsh, after compinit'],
      ['cpr completion fish > ~/.config/fish/completions/cpr.fish', 'Install it for fish'],
    )
    .handle(async (context, shell: keyof typeof scripts, { words }: { words?: string }) => {
      // fish ends the last word with a newline.
      const typed = (shell === 'fish' ? words?.replace(/\n$/, '') : words)?.split('\n');
      const lines = typed ? await candidatesFor(parent, typed, context) : [scripts[shell]];
      context.io.out(lines.map((line) => `${line}\n`).join(''));
    });
};

interface Position {
  command: Command;
  operands: string[];
  /** The option whose value is being typed. */
  option?: Option | undefined;
  config?: string;
}

/** The completions for the last of `words`, which may be empty. */
async function candidatesFor(program: Command, words: string[], context: Context): Promise<string[]> {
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
    const child = subcommandNamed(command, word);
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
