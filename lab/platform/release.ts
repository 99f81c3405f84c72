import type { Lab } from '../handle.ts';
import {
  CLUSTER_OPERATOR_NAMES,
  CLUSTER_OPERATORS,
  CLUSTER_VERSIONS,
  clusterVersionStatus,
  versionsOf,
} from './objects/cluster.ts';

/** ClusterVersion and the ClusterOperators then report `release` as installed; nothing else changes. */
export async function setRelease({ api }: Lab, release: string): Promise<void> {
  await api.send('PATCH', `${CLUSTER_VERSIONS}/version/status`, {
    status: clusterVersionStatus(release, new Date()),
  });
  for (const name of CLUSTER_OPERATOR_NAMES) {
    const status = { versions: versionsOf(name, release) };
    await api.send('PATCH', `${CLUSTER_OPERATORS}/${name}/status`, { status });
  }
}
