import { access, constants, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { unknown } from '../../domain/cluster/reading.ts';
import { diagnose } from '../../domain/diagnosis/diagnose.ts';
import { gapsIn } from './gaps.ts';
import {
  type GatheredObservation,
  observationFile,
  parseGatheredObservation,
  requirePrintable,
} from './gathered-observation.ts';
import { dropBroken } from './observe/broken.ts';
import { etcdObservationOf } from './observe/etcd.ts';
import { resolveObfuscation } from './observe/obfuscated.ts';
import { observationOf } from './observe/observation.ts';
import { collect, type Collected, isEmpty } from './read/collect.ts';
import { entriesOf } from './read/entries.ts';
import type { ReadHooks } from './read/entry.ts';
import type { UnsupportedFormat } from './read/formats/format.ts';
import { defaultLimits, type Limits, mustGatherError } from './read/limits.ts';
import { trackUsage } from './read/usage.ts';

export interface MustGatherResult extends GatheredObservation {
  /** What could not be read, and why. */
  damage: string[];
  /** Bytes read from disk. */
  bytes: number;
}

/** Reads a must-gather as an observation of its cluster. */
export async function readMustGather(
  path: string,
  hooks: Pick<ReadHooks, 'signal' | 'progress'>,
  limits = defaultLimits,
): Promise<MustGatherResult> {
  await requireReadable(path);
  const found = await findMustGather(path, hooks, limits);
  requireOne(path, found);
  const { collected, damage, bytes } = found;
  return { ...observationIn(collected, (what) => void damage.push(what)), damage, bytes };
}

/** Uses the observation saved by `cpr gather`, if any. Otherwise builds one from the standard must-gather files. */
function observationIn(collected: Collected, damaged: ReadHooks['damaged']): GatheredObservation {
  try {
    if (collected.look !== undefined) {
      const gathered = parseGatheredObservation(collected.look);
      // A file that was edited or written by another version may lack fields that a diagnosis needs.
      const findings = diagnose(gathered.observation, gathered.open, gathered.etcd);
      gapsIn(gathered, findings);
      requirePrintable(findings);
      return gathered;
    }
  } catch {
    damaged(`${observationFile}: not readable by this version of cpr, so the other files were used instead`);
  }
  dropBroken(collected, damaged);
  resolveObfuscation(collected, damaged);
  const observation = observationOf(collected);
  const etcd = etcdObservationOf(collected, observation);
  const open = unknown('a must-gather does not show which recoveries are open', 'must-gather');
  return { observation, open, ...(etcd ? { etcd } : {}) };
}

async function requireReadable(path: string): Promise<void> {
  try {
    await access(path, constants.R_OK);
  } catch (error) {
    const { code = '' } = error as NodeJS.ErrnoException;
    if (code === 'EACCES')
      throw mustGatherError(
        `Permission denied reading ${path}.`,
        'Ask the owner for access, or make a copy with sudo.',
      );
    throw mustGatherError(
      code === 'ENOENT' ? `${path} does not exist.` : `${path} cannot be read (${code}).`,
      'Specify the directory or archive that `oc adm must-gather` created.',
    );
  }
}

function requireOne(path: string, { collected, damage, unsupported }: Found): void {
  const { gatherings, archives, clusters } = collected;
  const several = [[...archives], [...gatherings], [...clusters.values()]].find(({ length }) => length > 1);
  if (several)
    throw mustGatherError(
      `${path} contains more than one must-gather.`,
      `Extract it if it is an archive, then specify one of these: ${several.slice(0, 5).join(', ')}.`,
    );
  if (!isEmpty(collected)) return;
  if (unsupported) throw unsupportedError(path, unsupported);
  const firstDamage = damage[0] === undefined ? '' : ` (${damage[0]})`;
  throw mustGatherError(
    `No must-gather found in ${path}${firstDamage}.`,
    'A must-gather has directories such as cluster-scoped-resources and namespaces. Create one with `oc adm must-gather`.',
  );
}

/** The name of an inner file comes from the archive, so it stays out of the command that users paste. */
function unsupportedError(path: string, { path: inner, error }: NonNullable<Found['unsupported']>): Error {
  const how =
    inner === ''
      ? `Extract it with \`${error.command} ${path}\``
      : `Extract any archive around it, and that file with \`${error.command}\``;
  return mustGatherError(
    `${join(path, inner)} cannot be read: ${error.message}.`,
    `${how}, then specify the directory.`,
  );
}

interface Found {
  collected: Collected;
  /** What could not be read, and why. */
  damage: string[];
  /** Bytes read from disk. */
  bytes: number;
  /** The first file that another program has to extract. `path` is empty for the outermost archive. */
  unsupported?: { path: string; error: UnsupportedFormat };
}

/**
 * Collects the outermost must-gather. An inner archive is opened only if no must-gather was found outside it,
 * because otherwise it is usually a copy or an earlier state of the cluster. Each level of nesting takes one
 * pass.
 */
async function findMustGather(
  path: string,
  { signal, progress }: Pick<ReadHooks, 'signal' | 'progress'>,
  limits: Limits,
): Promise<Found> {
  const outermost = (await stat(path)).isDirectory() ? 0 : 1;
  for (let maxDepth = outermost; ; maxDepth += 1) {
    const usage = trackUsage(path, limits);
    const found: Omit<Found, 'collected'> = { damage: [], bytes: 0 };
    const hooks: ReadHooks = {
      signal: AbortSignal.any([signal, usage.signal]),
      progress: (bytes, of) => progress((found.bytes = bytes), of),
      damaged: (what) => void found.damage.push(what),
      unsupported: (inner, error) => void (found.unsupported ??= { path: inner, error }),
    };
    const collected = await collect(entriesOf(path, { hooks, usage, maxDepth }), hooks.damaged);
    if (!isEmpty(collected) || usage.deepest() < maxDepth) return { ...found, collected };
  }
}
