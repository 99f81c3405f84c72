import { type Check, good, warning, wrong } from '../../../domain/check.ts';
import { nameOf } from '../../../domain/diagnosis/finding.ts';
import { formatDuration } from '../../../domain/text.ts';
import type { Context } from '../../context.ts';
import { isFailure } from '../../failure.ts';
import type {
  DoctorGateway,
  Gateway,
  RunningWorker,
  ScheduleView,
  TaskQueue,
  WaitOptions,
} from '../../gateway.ts';
import { checkFromError } from './check-site.ts';
import type { FleetListing } from './fleet-listing.ts';

/** Longer than the worker needs to check a completely unreachable cluster. */
const TIMEOUT_MS = 45_000;
const MISSED_CHECKS = 3;

/**
 * The data that is read once for all clusters. Anything that `listing` lacks is requested for each cluster.
 */
interface Site {
  /** The workers that run workflows. */
  workers: RunningWorker[] | undefined;
  listing: FleetListing | undefined;
  batched: Map<string, Promise<Check[]>>;
}

/** Returns the function that checks one cluster. */
export function startClusterChecks(context: Context, gateway: Gateway, site: Omit<Site, 'batched'>) {
  const queues = site.workers?.length === 0 ? [] : (site.listing?.queues ?? []);
  const batched = startAccessBatches(gateway.doctor, queues, {
    signal: context.io.signal,
    timeoutMs: TIMEOUT_MS,
  });
  return (cluster: string) => checkCluster(context, gateway, cluster, { ...site, batched });
}

async function checkCluster(
  context: Context,
  gateway: Gateway,
  cluster: string,
  site: Site,
): Promise<Check[]> {
  const [schedule, backups, access] = await Promise.all([
    checkSchedule(context, gateway, cluster, site),
    checkBackupSchedule(context, gateway, cluster),
    checkWorker(context, gateway, cluster, site),
  ]);
  return [...access, schedule, ...backups];
}

async function checkWorker(
  { io }: Context,
  { doctor }: Gateway,
  cluster: string,
  { workers: workflowWorkers, listing, batched }: Site,
): Promise<Check[]> {
  try {
    const workers = listedWorkers(listing, cluster) ?? (await doctor.workersOf(cluster));
    if (workers?.length === 0) {
      const remedy = `Run \`cpr worker\` on a host that can reach ${cluster}, with an inventory that lists the cluster. The remaining checks need a worker.`;
      return [wrong('worker', 'No worker serves this cluster', remedy)];
    }
    const served = good('worker', `Served by ${workers?.map(({ name }) => name).join(', ') ?? 'a worker'}`);
    // Without a workflow worker, the access check would never start.
    if (workflowWorkers?.length === 0) return [served];
    const checks = await batched.get(cluster);
    if (checks?.length) return [served, ...checks];
    io.signal.throwIfAborted();
    return [served, ...(await doctor.checkAccess(cluster, { signal: io.signal, timeoutMs: TIMEOUT_MS }))];
  } catch (error) {
    io.signal.throwIfAborted();
    return [checkFromError('access', error)];
  }
}

function listedWorkers(listing: FleetListing | undefined, cluster: string): RunningWorker[] | undefined {
  return listing?.queues.find(({ clusters, workers }) => workers?.length && clusters.includes(cluster))
    ?.workers;
}

async function checkSchedule(
  { io }: Context,
  gateway: Gateway,
  cluster: string,
  { listing }: Site,
): Promise<Check> {
  try {
    const listed = listing && (await checkListedSchedule(gateway, cluster, listing));
    if (listed) return listed;
    const { recent, said, ...schedule } = await gateway.schedule.show(cluster);
    return evaluateSchedule({ ...schedule, lastAt: recent.at(-1)?.at, findings: said?.findings }, io.now());
  } catch (error) {
    if (!isFailure(error, 'NoSchedule')) return checkFromError('schedule', error);
    const remedy = `Run \`cpr schedule set ${cluster} --every 5m\` to detect faults and prepare plans automatically.`;
    return warning('schedule', 'No scheduled health check', remedy);
  }
}

async function checkListedSchedule(
  gateway: Gateway,
  cluster: string,
  { checks, healthy, at }: FleetListing,
): Promise<Check | undefined> {
  const { schedule, scheduled = [], lastAt } = checks.get(cluster) ?? {};
  if (!schedule) return undefined;
  if (healthy?.has(scheduled[0]?.runId ?? ''))
    return evaluateSchedule({ cluster, ...schedule, lastAt, findings: [] }, at);
  const result = await gateway.latestCheckResult({ scheduled: scheduled.slice(0, 1) });
  return evaluateSchedule({ cluster, ...schedule, lastAt, findings: result?.findings.map(nameOf) }, at);
}

interface ScheduleFacts extends Pick<ScheduleView, 'cluster' | 'everyMs' | 'paused' | 'note'> {
  lastAt: string | undefined;
  /** Undefined if the last check has no result. */
  findings: string[] | undefined;
}

function evaluateSchedule(
  { cluster, everyMs, paused, note, lastAt, findings }: ScheduleFacts,
  now: number,
): Check {
  const name = 'schedule';
  const every = `Health check every ${formatDuration(everyMs)}`;
  if (paused) return warning(name, `${every}: paused (${note})`, `Run \`cpr schedule resume ${cluster}\`.`);
  if (lastAt === undefined) return good(name, `${every}; none has run yet`);
  const age = now - Date.parse(lastAt);
  const ago = `${formatDuration(age)} ago`;
  const remedy = `Run \`cpr diagnose ${cluster}\` to test a health check. The Web UI has the history of the last check.`;
  if (age > MISSED_CHECKS * everyMs + 60_000)
    return wrong(name, `${every}, but the last check started ${ago}`, remedy);
  // A check that has just started may still be running.
  if (!findings && age > 60_000)
    return warning(name, `${every}; the last check (${ago}) has no result`, remedy);
  const found = findings?.length ? findings.join(', ') : 'no faults';
  return good(
    name,
    findings ? `${every}; the last check (${ago}) found ${found}` : `${every}; a check is running`,
  );
}

/** Compares the schedule with this machine's inventory. Returns nothing if neither has one. */
async function checkBackupSchedule(context: Context, gateway: Gateway, cluster: string): Promise<Check[]> {
  const name = 'backups';
  const inventory = await context.inventory().catch(() => undefined);
  const wanted = inventory?.backupEveryMs?.get(cluster);
  const remedy = `Run \`cpr snapshots schedule ${cluster}\`.`;
  try {
    const { everyMs, paused, scheduleId } = await gateway.backupSchedule.show(cluster);
    const every = `etcd backup every ${formatDuration(everyMs)}`;
    if (paused)
      return [warning(name, `${every}: paused`, `Resume the schedule ${scheduleId} in the Web UI.`)];
    return [
      !inventory || wanted === everyMs
        ? good(name, every)
        : warning(name, `${every}, which differs from the inventory`, remedy),
    ];
  } catch (error) {
    if (!isFailure(error, 'NoSchedule')) return [checkFromError(name, error)];
    return wanted === undefined
      ? []
      : [wrong(name, 'The inventory has `backups.every`, but no backup is scheduled', remedy)];
  }
}

import pLimit from 'p-limit';

const BATCH_SIZE = 20;
/** Batches run concurrently, because each one takes as long as its slowest cluster. */
const CONCURRENT_BATCHES = 4;

/**
 * Starts the access checks in batches of clusters that share a task queue. If a cluster's result is empty,
 * the caller must check that cluster separately: either its batch failed, or an older worker handled the
 * batch and checked only the first cluster.
 */
function startAccessBatches(
  doctor: DoctorGateway,
  queues: TaskQueue[],
  options: WaitOptions,
): Map<string, Promise<Check[]>> {
  const limit = pLimit(CONCURRENT_BATCHES);
  const results = new Map<string, Promise<Check[]>>();
  for (const { clusters, workers } of queues) {
    if (clusters.length === 1 || workers?.length === 0) continue;
    for (let start = 0; start < clusters.length; start += BATCH_SIZE) {
      const [first = '', ...others] = clusters.slice(start, start + BATCH_SIZE);
      const batch = limit(() => {
        options.signal?.throwIfAborted();
        return doctor.checkAccess(first, { ...options, others });
      }).catch(() => []);
      const checksOf = async (name: string) =>
        (await batch).flatMap(({ cluster = first, ...check }) => (cluster === name ? check : []));
      for (const name of [first, ...others]) results.set(name, checksOf(name));
    }
  }
  return results;
}
