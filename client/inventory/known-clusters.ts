import { findInventory, labInventories } from '../../worker/config/find.ts';
import { type Inventory, realClusters } from '../../worker/config/inventory.ts';
import { duplicates, isInventoryError } from '../../worker/config/schema/problems.ts';
import type { Context, KnownClusters, KnownNotifier } from '../context.ts';

type Search = Pick<Context, 'io' | 'options'>;

/** The complete inventory. Throws if there is none. */
export function requireInventory({ io, options }: Search): Promise<Inventory> {
  return findInventory({ config: options.config, env: io.env, labInventories });
}

/**
 * Returns undefined if no inventory was specified or found: approving from a laptop does not require one. An existing
 * inventory must be valid.
 */
export async function readKnownClusters(search: Search): Promise<KnownClusters | undefined> {
  try {
    const inventory = await requireInventory(search);
    const masters = Object.entries(inventory.clusters).map(
      ([name, cluster]) => [name, Object.keys(cluster.masters)] as const,
    );
    const allowedSigners = Object.entries(inventory.clusters).flatMap(([name, { approvers }]) =>
      approvers ? [[name, approvers.allowedSigners] as const] : [],
    );
    const notifiers = Object.entries(inventory.clusters).map(
      ([name, { policy }]) => [name, notifiersOf(inventory, policy.notify)] as const,
    );
    return {
      path: inventory.file,
      masters: new Map(masters),
      allowedSigners: new Map(allowedSigners),
      notifiers: new Map(notifiers),
      backupEveryMs: new Map(
        Object.values(inventory.clusters).map(({ name, backups }) => [name, backups?.everyMs]),
      ),
      sameKubeconfig: duplicates(
        Object.values(realClusters(inventory)),
        ({ api }) => `${api.kubeconfig} ${api.context}`,
      ),
      ...(inventory.temporal && { temporal: inventory.temporal }),
    };
  } catch (error) {
    if (isInventoryError(error) && error.reason === 'NoneFound') return undefined;
    throw error;
  }
}

/** `cpr setup` connects before it creates the specified inventory. Other commands reject a missing one earlier. */
export async function unlessMissing<T>(reading: Promise<T>): Promise<T | undefined> {
  try {
    return await reading;
  } catch (error) {
    if (isInventoryError(error) && error.reason === 'FileMissing') return undefined;
    throw error;
  }
}

function notifiersOf({ notify = {} }: Inventory, names: readonly string[] = []): KnownNotifier[] {
  return names.flatMap((name) => {
    const notifier = notify[name];
    return notifier ? [{ name, kind: notifier.kind }] : [];
  });
}
