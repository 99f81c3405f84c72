import type { RestoreChoices } from '../../../domain/run/restore-choices.ts';
import type { SshFlags } from '../../../rescue/ssh/routes.ts';
import { type CprCommand, parsePort } from '../../declare-command.ts';
import type { ReplaceOptions } from '../recover/replace-options.ts';

export const resolutions = ['retry', 'skip', 'abort', 'discard'] as const;

export interface RescueOptions extends SshFlags, RestoreChoices, ReplaceOptions {
  local?: boolean;
  name?: string;
  dryRun?: boolean;
  digest?: string;
  resolve?: (typeof resolutions)[number];
  takeOver?: boolean;
  saveKubeconfig?: string;
  confirmationWait?: number;
  runbook?: string;
  node?: string;
  breakGlass?: boolean;
}

export function addSshOptions(command: CprCommand): CprCommand {
  return command
    .optionsGroup('SSH options (as in ssh):')
    .option('-i, --identity <file>', 'Private key', (file: string, files?: string[]) => [
      ...(files ?? []),
      file,
    ])
    .option('-F, --ssh-config <file>', 'Configuration file (default: ~/.ssh/config)')
    .option('-J, --jump <host>', 'Jump host')
    .option('-p, --port <port>', 'Port', (value) => String(parsePort(value)))
    .optionsGroup('Options:');
}
