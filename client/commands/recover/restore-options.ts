import {
  type RestoreChoices,
  type RestoreMethod,
  restoreMethods,
  validateRestoreChoices,
} from '../../../domain/run/choices/restore.ts';
import { listOf } from '../../../domain/text.ts';
import type { CprCommand } from '../../declare-command.ts';
import { failure } from '../../failure.ts';

export const restoreRunbook = 'EtcdQuorumRestore';

export const collect = (value: string, before: string[] = []) => [
  ...before,
  ...value.split(',').map((name) => name.trim()),
];

const methodTexts: Record<RestoreMethod, string> = {
  'as-they-are': 'starts the old members again',
  survivor: 'uses a member that still responds',
  copy: 'uses the newest data directory',
  database: "uses a member's database without its write-ahead log",
  snapshot: 'uses a snapshot file',
};

export function addRestoreOptions(command: CprCommand): CprCommand {
  const methods = restoreMethods.map((method) => `"${method}" ${methodTexts[method]}`);
  command
    .optionsGroup(`To restore etcd after most members have failed (runbook ${restoreRunbook}):`)
    .option(
      '--way <method>',
      `How to restore etcd: ${listOf(methods)}. Add --node to choose whose data is used (default: the method that loses the least data)`,
    )
    .option('--snapshot <path>', 'Absolute path of an etcd snapshot to restore, on any of the masters')
    .option(
      '--intact <masters>',
      'Confirm that nobody has replaced the etcd data of these masters with an older copy. Only then is a stopped member started with its data unchanged. Separate node names with commas',
      collect,
    );
  return addLostMasterOptions(command).optionsGroup('Options:');
}

export function addLostMasterOptions(command: CprCommand): CprCommand {
  return command
    .option(
      '--set-back <masters>',
      'State that the disk, VM or etcd directory of these masters may have been restored from an older copy. Their old members are not started again, but their data can be used. Separate node names with commas',
      collect,
    )
    .option(
      '--off <masters>',
      'Confirm that these unreachable masters are powered off and will stay off. This is required if most masters are unreachable, because they could form a second cluster. Separate node names with commas',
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
