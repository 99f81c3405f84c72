import { approvalLink } from '../../domain/pages/run-link.ts';
import { type LatestCheck, readLatestCheck, readRun } from '../commands/status/cluster.ts';
import { readFleet } from '../commands/status/fleet.ts';
import { byUrgency, rowOf } from '../commands/status/health.ts';
import type { RunSummary } from '../gateway.ts';
import { sharedReading } from './shared-reading.ts';
import { type ClusterDetails, clusterView } from './views/cluster.ts';
import { clustersView } from './views/clusters.ts';
import { admit, type Answer, visibleClusters, type Visit } from './visit.ts';

/** Returns the handler of the list. */
export function clusterList(): (visit: Visit) => Promise<Answer> {
  const fleet = sharedReading(async ({ connect, inventory }) =>
    readFleet(await connect(), Object.keys(inventory.clusters)),
  );
  return async (visit) => {
    const visible = await visibleClusters(visit);
    const { query } = visit.request;
    const name = query.get('q') ?? '';
    // In earlier releases, `/?q=NAME` was the address of a cluster's page. A search also has the `show`
    // parameter.
    if (query.size === 1 && visible.has(name))
      return { status: 303, headers: { location: approvalLink('', { cluster: name }) } };
    // Check the workers separately, because the data for a large fleet can be a minute old and miss a stopped
    // worker.
    const [{ clusters, missing, at }, { workflows }] = await Promise.all([
      fleet(visit),
      visit.connect().then((gateway) => gateway.missingWorkers([])),
    ]);
    const rows = clusters
      .filter(({ cluster }) => visible.has(cluster))
      .map((status) => rowOf(workflows ? { ...status, noWorker: true } : status, visit.now()))
      .sort(byUrgency);
    // Do not show why data is missing, because the reasons can name hosts, or clusters that the visitor may
    // not see.
    return clustersView({ rows, isIncomplete: missing.length > 0, at }, query);
  };
}

export async function showCluster(visit: Visit, cluster: string): Promise<Answer> {
  await admit(visit, cluster);
  return clusterView(await readCluster(visit, cluster), visit.now());
}

/**
 * The caller must call `admit` first. `unresponsiveRun` is the open run if its query has already timed out,
 * so that it is not queried again.
 */
export async function readCluster(
  visit: Visit,
  cluster: string,
  unresponsiveRun?: RunSummary,
): Promise<ClusterDetails> {
  const gateway = await visit.connect();
  const [check, brake, newest, runs, workers] = await Promise.all([
    // The link to an open recovery must work even if these two cannot be read.
    visit.latestCheck(visit, cluster).catch(() => undefined),
    gateway.pauses.read(cluster),
    gateway.newestRun(cluster),
    gateway.recentRuns(cluster).catch(() => undefined),
    gateway.missingWorkers([cluster]),
  ]);
  const run = unresponsiveRun ? { run: unresponsiveRun } : await readRun(gateway, newest, workers);
  const row = rowOf(
    { cluster, brake, ...check, ...run, ...(workers.clusters.length > 0 && { noWorker: true }) },
    visit.now(),
  );
  return { row, runs, isIncomplete: !check || !runs };
}

/**
 * Returns a reader that caches each cluster's latest check. The caller must call `admit` first, which also
 * limits the cache to the clusters in the inventory.
 */
export function latestChecks(): Visit['latestCheck'] {
  const readings = new Map<string, (visit: Visit) => Promise<LatestCheck>>();
  return (visit, cluster) => {
    const read =
      readings.get(cluster) ??
      sharedReading(async ({ connect }) => readLatestCheck(await connect(), cluster));
    readings.set(cluster, read);
    return read(visit);
  };
}
