import pLimit from 'p-limit';
import type { Check } from '../../../domain/check.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import type { Gateway, RunningWorker } from '../../gateway.ts';
import { requireKnown } from '../../inventory/require-known.ts';
import { printResult, styleOf } from '../../terminal/output.ts';
import { startClusterChecks } from './check-cluster.ts';
import { checkCapacity, checkDeliveries, checkFromError, checkInventory, checkServer } from './check-site.ts';
import { type FleetListing, listFleet } from './fleet-listing.ts';
import { createScreen, type Group, renderSummary, summarizeFleet } from './render.ts';

const CLUSTER_CONCURRENCY = 16;
/** The largest number of clusters that are shown in full. Each cluster takes about ten lines. */
const MAX_UNABRIDGED = 10;

export async function runDoctor(context: Context, named?: string): Promise<ExitCode> {
  const groups: Group[] = [];
  let order: string[] = [];
  const screen = createScreen(context);
  const add = (group: Group) => {
    groups.push(group);
    screen.show(group);
  };
  try {
    const inventory = await checkInventory(context);
    add({ title: 'Inventory', checks: inventory.checks });
    if (inventory.isValid) {
      if (named !== undefined) await requireKnown(context, named);
      screen.wait(['Temporal']);
      const { checks, gateway, workers } = await checkServer(context);
      add({ title: 'Temporal', checks });
      if (gateway) {
        const clusters = named === undefined ? await inventory.clusters(gateway) : [named];
        order = clusters;
        const { capacity, listing } =
          named === undefined ? await checkFleet(context, gateway, clusters, workers) : {};
        if (capacity) add({ title: 'Capacity', checks: capacity });
        const failed = await checkDeliveries(gateway, named, context.io.now());
        if (failed.length > 0) add({ title: 'Notifications', checks: failed });
        const isFleet = clusters.length > MAX_UNABRIDGED && context.options.output !== 'wide';
        const waiting = new Set(clusters);
        screen.wait(waiting);
        const checkCluster = startClusterChecks(context, gateway, { workers, listing });
        // Show results as they arrive, so that an unreachable cluster does not delay the others.
        await pLimit(CLUSTER_CONCURRENCY).map(clusters, async (cluster) => {
          context.io.signal.throwIfAborted();
          const group = { title: cluster, cluster, checks: await checkCluster(cluster) };
          waiting.delete(cluster);
          groups.push(group);
          if (isFleet) screen.count(clusters.length);
          else screen.show(group);
        });
        if (isFleet) screen.show(summarizeFleet(groups));
      }
    }
  } finally {
    screen.close();
  }
  // Give machine-readable output a stable order.
  groups.sort((one, other) => order.indexOf(one.title) - order.indexOf(other.title));
  const all = groups.flatMap(({ cluster, checks }) =>
    checks.map((check) => ({ ...ifDefined({ cluster }), ...check })),
  );
  const ready = all.every(({ state }) => state !== 'wrong');
  await printResult(context, {
    data: { ready, checks: all },
    text: () => renderSummary(all, named, styleOf(context)),
  });
  return ready ? exitCodes.done : exitCodes.findings;
}

/**
 * Checks the capacity for the fleet. Temporal's lists can be slightly out of date, so `listing` is returned
 * only if there are too many clusters to query individually.
 */
async function checkFleet(
  { io }: Context,
  gateway: Gateway,
  clusters: string[],
  workers: RunningWorker[] | undefined,
): Promise<{ capacity?: Check[]; listing?: FleetListing }> {
  const isLarge = clusters.length > MAX_UNABRIDGED;
  const running = workers?.length ?? 0;
  if (running === 0 && !isLarge) return {};
  try {
    const listing = await listFleet(gateway, clusters, () => io.now());
    if (isLarge) listing.healthy = await gateway.healthyChecks(clusters.length).catch(() => undefined);
    return { ...(running > 0 && { capacity: checkCapacity(listing, running) }), ...(isLarge && { listing }) };
  } catch (error) {
    return { capacity: [checkFromError('capacity', error)] };
  }
}
