import { setTimeout as sleep } from 'node:timers/promises';
import type { Lab } from '../../../../lab/lab.ts';

/** Continuously writes to etcd on every master. `finish` returns the IDs of the clusters that accepted a write. */
export function watchClusters(lab: Lab) {
  const ids = new Set<string>();
  const stop = new AbortController();
  const watching = lab.masters.map(async (node) => {
    while (!stop.signal.aborted) {
      const output = await lab
        .etcdctl(node, ['put', '/control-plane-recovery-test/witness', node, '-w', 'fields'])
        .catch(() => '');
      const [, id] = /"ClusterID" : (\d+)/.exec(output) ?? [];
      if (id) ids.add(id);
      await sleep(3000);
    }
  });
  return {
    [Symbol.dispose]: () => stop.abort(),
    async finish() {
      stop.abort();
      await Promise.all(watching);
      return [...ids];
    },
  };
}
