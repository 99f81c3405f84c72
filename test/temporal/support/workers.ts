import type { Activities } from '../../../activities/contract.ts';
import { defaultEtcdPolicy, defaultPolicy, type Policy } from '../../../domain/run/policy/policy.ts';
import { workflowBundle, type WorkflowBundle } from '../../../worker/bundle.ts';
import type { Inventory } from '../../../worker/config/inventory.ts';
import { startWorkers } from '../../../worker/run-worker.ts';
import type { TestTemporal } from './temporal.ts';

export interface WithWorkerOptions {
  activities: Activities;
  inventory?: Inventory;
  /** Defaults to the real workflows. */
  bundle?: WorkflowBundle;
  receiptDirectory?: string;
}

/** Serves `runbooks` and the cluster queues in this process while `work` runs, then stops the workers. */
export async function withWorker<T>(
  { nativeConnection }: Pick<TestTemporal, 'nativeConnection'>,
  { inventory = testInventory(), bundle, ...options }: WithWorkerOptions,
  work: () => Promise<T>,
): Promise<T> {
  const workers = await startWorkers({
    ...options,
    inventory,
    bundle: bundle ?? (await workflowBundle()),
    connection: nativeConnection,
    namespace: 'default',
    identity: 'worker@test',
    shutdownGraceMs: 0,
  });
  try {
    const failed = workers.finished.then(() => Promise.reject(new Error('the workers stopped unexpectedly')));
    return await Promise.race([work(), failed]);
  } finally {
    await workers.stop();
  }
}

/** An inventory of the named clusters, each with three masters and open approvals. Its files do not exist. */
export function testInventory(
  clusters: readonly string[] = ['lab'],
  policy: Partial<Policy> = {},
): Inventory {
  const masters = {
    'master-0': { address: '192.0.2.10' },
    'master-1': { address: '192.0.2.11' },
    'master-2': { address: '192.0.2.12' },
  };
  const cluster = (name: string) => ({
    name,
    api: { kubeconfig: '/nowhere/kubeconfig' },
    ssh: { user: 'core' },
    masters,
    policy: { ...defaultPolicy, approvals: 'open' as const, ...policy },
    etcd: defaultEtcdPolicy,
  });
  const entries = clusters.map((name) => [name, cluster(name)] as const);
  return { file: '/nowhere/clusters.yaml', clusters: Object.fromEntries(entries) };
}
