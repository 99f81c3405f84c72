import pLimit from 'p-limit';
import type { Context } from '../../context.ts';
import { type ExitCode, exitCodes } from '../../exit-codes.ts';
import { requireKnown } from '../../inventory/require-known.ts';
import { printResult, styleOf } from '../../terminal/output.ts';
import { checkCluster } from './check-cluster.ts';
import { checkInventory, checkServer } from './check-site.ts';
import { type Group, renderSummary } from './render.ts';
import { createScreen } from './screen.ts';

const CLUSTER_CONCURRENCY = 16;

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
    add({ title: 'Inventory', checks: [inventory.check] });
    if (inventory.isValid) {
      if (named !== undefined) await requireKnown(context, named);
      screen.wait(['Temporal']);
      const { checks, gateway, workers } = await checkServer(context);
      add({ title: 'Temporal', checks });
      if (gateway) {
        const clusters = named === undefined ? await inventory.clusters(gateway) : [named];
        order = clusters;
        const waiting = new Set(clusters);
        screen.wait(waiting);
        // Show results as they arrive, so that an unreachable cluster does not delay the others.
        await pLimit(CLUSTER_CONCURRENCY).map(clusters, async (cluster) => {
          const found = await checkCluster(context, gateway, cluster, workers);
          waiting.delete(cluster);
          add({ title: cluster, cluster, checks: found });
        });
      }
    }
  } finally {
    screen.close();
  }
  // Give machine-readable output a stable order.
  groups.sort((one, other) => order.indexOf(one.title) - order.indexOf(other.title));
  const all = groups.flatMap(({ cluster, checks }) =>
    checks.map((check) => ({ ...(cluster === undefined ? {} : { cluster }), ...check })),
  );
  const ready = all.every(({ state }) => state !== 'wrong');
  await printResult(context, {
    data: { ready, checks: all },
    text: () => renderSummary(all, named, styleOf(context)),
  });
  return ready ? exitCodes.done : exitCodes.findings;
}
