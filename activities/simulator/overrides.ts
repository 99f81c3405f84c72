import { isDeepStrictEqual } from 'node:util';
import { fieldsOf } from '../../domain/approvals/input.ts';
import type { Override } from '../../domain/overrides/override.ts';
import { decideRevert, decideSet, type JsonPatch, readOverrideIn } from '../../domain/overrides/rules.ts';
import { failure } from '../common/failure.ts';
import type { Activities } from '../contract.ts';
import { requireWatched } from '../engine/temporal/run-over.ts';
import type { SimulatedCluster } from './state.ts';

/** Temporary overrides on the simulated `etcds/cluster`. The watchdog is a real Temporal workflow. */
export function simulatedOverrides(
  cluster: SimulatedCluster,
): Pick<Activities, 'setLease' | 'restoreLease' | 'readLease'> {
  return {
    setLease: async ({ cluster: name, lease }) => {
      await requireWatched(name, lease);
      const verdict = decideSet(cluster.etcdObject, lease);
      if (verdict.may === 'held') return { changed: false, sentence: 'The override is already set.' };
      if (verdict.may === 'foreign') throw failure('LeaseForeign', verdict.evidence.join('; '));
      cluster.etcdObject = patched(cluster.etcdObject, verdict.patch);
      cluster.effects.push(`set ${lease.target}`);
      return { changed: true, sentence: `${lease.target} is set.` };
    },
    readLease: async ({ target }) => readOverrideIn(cluster.etcdObject, target),
    restoreLease: async ({ lease }) => {
      const verdict = decideRevert(cluster.etcdObject, lease);
      if (verdict.is === 'gone') return { ...nothing, outcome: 'already-gone', sentence: verdict.sentence };
      if (verdict.patch) cluster.etcdObject = patched(cluster.etcdObject, verdict.patch);
      if (verdict.is === 'foreign') {
        const { keyRemains, evidence } = verdict;
        return {
          ...nothing,
          outcome: 'foreign',
          keyRemains,
          evidence,
          sentence: 'The override was set outside this run.',
        };
      }
      cluster.effects.push(`put back ${lease.target}`);
      return { ...nothing, outcome: 'restored', changed: true, sentence: verdict.sentence };
    },
  };
}

const nothing = { changed: false, keyRemains: false, evidence: [] };

/** Sets a temporary override as if a run had died while holding it. */
export function setAbandonedOverride(cluster: SimulatedCluster, override: Override): void {
  const verdict = decideSet(cluster.etcdObject, override);
  if (verdict.may !== 'set') throw new Error(`the override cannot be set: ${verdict.may}`);
  cluster.etcdObject = patched(cluster.etcdObject, verdict.patch);
}

type Fields = Record<string, unknown>;

/**
 * Applies a JSON patch as the API server does. Undefined when a test fails or a path does not exist. A test for null
 * passes when the value is absent.
 */
export function patched<T>(object: T, patch: JsonPatch): T | undefined {
  const copy = structuredClone(object);
  for (const { op, path, value } of patch) {
    const names = path
      .split('/')
      .slice(1)
      .map((name) => name.replaceAll('~1', '/').replaceAll('~0', '~'));
    const last = names.pop() ?? '';
    const parent = names.reduce<unknown>(
      (at, name) => (Array.isArray(at) ? at[Number(name)] : fieldsOf(at)?.[name]),
      copy,
    );
    if (Array.isArray(parent)) {
      if (!appliesToList(parent, last, op, value)) return undefined;
      continue;
    }
    const holder = fieldsOf(parent);
    if (!holder || !applies(holder, last, op, value)) return undefined;
    if (op === 'remove') delete holder[last];
    if (op === 'add' || op === 'replace') holder[last] = structuredClone(value);
  }
  return copy;
}

function applies(holder: Fields, name: string, op: JsonPatch[number]['op'], value: unknown): boolean {
  const has = Object.hasOwn(holder, name);
  if (op === 'test') return isDeepStrictEqual(has ? holder[name] : null, value);
  return op === 'add' || has;
}

/** Modifies the list in place. `-` is the position after the last element. */
function appliesToList(list: unknown[], at: string, op: JsonPatch[number]['op'], value: unknown): boolean {
  const index = at === '-' ? list.length : Number(at);
  if (op === 'add') return index <= list.length && list.splice(index, 0, structuredClone(value)).length === 0;
  if (index >= list.length) return false;
  if (op === 'test') return isDeepStrictEqual(list[index], value);
  return list.splice(index, 1, ...(op === 'replace' ? [structuredClone(value)] : [])).length === 1;
}
