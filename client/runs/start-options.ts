import { type CprCommand, durationOption } from '../declare-command.ts';

/** Options of every command that starts a runbook. */
export interface StartOptions {
  node?: string;
  by?: string;
  dryRun?: boolean;
  breakGlass?: boolean;
  wait?: boolean;
  timeout?: number;
}

export function addStartOptions(command: CprCommand, node: string): CprCommand {
  return command
    .option('--node <name>', node)
    .option('--by <name>', 'Name of the requester (default: CPR_USER, or you@this-host)')
    .option('--dry-run', 'Show the plan without requesting approval or changing anything')
    .option('--wait', 'Follow the run until it finishes, not only until it needs approval')
    .addOption(durationOption('--timeout <duration>', 'Stop following after this time; the run continues'));
}
