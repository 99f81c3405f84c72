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
    // This was a cluster's address in earlier releases. A search also has `show`.
    if (query.size === 1 && visible.has(name))
      return { status: 303, headers: { location: approvalLink('', { cluster: name }) } };
    // The reading of a large fleet can be a minute old, which is too late for a worker that has stopped.
    const [{ clusters, missing, at }, { workflows }] = await Promise.all([
      fleet(visit),
      visit.connect().then((gateway) => gateway.missingWorkers([])),
    ]);
    const rows = clusters
      .filter(({ cluster }) => visible.has(cluster))
      .map((status) => rowOf(workflows ? { ...status, noWorker: true } : status, visit.now()))
      .sort(byUrgency);
    // The reasons can name hosts, and clusters that the visitor may not see.
    return clustersView({ rows, isIncomplete: missing.length > 0, at }, query);
  };
}

export async function showCluster(visit: Visit, cluster: string): Promise<Answer> {
  await admit(visit, cluster);
  return clusterView(await readCluster(visit, cluster), visit.now());
}

/** The caller must have admitted the visitor. `silent`: the open run, if its query has already timed out. */
export async function readCluster(
  visit: Visit,
  cluster: string,
  silent?: RunSummary,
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
  const run = silent ? { run: silent } : await readRun(gateway, newest, workers);
  const row = rowOf(
    { cluster, brake, ...check, ...run, ...(workers.clusters.length > 0 && { noWorker: true }) },
    visit.now(),
  );
  return { row, runs, isIncomplete: !check || !runs };
}

/** The caller must have admitted the visitor, which also limits the readings to the inventory's clusters. */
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
