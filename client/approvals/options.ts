import { type CprCommand, durationOption } from '../declare-command.ts';

const keyOption = [
  '--key <file>',
  'Key for signed approvals: a private key, or the .pub file of a key in ssh-agent (default: CPR_SIGNING_KEY, or the only key in ssh-agent)',
] as const;

/** Options of every command that sends a message to a run. */
export interface StatementOptions {
  by?: string | undefined;
  reason?: string;
  key?: string | undefined;
  /** Milliseconds until the statement expires. */
  expires: number;
  print?: boolean;
  from?: string;
}

/** Omits `--reason`, which is not always required. The default expiry allows time to copy to another machine. */
export function addStatementOptions(command: CprCommand): CprCommand {
  return command
    .option(
      '--by <name>',
      'Your name, recorded in the report (default: CPR_USER, or you@this-host; for signed approvals, the key owner)',
    )
    .option(...keyOption)
    .addOption(durationOption('--expires <duration>', 'How long the request stays valid', '10m'))
    .option('--print', 'Print JSON to paste into the Temporal Web UI instead of sending it')
    .option(
      '--from <file>',
      'Read the JSON that you copied from the Web UI from this file (- for stdin), and print it completed and signed. This needs no connection to Temporal',
    );
}

export interface PauseCommandOptions {
  all?: boolean;
  reason: string;
  by?: string;
  key?: string;
}

export function addPauseOptions(command: CprCommand, who: string): CprCommand {
  return command
    .argument('[cluster]', 'Cluster name from the inventory')
    .option('--all', 'Apply to each cluster in the inventory, one at a time')
    .requiredOption('--reason <text>', 'Reason, shown to anyone whose run is paused')
    .option(...keyOption)
    .option('--by <name>', `${who} (default: CPR_USER, or you@this-host)`);
}
