import { fieldsOf } from '../../domain/approvals/input.ts';

/** The keys that describe how to reach a real cluster or store its data. A practice cluster has none of them. */
export const accessKeys: readonly string[] = [
  'platform',
  'api',
  'ssh',
  'nodeAccess',
  'nodePod',
  'masters',
  'recordConfiguration',
  'snapshots',
  'backups',
];

/** The keys allowed under `defaults`. The others identify one cluster. */
export const defaultKeys = [
  'platform',
  'ssh',
  'nodeAccess',
  'nodePod',
  'recordConfiguration',
  'taskQueue',
  'approvals',
  'approvers',
  'snapshots',
  'backups',
  'policy',
  'notify',
] as const;

/** Deeper than any key of a cluster. It ends the merge of a YAML alias that contains itself. */
const MAX_DEPTH = 8;

/**
 * Merges `defaults` into each cluster. This precedes validation, so that the result is checked exactly like a cluster
 * that has all of its keys written out.
 */
export function applyDefaults(written: unknown): unknown {
  const inventory = fieldsOf(written);
  // In YAML, a map without entries reads as null.
  if (inventory?.['clusters'] === null) return { ...inventory, clusters: {} };
  const [defaults, clusters] = [fieldsOf(inventory?.['defaults']), fieldsOf(inventory?.['clusters'])];
  if (!defaults || !clusters) return written;
  const merged = Object.entries(clusters).map(([name, own]) => [
    name,
    merge(inheritedBy(fieldsOf(own) ?? {}, defaults), own, MAX_DEPTH),
  ]);
  return { ...inventory, clusters: Object.fromEntries(merged) as unknown };
}

function inheritedBy(own: Record<string, unknown>, defaults: Record<string, unknown>): object {
  const optsOutOfSigning = own['approvals'] !== undefined && own['approvals'] !== 'signed';
  const keys = defaultKeys
    .filter((key) => Object.hasOwn(defaults, key))
    .filter((key) => own['simulated'] === undefined || !accessKeys.includes(key))
    .filter((key) => !(key === 'approvers' && optsOutOfSigning));
  return Object.fromEntries(keys.map((key) => [key, defaults[key]]));
}

/** Maps are merged key by key. Any other value of the cluster replaces the default. */
function merge(inherited: unknown, own: unknown, depth: number): unknown {
  const [base, changes] = [fieldsOf(inherited), fieldsOf(own)];
  if (!base || !changes || depth === 0) return own;
  const changed = Object.entries(changes).map(([key, value]) => [key, merge(base[key], value, depth - 1)]);
  return { ...base, ...Object.fromEntries(changed) };
}

/** Where the value at `path` was written: under `defaults` if the cluster inherited it. */
export function writtenAt(written: unknown, path: string[]): string[] {
  const [top, name = '', ...keys] = path;
  if (top !== 'clusters') return path;
  const [inherited, own] = [valueAt(written, ['defaults']), valueAt(written, ['clusters', name])];
  return depthIn(inherited, keys) > depthIn(own, keys) ? ['defaults', ...keys] : path;
}

/** How many of the keys exist, one inside the other. */
function depthIn(value: unknown, keys: string[]): number {
  const missing = keys.findIndex((_, index) => valueAt(value, keys.slice(0, index + 1)) === undefined);
  return missing === -1 ? keys.length : missing;
}

export function valueAt(from: unknown, path: readonly string[]): unknown {
  return path.reduce<unknown>(
    (value, key) => (typeof value === 'object' && value !== null ? Reflect.get(value, key) : undefined),
    from,
  );
}
