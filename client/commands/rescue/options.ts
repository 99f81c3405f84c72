import { Option } from 'commander';
import type { DifferenceChoices } from '../../../domain/run/choices/difference.ts';
import type { RestoreChoices } from '../../../domain/run/choices/restore.ts';
import { type CprCommand, parsePort } from '../../declare-command.ts';
import type { SshFlags } from '../../rescue/ssh/routes.ts';
import { repairOptions, type ReplaceOptions } from '../recover/replace-options.ts';
import type { CopyOptions } from '../snapshots/find-copies.ts';

export const resolutions = ['retry', 'skip', 'abort', 'discard'] as const;

export interface RescueOptions
  extends SshFlags, RestoreChoices, DifferenceChoices, ReplaceOptions, CopyOptions {
  backupKey?: string;
  /** The value of `from` after the rebuild is complete. This is not a command-line flag. */
  rebuiltFrom?: string;
  local?: boolean;
  prepare?: boolean;
  name?: string;
  dryRun?: boolean;
  digest?: string;
  resolve?: (typeof resolutions)[number];
  takeOver?: boolean;
  saveKubeconfig?: string;
  confirmationWait?: number;
  timeout?: number;
  runbook?: string;
  node?: string;
  breakGlass?: boolean;
}

export function addSshOptions(command: CprCommand): CprCommand {
  return command
    .optionsGroup('SSH options (as in ssh):')
    .option('-i, --identity <file>', 'Private key to log in with', (file: string, files?: string[]) => [
      ...(files ?? []),
      file,
    ])
    .option('-F, --ssh-config <file>', 'SSH configuration file (default: ~/.ssh/config)')
    .option('-J, --jump <host>', 'Jump host through which to reach the masters')
    .option('-p, --port <port>', 'SSH port of the masters', (value) => String(parsePort(value)))
    .optionsGroup('Options:');
}

export const rebuildRunbook = 'ControlPlaneRebuild';

export function addRebuildOptions(command: CprCommand): CprCommand {
  return command
    .optionsGroup(`To rebuild after losing every master (runbook ${rebuildRunbook}):`)
    .addOption(
      new Option(
        '--from <backup>',
        'Rebuild the control plane from this backup, on the one blank machine that you name as the host. Give the backup file, or the directory or s3://bucket/prefix that contains it',
      ).conflicts([...repairOptions, 'replace', 'saveKubeconfig']),
    )
    .option('--backup-key <file>', 'Private key that decrypts the backup. It stays on this machine')
    .option(
      '--run <id>',
      'Backup to use, by its ID in the RUN column of `cpr snapshots list` (default: the latest)',
    )
    .option('--endpoint <url>', 'URL of the S3 server for --from (default: AWS_ENDPOINT_URL, or Amazon S3)')
    .option('--region <name>', 'S3 region for --from (default: as for the AWS CLI, or us-east-1)')
    .optionsGroup('Options:');
}
