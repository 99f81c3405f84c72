import type { Context } from '../context.ts';
import { failure } from '../failure.ts';
import type { Gateway } from '../gateway.ts';
import { knownNames } from '../render/known-names.ts';

/**
 * Validates names against the inventory, if there is one: a run for a misspelled cluster would wait for a worker
 * indefinitely. `errorSuffix` is appended to the error for an unknown node.
 */
export async function requireKnown(
  context: Context,
  cluster: string,
  node?: string,
  errorSuffix = '',
): Promise<void> {
  const inventory = await context.inventory();
  if (!inventory) return;
  const masters = inventory.masters.get(cluster);
  if (!masters) {
    throw failure('UnknownCluster', {
      what: `Cluster ${cluster} is not in the inventory.`,
      where: inventory.path,
      next: knownNames('clusters', cluster, [...inventory.masters.keys()]),
    });
  }
  if (node === undefined || masters.includes(node)) return;
  throw failure('UnknownNode', {
    what: `${cluster} has no master ${node} in the inventory${errorSuffix}.`,
    where: inventory.path,
    next: knownNames(`masters of ${cluster}`, node, masters),
  });
}

/** Validates the cluster name, then connects to Temporal. */
export async function connectFor(context: Context, cluster: string): Promise<Gateway> {
  await requireKnown(context, cluster);
  return context.connect();
}
