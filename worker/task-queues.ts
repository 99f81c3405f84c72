import { readFile } from 'node:fs/promises';
import type { WorkflowBundleOption } from '@temporalio/worker';
import { listKnown } from '../domain/did-you-mean.ts';
import { clusterQueue, type ClustersByQueue, sharedQueuesGlobal } from '../workflows/messages.ts';
import type { WorkflowBundle } from './bundle.ts';
import type { ClusterConfig, Inventory } from './config/inventory.ts';
import { workerError } from './errors.ts';

/** What a worker serves. If both are absent, it serves all clusters. */
export interface Selection {
  clusters?: readonly string[] | undefined;
  /** Values of `taskQueue` in the inventory. */
  taskQueues?: readonly string[] | undefined;
}

/** The task queues of the selected clusters, each with its clusters. */
export function chooseQueues(inventory: Inventory, selection: Selection): ClustersByQueue {
  const { clusters = [], taskQueues = [] } = selection;
  const all = Object.values(inventory.clusters);
  requireKnown(inventory, 'cluster', clusters, Object.keys(inventory.clusters));
  requireKnown(inventory, 'task queue', taskQueues, [...new Set(all.flatMap((one) => one.taskQueue ?? []))]);
  if (clusters.length + taskQueues.length === 0) return byQueue(all);
  const isChosen = ({ name, taskQueue = '' }: ClusterConfig) =>
    clusters.includes(name) || taskQueues.includes(taskQueue);
  const chosen = all.filter(isChosen);
  // Temporal gives a task to any worker on the queue, so each must be able to serve all of its clusters.
  const sharing = new Map(chosen.map(({ name, taskQueue }) => [taskQueue, name]));
  const left = all.find((one) => one.taskQueue !== undefined && sharing.has(one.taskQueue) && !isChosen(one));
  if (!left) return byQueue(chosen);
  throw workerError(
    'BadConfiguration',
    `${sharing.get(left.taskQueue)} shares its task queue with ${left.name}, and a worker must serve all clusters on a queue. Use --task-queue ${left.taskQueue}, or change \`taskQueue\` in ${inventory.file}.`,
  );
}

/** Rejects unknown names, because a recovery on an unserved queue would hang. */
function requireKnown({ file }: Inventory, what: string, wanted: readonly string[], known: string[]): void {
  const unknown = wanted.filter((name) => !known.includes(name));
  if (unknown[0] === undefined) return;
  const hint = listKnown(`${what}s`, unknown[0], known);
  throw workerError('BadConfiguration', `${file} has no ${what} named ${unknown.join(', ')}. ${hint}`);
}

function byQueue(clusters: readonly ClusterConfig[]): ClustersByQueue {
  const queues: ClustersByQueue = {};
  for (const { name, taskQueue } of clusters)
    (queues[taskQueue === undefined ? clusterQueue(name) : `shared/${taskQueue}`] ??= []).push(name);
  return queues;
}

/**
 * Adds the shared task queues of the entire inventory to the workflow bundle, because any worker may run any cluster's
 * workflow.
 */
export async function withSharedQueues(
  bundle: WorkflowBundle,
  { clusters }: Inventory,
): Promise<WorkflowBundleOption> {
  const sharing = Object.values(clusters).filter(({ taskQueue }) => taskQueue !== undefined);
  if (sharing.length === 0) return bundle;
  const code = await readFile(bundle.codePath, 'utf8');
  // The source map must remain the last line, and is still correct if nothing before it moves.
  const end = code.lastIndexOf('\n//# sourceMappingURL=');
  const definition = `\nglobalThis.${sharedQueuesGlobal} = ${JSON.stringify(byQueue(sharing))};`;
  return { code: code.slice(0, end) + definition + code.slice(end) };
}
