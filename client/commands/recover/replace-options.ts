import { Option } from 'commander';
import { ifDefined } from '../../../domain/if-defined.ts';
import { type ReplaceChoices, validateReplaceChoices } from '../../../domain/run/choices/replace.ts';
import type { CprCommand } from '../../declare-command.ts';
import { failure } from '../../failure.ts';
import { flagOf } from './restore-options.ts';

export interface ReplaceOptions extends ReplaceChoices {
  replace?: string;
}

/** The options that select or configure a repair. */
export const repairOptions = [
  'runbook',
  'node',
  'way',
  'snapshot',
  'intact',
  'setBack',
  'off',
  'keep',
  'revert',
];

/** Does not end the help group, so that the caller can add its own options to it. */
export function addReplaceOptions(command: CprCommand): CprCommand {
  return command
    .optionsGroup('To replace a dead master (runbook MasterReplacement):')
    .addOption(
      new Option(
        '--replace <master>',
        'Node name of the master to replace, because it is gone for good or was reinstalled',
      ).conflicts(repairOptions),
    )
    .option(
      '--with <host>',
      "On kubeadm, the address or host name of the blank machine that takes its place. The new node is named after that machine (default: the machine at the old master's address, which keeps the old node name)",
    );
}

/** Returns undefined without `--replace`. */
export function replacementOf({ replace: node, with: host, hostKey }: ReplaceOptions) {
  const replace: ReplaceChoices = {
    ...ifDefined({ with: host, hostKey }),
  };
  const [first] = Object.keys(replace);
  if (node === undefined && first === undefined) return undefined;
  const fault = node ? validateReplaceChoices(replace, flagOf) : '--replace must name a master';
  if (node && fault === undefined) return { runbook: 'MasterReplacement', node, replace };
  throw failure('BadUsage', {
    what: `${fault}.`,
    next: 'See `cpr explain MasterReplacement` for these options.',
  });
}
