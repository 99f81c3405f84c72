import type { Command } from 'commander';
import { choicesFault, type RestoreChoices, ways } from '../../../domain/etcd-quorum-restore/choices.ts';
import { failure } from '../../failure.ts';

export const restoreRunbook = 'EtcdQuorumRestore';

const collect = (value: string, before: string[] = []) => [
  ...before,
  ...value.split(',').map((name) => name.trim()),
];

export function addRestoreOptions(command: Command): Command {
  return command
    .optionsGroup(`When etcd has lost its quorum (each starts ${restoreRunbook}):`)
    .option(
      '--way <way>',
      `${ways.join(', ')} (default: the one that loses least); --node says from which master`,
    )
    .option('--snapshot <path>', 'restore this file on one of the masters')
    .option('--intact <masters>', 'their data of etcd was not set back', collect)
    .option(
      '--set-back <masters>',
      'their data may have been set back: a restored disk or VM, a copied directory',
      collect,
    )
    .option('--off <masters>', 'these machines are off and stay off; two people must sign that', collect)
    .optionsGroup('Options:');
}

/** Undefined: none of these options was given. */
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
      ? choicesFault(choices, flagOf)
      : `${flagOf(first[0])} is only for ${restoreRunbook}`;
  if (fault === undefined) return choices;
  throw failure('BadUsage', {
    what: `${fault}.`,
    next: `\`cpr explain ${restoreRunbook}\` says what each of them means.`,
  });
}

function flagOf(field: string): string {
  return `--${field.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`)}`;
}
