import { isIP } from 'node:net';
import { runbooks } from '../../../domain/runbooks/index.ts';
import { failure } from '../../failure.ts';
import { knownNames } from '../../render/known-names.ts';
import { SHORT_DIGEST } from '../../render/view.ts';
import type { RescueRecord } from '../../rescue/state.ts';
import { choicesOf } from '../recover/difference-options.ts';
import { replacementOf } from '../recover/replace-options.ts';
import { requireName } from '../setup/options.ts';
import { rebuildRunbook, type RescueOptions } from './options.ts';

function badUsage(what: string, next: string): Error {
  return failure('BadUsage', { what, next });
}

/** Validates the options before any connection is made. */
export function validateOptions(hosts: string[], options: RescueOptions): void {
  const { local, name, runbook, digest } = options;
  if (hosts.length === 0 && !local)
    throw badUsage(
      'No master was named.',
      'Run `cpr rescue user@master`, or `cpr rescue --local` on the master itself.',
    );
  if (digest !== undefined && (digest.length < SHORT_DIGEST || !/^[0-9a-f]+$/i.test(digest)))
    throw badUsage(
      `--digest needs at least ${SHORT_DIGEST} hexadecimal digits.`,
      'Use --dry-run to see the plan and its digest.',
    );
  const known = runbooks.map((one) => one.name);
  if (runbook !== undefined && !known.includes(runbook))
    throw badUsage(`Unknown runbook: ${runbook}.`, knownNames('runbooks', runbook, known));
  if (options.off?.some((master) => isIP(master) !== 0))
    throw badUsage(
      '--off takes node names.',
      'If a master is listed by its address, name it by its node name instead.',
    );
  if (name !== undefined) requireName(name);
  choicesOf(options);
  replacementOf(options);
  validateRebuild(hosts, options);
}

function validateRebuild(
  hosts: string[],
  { from, backupKey, run, endpoint, region, local }: RescueOptions,
): void {
  const usage = 'Run `cpr rescue user@new-host --from BACKUP --backup-key FILE`.';
  if (from === undefined) {
    if ((backupKey ?? run ?? endpoint ?? region) !== undefined)
      throw badUsage('No backup was named with --from.', usage);
  } else if (backupKey === undefined) throw badUsage('--from requires --backup-key.', usage);
  else if (hosts.length + (local ? 1 : 0) > 1)
    throw badUsage(
      '--from takes one machine.',
      'Rebuild one master first. Then add the others with --replace.',
    );
}

/** A rebuild knows only one master, so it must not resume another repair. */
export function validateRebuildResume(
  { isRepairing, planned }: RescueRecord,
  { resolve }: RescueOptions,
): void {
  if (isRepairing && resolve !== 'discard' && !planned?.request.includes(`"${rebuildRunbook}"`))
    throw badUsage(
      'Another repair of this machine is unfinished.',
      'Remove --from and its options to resume it, or add `--resolve discard`.',
    );
}

/** Checks that the options are consistent with the state that an earlier rescue saved. */
export function validateResume(
  { isRepairing, isWatching, name }: RescueRecord,
  options: RescueOptions,
): void {
  const isUnfinished = isRepairing || (isWatching && options.resolve === 'discard');
  if (options.resolve !== undefined && !isUnfinished)
    throw badUsage('--resolve was given, but no repair of this cluster is unfinished.', 'Remove --resolve.');
  if ((isRepairing || isWatching) && (options.name ?? name) !== name)
    throw badUsage(`An unfinished repair knows this cluster as ${name}.`, 'Remove --name.');
  if (isRepairing && options.dryRun)
    throw failure('RescueRefused', {
      what: 'An approved repair is unfinished, so no other plan can be made.',
      next: 'Remove --dry-run to resume it, or use `--resolve abort` to roll it back.',
    });
}
