import {
  type RestoreChoices,
  restoreMethods,
  validateRestoreChoices,
} from '../../../domain/run/choices/restore.ts';
import type { CprCommand } from '../../declare-command.ts';
import { failure } from '../../failure.ts';

export const restoreRunbook = 'EtcdQuorumRestore';

export const collect = (value: string, before: string[] = []) => [
  ...before,
  ...value.split(',').map((name) => name.trim()),
];

export function addRestoreOptions(command: CprCommand): CprCommand {
  command
    .optionsGroup(`Quorum loss options (each selects ${restoreRunbook}):`)
    .option(
      '--way <way>',
      `Restore method: ${restoreMethods.join(', ')} (default: the one with the least data loss); --node selects the source master`,
    )
    .option('--snapshot <path>', 'Snapshot file to restore, located on one of the masters')
    .option(
      '--intact <masters>',
      'Masters whose etcd data has not been reverted to an earlier state',
      collect,
    );
  return addLostMasterOptions(command).optionsGroup('Options:');
}

export function addLostMasterOptions(command: CprCommand): CprCommand {
  return command
    .option(
      '--set-back <masters>',
      'Masters whose etcd data may have been reverted (restored disk or VM, copied directory)',
      collect,
    )
    .option(
      '--off <masters>',
      'Masters that are powered off and will stay off; the approvers sign off on this',
      collect,
    );
}

/** Returns undefined if none of these options was given. */
export function restoreChoices(options: RestoreChoices & { runbook?: string }): RestoreChoices | undefined {
  const { way, snapshot, intact, setBack, off, runbook = restoreRunbook } = options;
  const given = Object.entries({ way, snapshot, intact, setBack, off }).filter(
    ([, value]) => value !== undefined,
  );
  const [first] = given;
  if (!first) return undefined;
  const choices = Object.fromEntries(given);
  const fault =
    runbook === restoreRunbook
      ? validateRestoreChoices(choices, flagOf)
      : `${flagOf(first[0])} applies only to ${restoreRunbook}`;
  if (fault === undefined) return choices;
  throw failure('BadUsage', {
    what: `${fault}.`,
    next: `See \`cpr explain ${restoreRunbook}\` for these options.`,
  });
}

export function flagOf(field: string): string {
  return `--${field.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)}`;
}
