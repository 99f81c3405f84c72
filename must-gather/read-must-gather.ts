import { access, constants, open as openFile, stat } from 'node:fs/promises';
import { unknown } from '../domain/cluster/reading.ts';
import { diagnose } from '../domain/diagnosis/diagnose.ts';
import { gapsIn } from './gaps.ts';
import {
  type GatheredObservation,
  observationFile,
  parseGatheredObservation,
} from './gathered-observation.ts';
import { dropBroken } from './observe/broken.ts';
import { etcdObservationOf } from './observe/etcd.ts';
import { observationOf } from './observe/observation.ts';
import { entriesOfArchive } from './read/archive.ts';
import { collect, type Collected, isEmpty } from './read/collect.ts';
import { entriesOfDirectory } from './read/directory.ts';
import type { ReadHooks } from './read/entry.ts';

export interface MustGatherResult extends GatheredObservation {
  /** What could not be read, and why. */
  damage: string[];
  /** Bytes read from disk. */
  bytes: number;
}

/** The path contains no must-gather, or more than one. */
function mustGatherError(what: string, next: string): Error {
  return Object.assign(new Error(what), { name: 'MustGatherError', next });
}

/** Reads a must-gather as an observation of its cluster. */
export async function readMustGather(
  path: string,
  { signal, progress }: Pick<ReadHooks, 'signal' | 'progress'>,
): Promise<MustGatherResult> {
  const damage: string[] = [];
  let bytes = 0;
  const watch: ReadHooks = {
    signal,
    progress: (read, of) => progress((bytes = read), of),
    damaged: (what) => void damage.push(what),
  };
  const entries = (await isDirectory(path)) ? entriesOfDirectory(path, watch) : entriesOfArchive(path, watch);
  const collected = await collect(entries, watch.damaged);
  await requireOne(path, collected, damage);
  return { ...observationIn(collected, watch), damage, bytes };
}

/** Uses the observation saved by `cpr gather`, if any. Otherwise builds one from the standard must-gather files. */
function observationIn(collected: Collected, { damaged }: ReadHooks): GatheredObservation {
  try {
    if (collected.look !== undefined) {
      const gathered = parseGatheredObservation(collected.look);
      // A file that was edited or written by another version may lack fields that a diagnosis needs.
      gapsIn(gathered, diagnose(gathered.observation, gathered.open, gathered.etcd));
      return gathered;
    }
  } catch {
    damaged(`${observationFile}: not readable by this version of cpr, so the other files were used instead`);
  }
  dropBroken(collected, damaged);
  const observation = observationOf(collected);
  const etcd = etcdObservationOf(collected, observation);
  const open = unknown('a must-gather does not show which recoveries are open', 'must-gather');
  return { observation, open, ...(etcd ? { etcd } : {}) };
}

async function isDirectory(path: string): Promise<boolean> {
  try {
    await access(path, constants.R_OK);
    return (await stat(path)).isDirectory();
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

async function requireOne(path: string, collected: Collected, damage: string[]): Promise<void> {
  const { gatherings, clusters } = collected;
  const several = gatherings.size > 1 ? [...gatherings] : [...clusters.values()];
  if (several.length > 1)
    throw mustGatherError(
      `${path} contains more than one must-gather.`,
      `Extract it if it is an archive, then specify one of these directories: ${several.slice(0, 5).join(', ')}.`,
    );
  if (!isEmpty(collected)) return;
  const unpack = await unpackerOf(path);
  const because = damage[0] === undefined ? '' : ` (${damage[0]})`;
  const inner = undefined;
  throw mustGatherError(`No must-gather found in ${path}${because}.`, nextStepFor(unpack, inner));
}

function nextStepFor(unpack: string | undefined, archive: string | undefined): string {
  if (unpack !== undefined) return `Extract it with \`${unpack}\`, then specify the directory.`;
  if (archive !== undefined) return `Specify an archive inside it, such as ${archive}.`;
  return 'A must-gather has directories such as cluster-scoped-resources and namespaces. Create one with `oc adm must-gather`.';
}

/** Magic bytes of the archive formats that need an external program. */
const externalFormats: [magic: string, command: string][] = [
  ['fd377a585a00', 'tar -xJf'],
  ['425a68', 'tar -xjf'],
  ['28b52ffd', 'tar --zstd -xf'],
  ['504b0304', 'unzip'],
];

async function unpackerOf(path: string): Promise<string | undefined> {
  if (await isDirectory(path)) return undefined;
  await using file = await openFile(path);
  const { buffer } = await file.read(Buffer.alloc(6), 0, 6, 0);
  const [, command] = externalFormats.find(([magic]) => buffer.toString('hex').startsWith(magic)) ?? [];
  return command && `${command} ${path}`;
}
