import { hasQuorum } from './etcd/operator.ts';
import { requireEtcd } from './etcd/state.ts';
import { type PracticeFault, type PracticeFaultName, practiceFaults } from './faults.ts';
import { newCluster, onCluster } from './file.ts';
import type { FailingStep, SimulatedCluster } from './state.ts';

/** The state file of a practice cluster. It is created if needed, and may be changed while a worker uses it. */
export interface PracticeFile {
  path: string;
  signal?: AbortSignal;
}

export const defaultFaultNode = 'master-1';

/** Longer than a run waits by default for quorum to return, so that the plan is ready at once. */
const OUTAGE_AGE_MS = 15 * 60_000;

/** Makes `name` the cluster's only fault, or with `add`, one more. A failing step stays. */
export function injectFault(
  file: PracticeFile,
  name: PracticeFaultName,
  { node = defaultFaultNode, add = false }: { node?: string; add?: boolean } = {},
): Promise<void> {
  const fault: PracticeFault = practiceFaults[name];
  return update(file, (cluster) => {
    const { failingStep } = cluster;
    if (!add) reset(cluster, failingStep && { failingStep });
    const etcd = requireEtcd(cluster);
    // Set the time of the last write before every fault, because any fault may cause the loss of quorum.
    if (hasQuorum(etcd)) etcd.model.lastWriteAt = new Date(Date.now() - OUTAGE_AGE_MS).toISOString();
    fault.inject(etcd, node, new Date());
  });
}

/** Removes all faults, the failing step and whatever earlier runs left behind. */
export function healCluster(file: PracticeFile): Promise<void> {
  return update(file, (cluster) => reset(cluster));
}

/** Makes a step of the open or the next recovery fail, so that the run blocks. By default, the next step fails once. */
export function failStep(file: PracticeFile, { step = 1, times = 1 }: Partial<FailingStep> = {}) {
  return update(file, (cluster) => (cluster.failingStep = { step, times }));
}

function update({ path, signal }: PracticeFile, change: (cluster: SimulatedCluster) => unknown) {
  // The worker supplies the name and the scripts whenever it reads the file.
  const file = { path, name: '', scripts: {} };
  return onCluster(file, signal ?? new AbortController().signal, async (cluster) => void change(cluster));
}

function reset(cluster: SimulatedCluster, kept?: Partial<SimulatedCluster>): void {
  const healthy = newCluster(cluster.name, cluster.scripts);
  for (const key of Object.keys(cluster)) Reflect.deleteProperty(cluster, key);
  Object.assign(cluster, healthy, kept);
}
