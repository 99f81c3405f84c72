import { Option } from 'commander';
import { type DifferenceChoices, validateDifferenceChoices } from '../../../domain/run/choices/difference.ts';
import type { RestoreChoices } from '../../../domain/run/choices/restore.ts';
import type { RecoveryRequest } from '../../../domain/run/run.ts';
import type { CprCommand } from '../../declare-command.ts';
import { failure } from '../../failure.ts';
import { collect, flagOf, restoreChoices, restoreRunbook } from './restore-options.ts';

const revertRunbook = 'ConfigurationRollback';

function idsOption(flags: string, description: string): Option {
  return new Option(flags, description)
    .argParser(collect)
    .conflicts(['way', 'snapshot', 'intact', 'setBack', 'off']);
}

export function addDifferenceOptions(command: CprCommand): CprCommand {
  return command
    .optionsGroup(`To revert edits that broke a master (runbook ${revertRunbook}):`)
    .addOption(
      idsOption(
        '--keep <ids>',
        'Do not revert these edits, because they are deliberate. The diagnosis shows an ID for each edit. Separate IDs with commas',
      ),
    )
    .addOption(
      idsOption(
        '--revert <ids>',
        'Revert exactly the edits with these IDs, even those that cpr would leave alone because reverting them could do harm',
      ),
    )
    .optionsGroup('Options:');
}

/** Returns undefined if neither option was given. */
function differenceChoices(options: DifferenceChoices & { runbook?: string }): DifferenceChoices | undefined {
  const { keep, revert, runbook = revertRunbook } = options;
  if (!keep && !revert) return undefined;
  const choices = { ...(keep && { keep }), ...(revert && { revert }) };
  const fault =
    runbook === revertRunbook
      ? validateDifferenceChoices(choices, flagOf)
      : `--keep and --revert apply only to ${revertRunbook}`;
  if (fault === undefined) return choices;
  throw failure('BadUsage', {
    what: `${fault}.`,
    next: `See \`cpr explain ${revertRunbook}\` for these options.`,
  });
}

/** The runbook that the restore or configuration options select, with their values. */
export function choicesOf(
  options: RestoreChoices & DifferenceChoices & { runbook?: string },
): ({ runbook: string } & Pick<RecoveryRequest, 'restore' | 'differences'>) | undefined {
  const [restore, differences] = [restoreChoices(options), differenceChoices(options)];
  return restore
    ? { runbook: restoreRunbook, restore }
    : differences && { runbook: revertRunbook, differences };
}
