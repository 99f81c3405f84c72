import type { Activities } from '../activities/contract.ts';
import { failure } from '../activities/failure.ts';
import { requireWatched } from '../activities/temporal/run-over.ts';
import type { Override } from '../domain/overrides/override.ts';
import { decideRevert, decideSet, readOverrideIn } from '../domain/overrides/rules.ts';
import { patched } from './json-patch.ts';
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
export function setAbandonedOverride(cluster: SimulatedCluster, lease: Override): void {
  const verdict = decideSet(cluster.etcdObject, lease);
  if (verdict.may !== 'set') throw new Error(`the override cannot be set: ${verdict.may}`);
  cluster.etcdObject = patched(cluster.etcdObject, verdict.patch);
}
