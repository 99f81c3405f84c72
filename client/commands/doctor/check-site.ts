import { type Check, good, warning, wrong } from '../../../domain/check.ts';
import { isInventoryError } from '../../../worker/config/schema/problems.ts';
import { DEFAULT_POLL_LIMIT, pollsFor, RUNBOOK_POLLS } from '../../../worker/temporal/pollers.ts';
import { version } from '../../../worker/version.ts';
import type { Context, KnownClusters } from '../../context.ts';
import { failureFrom } from '../../failure.ts';
import type { ClusterChecks, Gateway, RunningWorker, TaskQueue } from '../../gateway.ts';
import { plural } from '../../render/text.ts';
import { formatAge } from '../../render/time.ts';
import { describeFailure, recentFailures } from '../../render/undelivered.ts';
import type { FleetListing } from './fleet-listing.ts';

interface CheckedInventory {
  checks: Check[];
  isValid: boolean;
  clusters(gateway: Gateway): Promise<string[]>;
}

/** The fraction of a limit at which to warn, so that there is still time to act. */
const WARN_AT = 0.8;

/** Keeps about one of a worker's two cores busy: see docs/performance.md. */
const CHECKS_PER_SECOND_AND_WORKER = 4;

/** Without an inventory, falls back to the clusters that have a scheduled health check. */
export async function checkInventory(context: Context): Promise<CheckedInventory> {
  try {
    const inventory = await context.inventory();
    if (inventory) {
      const names = [...inventory.masters.keys()];
      const check = good('inventory', `${inventory.path}: ${plural(names.length, 'cluster')}`);
      return { checks: [check, ...checkDuplicates(inventory)], isValid: true, clusters: async () => names };
    }
    const check = warning(
      'inventory',
      'No inventory on this machine, so cluster names are not validated',
      'Run `cpr setup` to create an inventory, or select one with --config or CPR_CONFIG.',
    );
    return {
      checks: [check],
      isValid: true,
      clusters: async (gateway) => [...(await gateway.checks()).keys()],
    };
  } catch (error) {
    if (!isInventoryError(error)) throw error;
    const remedy =
      'Fix the inventory; see `cpr explain configuration` for all keys. The remaining checks need a valid inventory.';
    return { checks: [wrong('inventory', error.message, remedy)], isValid: false, clusters: async () => [] };
  }
}

function checkDuplicates({ sameKubeconfig = [] }: KnownClusters): Check[] {
  const [pair, ...others] = sameKubeconfig;
  if (!pair) return [];
  const more = others.length > 0 ? `, and so do ${plural(others.length, 'other pair')}` : '';
  return [
    warning(
      'duplicates',
      `${pair.join(' and ')} use the same kubeconfig and context${more}`,
      'List each cluster once. Each name has its own lock, so two recoveries could change the cluster at the same time.',
    ),
  ];
}

interface CheckedServer {
  checks: Check[];
  /** Absent if the connection failed, in which case no further checks can run. */
  gateway?: Gateway;
  workers?: RunningWorker[] | undefined;
}

export async function checkServer(context: Context): Promise<CheckedServer> {
  try {
    const gateway = await context.connect();
    const [checks, workers] = await Promise.all([gateway.doctor.checkTemporal(), gateway.doctor.workers()]);
    const remedy = 'Remove it from the Temporal profile and the TEMPORAL_* variables that cpr uses.';
    const ignored = (gateway.place.ignored ?? []).map((sentence) =>
      warning('profile', `Profile: ${sentence}`, remedy),
    );
    return { checks: [...checks, ...ignored, checkWorkers(workers)], gateway, workers };
  } catch (error) {
    return { checks: [checkFromError('server', error)] };
  }
}

/** Converts a command failure into a failed check. */
export function checkFromError(name: string, error: unknown): Check {
  const {
    what,
    where,
    next = 'See `cpr explain temporal` for connection settings.',
  } = failureFrom(error).text;
  return wrong(name, where === undefined ? what : `${what} (${where})`, next);
}

function checkWorkers(workers: RunningWorker[] | undefined): Check {
  const name = 'workers';
  if (!workers)
    return warning(
      name,
      'Workers: not authorized to list them',
      'Request permission to describe task queues.',
    );
  if (workers.length === 0)
    return wrong(name, 'Workers: none running', 'Run `cpr worker` outside the clusters that it recovers.');
  const versions = [...new Set(workers.map(({ version: own = 'an older version' }) => own))];
  const shown = workers.map(({ name: own, version: of = 'older' }) => `${own} (${of})`).join(', ');
  if (versions.length > 1)
    return warning(
      name,
      `Workers: ${shown}`,
      'Install the same version on all workers and restart them. An older worker may be unable to continue a run.',
    );
  if (!versions[0]!.startsWith(`${version()}+`))
    return warning(
      name,
      `Workers: ${shown}; this cpr is ${version()}`,
      'Install the same version on this machine and on the workers.',
    );
  return good(name, `Workers: ${shown}`);
}

/** Compares the whole fleet with the limits of Temporal and of the workers. */
export function checkCapacity({ queues, checks }: FleetListing, workers: number): Check[] {
  return [checkPolls(queues, workers), checkRate([...checks.values()], workers)];
}

function checkPolls(queues: readonly TaskQueue[], workers: number): Check {
  const name = 'polls';
  const polls = queues.reduce(
    (sum, queue) => sum + pollsFor(queue.clusters) * (queue.workers?.length ?? workers),
    RUNBOOK_POLLS * workers,
  );
  const sentence = `Open polls: ${polls}, of the ${DEFAULT_POLL_LIMIT} that Temporal allows by default`;
  const remedy =
    'Beyond the limit, tasks are delayed or time out. Set `defaults.taskQueue` in the inventory so that clusters share a queue, unless you raised the limit. See `cpr explain capacity`.';
  // This is only a warning, because the server does not report its actual limit.
  return polls >= WARN_AT * DEFAULT_POLL_LIMIT ? warning(name, sentence, remedy) : good(name, sentence);
}

function checkRate(checks: readonly ClusterChecks[], workers: number): Check {
  const name = 'checkRate';
  const intervals = checks.flatMap(
    ({ schedule }) => (schedule && !schedule.paused && schedule.everyMs) || [],
  );
  const perSecond = intervals.reduce((sum, everyMs) => sum + 1000 / everyMs, 0);
  const sentence = `Scheduled checks: ${Number((perSecond * 60).toFixed(1))} per minute, for ${plural(workers, 'worker')}`;
  // Count one worker fewer, because the others must handle the load while one is down.
  if (perSecond <= CHECKS_PER_SECOND_AND_WORKER * Math.max(1, workers - 1)) return good(name, sentence);
  return warning(
    name,
    sentence,
    `Plan one worker with two cores for every ${CHECKS_PER_SECOND_AND_WORKER * 60} checks per minute, and one more as a spare. Add workers, or check less often: \`cpr schedule set --all --every 10m\`.`,
  );
}

/** One check for each notification target that has recently failed. */
export async function checkDeliveries(
  gateway: Gateway,
  cluster: string | undefined,
  now: number,
): Promise<Check[]> {
  try {
    return recentFailures(await gateway.undelivered(cluster), now).map((failed) =>
      (failed.retrying ? wrong : warning)(
        `delivery/${failed.target}`,
        `${formatAge(failed.at, now)} ago: ${describeFailure(failed)}`,
        `Fix the cause, then run \`cpr notify ${failed.cluster} --test\`. Check \`cpr status\` for anything that was missed.`,
      ),
    );
  } catch (error) {
    return [checkFromError('delivery', error)];
  }
}
