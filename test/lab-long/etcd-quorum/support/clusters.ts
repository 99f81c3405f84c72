import { setTimeout as sleep } from 'node:timers/promises';
import type { Lab } from '../../../../lab/lab.ts';

/** Writes to the etcd of every master all along. `finish` gives the ids of the clusters that have taken a write. */
export function watchClusters(lab: Lab) {
  const ids = new Set<string>();
  const over = new AbortController();
  const watching = lab.masters.map(async (node) => {
    while (!over.signal.aborted) {
      const said = await lab
        .etcdctl(node, ['put', '/control-plane-recovery-test/witness', node, '-w', 'fields'])
        .catch(() => '');
      const [, id] = /"ClusterID" : (\d+)/.exec(said) ?? [];
      if (id) ids.add(id);
      await sleep(3000);
    }
  });
  return {
    [Symbol.dispose]: () => over.abort(),
    async finish() {
      over.abort();
      await Promise.all(watching);
      return [...ids];
    },
  };
}
