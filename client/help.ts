import { type Command, Help } from 'commander';
import { exitCodeMeanings } from './exit-codes.ts';
import { PAGE_WIDTH, wrap } from './render/text.ts';

export const introduction =
  'cpr repairs broken OpenShift and kubeadm control planes. It diagnoses the fault, shows a plan, and repairs nothing until you approve that plan.';

/** What `cpr` prints without arguments. Unlike the full help, it fits a terminal of 80 by 24 characters. */
export const welcome = `Usage: cpr <command> [options]

${wrap(introduction)}

If a cluster is down, repair it with only SSH access to its masters:
  cpr rescue <user>@<master>

If it is healthy, prepare for an outage with health checks and backups:
  cpr setup <cluster> --kubeconfig <file>

To see a recovery first, on a simulated cluster:
  cpr demo --simulated

Run "cpr --help" to list all commands, or "cpr explain rescue" for the guide.
`;

export const closingHelp = `
Exit codes:
${Object.entries(exitCodeMeanings)
  .map(([code, meaning]) => `  ${code}  ${meaning}`)
  .join('\n')}

Run "cpr <command> --help" for the options and examples of a command.
Run "cpr explain commands" for the command reference.`;

/** The help of a command that has subcommands. Commander lists those last, although they are what the reader wants. */
export class CommandsFirstHelp extends Help {
  override formatHelp(command: Command): string {
    const commands = this.groupItems(
      [...command.commands],
      this.visibleCommands(command),
      (child) => child.helpGroup() || 'Commands:',
    );
    const nameWidth = Math.max(...command.commands.map((child) => child.name().length));
    const options = command.parent ? this.visibleGlobalOptions(command) : this.visibleOptions(command);
    const flagsWidth = Math.max(...options.map((option) => this.optionTerm(option).length));
    return [
      `Usage: ${this.commandUsage(command).replace('[options] [command]', '<command> [options]')}\n`,
      `${this.boxWrap(this.commandDescription(command), this.helpWidth ?? PAGE_WIDTH)}\n`,
      ...[...commands].flatMap(([heading, children]) =>
        this.formatItemList(
          heading,
          children.map((child) =>
            this.formatItem(child.name(), nameWidth, this.subcommandDescription(child), this),
          ),
          this,
        ),
      ),
      ...this.formatItemList(
        'Global Options:',
        options.map((option) =>
          this.formatItem(this.optionTerm(option), flagsWidth, this.optionDescription(option), this),
        ),
        this,
      ),
    ].join('\n');
  }
}
