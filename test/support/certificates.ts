import { newCsr } from '../../simulator/actions.ts';
import { healthyNode } from '../../simulator/state.ts';
import { healthyCluster, nodeIn, type TestCluster } from '../simulator/state.ts';
import { scripts } from './observations.ts';

/** The script hashes that the worker reports to NodeCertificates. */
const certificateScripts = {
  ...scripts,
  'await-certificate.sh': 'd1'.repeat(32),
  'restart-waiting-kubelet.sh': 'd2'.repeat(32),
};

/** A cluster that was off for weeks: every kubelet has just started and has one pending CSR. */
export function afterLongShutdown(name: string, workers = ['worker-0', 'worker-1']): TestCluster {
  const cluster = healthyCluster(name);
  cluster.scripts = certificateScripts;
  cluster.workers = Object.fromEntries(workers.map((worker) => [worker, healthyNode()]));
  const started = new Date(Date.now() - 180_000);
  for (const node of [...Object.keys(cluster.nodes), ...workers]) {
    Object.assign(nodeIn(cluster, node), { certificate: 'missing', startedAt: started.toISOString() });
    delete nodeIn(cluster, node).mirrorPodsSince;
    cluster.csrs.push(newCsr(cluster, node, new Date(started.getTime() + 1000)));
  }
  return cluster;
}
