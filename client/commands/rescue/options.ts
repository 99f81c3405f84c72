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
    .optionsGroup(`Total loss options (for ${rebuildRunbook}, on one blank machine):`)
    .addOption(
      new Option(
        '--from <backup>',
        'Backup to rebuild from: its file, or the directory or s3://bucket/prefix that contains it',
      ).conflicts([...repairOptions, 'replace', 'saveKubeconfig']),
    )
    .option('--backup-key <file>', "The backup's private key, which stays on this machine")
    .option('--run <id>', 'Use the backup made by this run (default: the latest)')
    .option('--endpoint <url>', 'S3 endpoint (default: AWS_ENDPOINT_URL, or Amazon S3)')
    .option('--region <name>', 'S3 region (default: as for the AWS CLI, or us-east-1)')
    .optionsGroup('Options:');
}
