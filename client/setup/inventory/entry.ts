import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { Bucket } from '../../../activities/connections/storage/object-store.ts';
import { fieldsOf } from '../../../domain/approvals/input.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import type { PlatformName } from '../../../domain/platform/platform.ts';
import { valueAt } from '../../../worker/config/defaults.ts';
import { deleteIn, setIn, type Value } from '../../../worker/config/edit-yaml.ts';
import { parseInventory } from '../../../worker/config/inventory.ts';
import { type WrittenText, writtenTextOf } from '../../../worker/config/written-text.ts';
import { parseYaml, valuesOf } from '../../../worker/config/yaml.ts';
import { setupRefused } from '../error.ts';

/** The keys that setup manages in a cluster's entry. All other keys are left untouched. */
export interface Entry {
  /** Absent keys are left unchanged. */
  platform?: PlatformName;
  managedBy?: string | undefined;
  api: { kubeconfig?: string; context?: string };
  ssh: { config?: string; user?: string };
  /** Addresses by node name. */
  masters: Record<string, string>;
  /** By node name. */
  apiPorts?: Record<string, number>;
  snapshots?: { directory?: string; recipient: string };
  backups?: { every?: string; s3?: Pick<Bucket, keyof Bucket> };
  recordConfiguration?: boolean | undefined;
}

/** Returns the inventory with this entry, or undefined if it is already up to date. */
export function withEntry(
  file: string,
  bytes: Buffer | undefined,
  name: string,
  entry: Entry,
): Buffer | undefined {
  const before = writtenTextOf(bytes);
  const at = ['clusters', name];
  const written = mapAt(before, at);
  const { differing, gone } = differencesOf(written, entry);
  if (written && differing.length + gone.length === 0) return undefined;
  return applyVerifiedEdit({ file, before, name, manualEdit: entryText(name, entry) }, () => {
    if (!written) return setIn(before, at, nestedEntry(entry));
    const set = differing.reduce((now, [path, value]) => setIn(now, [...at, ...path], value), before);
    const after = gone.reduce((now, path) => deleteIn(now, [...at, ...path]), set);
    const left = differencesOf(mapAt(after, at), entry);
    if (left.differing.length + left.gone.length > 0)
      throw new Error('the edited entry has unexpected values');
    return after;
  });
}

/** Describes the changes that `withEntry` would make, one per line. */
export function describeEntry(bytes: Buffer | undefined, name: string, entry: Entry): string[] {
  const written = mapAt(writtenTextOf(bytes), ['clusters', name]);
  if (!written) return entryText(name, entry).split('\n');
  const { differing, gone } = differencesOf(written, entry);
  return [
    ...differing.map(([path, value]) => {
      const before = valueAt(written, path);
      const was = typeof before === 'string' || typeof before === 'number' ? ` (was ${before})` : '';
      return `${path.join('.')}: ${value}${was}`;
    }),
    ...gone.map((path) => `${path.join('.')}: removed`),
  ];
}

/** Returns the inventory without the cluster, or undefined if the cluster is not listed. */
export function withoutEntry(file: string, bytes: Buffer | undefined, name: string): Buffer | undefined {
  const before = writtenTextOf(bytes);
  const at = ['clusters', name];
  if (!mapAt(before, at)) return undefined;
  const byHand = `remove \`${name}\` from \`clusters\``;
  return applyVerifiedEdit({ file, before, name, manualEdit: byHand }, () => deleteIn(before, at));
}

/** Renders the entry as YAML for manual editing. */
function entryText(name: string, entry: Entry): string {
  return setIn(writtenTextOf(), ['clusters', name], nestedEntry(entry)).plain.trimEnd();
}

function nestedEntry({
  platform,
  managedBy,
  api,
  ssh,
  masters,
  apiPorts = {},
  snapshots,
  backups,
  recordConfiguration,
}: Entry) {
  const addresses = Object.entries(masters).map(([name, address]) => {
    const apiPort = apiPorts[name];
    return [name, { address, ...ifDefined({ apiPort }) }] as const;
  });
  return {
    ...(platform && { platform }),
    ...(managedBy && { managedBy }),
    ...(Object.keys(api).length > 0 ? { api: { ...api } } : {}),
    ...(Object.keys(ssh).length > 0 ? { ssh: { ...ssh } } : {}),
    masters: Object.fromEntries(addresses),
    ...(recordConfiguration && { recordConfiguration }),
    ...(snapshots && { snapshots: { ...snapshots } }),
    ...(backups && { backups: { ...backups } }),
  };
}

interface Differences {
  differing: [string[], string | number | boolean][];
  /** Masters in the entry that are not in the cluster. */
  gone: string[][];
}

function differencesOf(written: Record<string, unknown> | undefined, entry: Entry): Differences {
  const before = Object.keys(fieldsOf(written?.['masters']) ?? {});
  return {
    differing: leavesOf(nestedEntry(entry)).filter(([path, value]) => valueAt(written, path) !== value),
    gone: before.filter((name) => !(name in entry.masters)).map((name) => ['masters', name]),
  };
}

/** Each scalar in `value`, with its path. */
function leavesOf(value: Value, path: string[] = []): [string[], string | number | boolean][] {
  if (typeof value !== 'object') return [[path, value]];
  return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, [...path, key]));
}

function mapAt({ plain }: WrittenText, path: readonly string[]): Record<string, unknown> | undefined {
  return fieldsOf(valueAt(valuesOf(parseYaml(plain)), path));
}

interface Change {
  file: string;
  before: WrittenText;
  name: string;
  manualEdit: string;
}

/** Throws unless the edited file is valid and everything outside this entry is unchanged. */
function applyVerifiedEdit({ file, before, name, manualEdit }: Change, edit: () => WrittenText): Buffer {
  let after: WrittenText;
  try {
    after = edit();
    if (!isDeepStrictEqual(othersIn(before, name), othersIn(after, name)))
      throw new Error('the edit would change other settings');
  } catch (error) {
    throw setupRefused(
      `${file} cannot be edited safely because of its formatting.`,
      `Edit the file manually, then run the command again:\n${manualEdit}`,
      (error as Error).message,
    );
  }
  if (Object.keys(mapAt(after, ['clusters']) ?? {}).length > 0)
    parseInventory(after.plain, { file, baseDir: dirname(file) });
  return after.bytes();
}

function othersIn({ plain }: WrittenText, name: string): unknown {
  const { clusters, ...site } = fieldsOf(valuesOf(parseYaml(plain))) ?? {};
  const { [name]: _, ...others } = fieldsOf(clusters) ?? {};
  return { site, others };
}
