import { failure } from '../activities/failure.ts';
import type { LeaseActivities } from '../activities/lease/contract.ts';
import { requireWatched } from '../activities/temporal/run-over.ts';
import type { Lease } from '../domain/lease/lease.ts';
import { judgeRestore, judgeSet, readLeaseIn } from '../domain/lease/rules.ts';
import { patched } from './json-patch.ts';
import type { SimulatedCluster } from './state.ts';

/** Temporary overrides on the simulated `etcds/cluster`. The watchdog is a real Temporal workflow. */
export function simulatedLeases(cluster: SimulatedCluster): LeaseActivities {
  return {
    setLease: async ({ cluster: name, lease }) => {
      await requireWatched(name, lease);
      const judged = judgeSet(cluster.etcdObject, lease);
      if (judged.may === 'held') return { changed: false, sentence: 'The override is already set.' };
      if (judged.may === 'foreign') throw failure('LeaseForeign', judged.evidence.join('; '));
      cluster.etcdObject = patched(cluster.etcdObject, judged.patch);
      cluster.effects.push(`set ${lease.target}`);
      return { changed: true, sentence: `${lease.target} is set.` };
    },
    readLease: async ({ target }) => readLeaseIn(cluster.etcdObject, target),
    restoreLease: async ({ lease }) => {
      const judged = judgeRestore(cluster.etcdObject, lease);
      if (judged.is === 'gone') return { ...nothing, outcome: 'already-gone', sentence: judged.sentence };
      if (judged.patch) cluster.etcdObject = patched(cluster.etcdObject, judged.patch);
      if (judged.is === 'foreign') {
        const { keyRemains, evidence } = judged;
        return {
          ...nothing,
          outcome: 'foreign',
          keyRemains,
          evidence,
          sentence: 'The override was set outside this run.',
        };
      }
      cluster.effects.push(`put back ${lease.target}`);
      return { ...nothing, outcome: 'restored', changed: true, sentence: judged.sentence };
    },
  };
}

const nothing = { changed: false, keyRemains: false, evidence: [] };

/** Sets a temporary override as if a run had died while holding it. */
export function lendIn(cluster: SimulatedCluster, lease: Lease): void {
  const judged = judgeSet(cluster.etcdObject, lease);
  if (judged.may !== 'set') throw new Error(`the override cannot be set: ${judged.may}`);
  cluster.etcdObject = patched(cluster.etcdObject, judged.patch);
}
