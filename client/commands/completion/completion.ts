import { Argument, Option } from 'commander';
import type { Declare } from '../../declare-command.ts';
import { candidatesFor } from './candidates.ts';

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
