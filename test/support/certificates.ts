import { startAfterShutdown } from '../../activities/simulator/faults.ts';
import { healthyCluster, type TestCluster } from '../activities/simulator/state.ts';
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
  startAfterShutdown(cluster, workers, new Date());
  return cluster;
}
