import { type Check, good, warning, wrong } from '../../../domain/check.ts';
import { formatDuration } from '../../../domain/text.ts';
import type { Context } from '../../context.ts';
import { isFailure } from '../../failure.ts';
import type { Gateway, RunningWorker, ScheduleView } from '../../gateway.ts';
import { checkFromError } from './check-site.ts';

/** Longer than the worker needs to check a completely unreachable cluster. */
const TIMEOUT_MS = 45_000;
const MISSED_CHECKS = 3;

export async function checkCluster(
  context: Context,
  gateway: Gateway,
  cluster: string,
  workflowWorkers: RunningWorker[] | undefined,
): Promise<Check[]> {
  const [schedule, backups, access] = await Promise.all([
    checkSchedule(context, gateway, cluster),
    checkBackupSchedule(context, gateway, cluster),
    checkWorker(context, gateway, cluster, workflowWorkers),
  ]);
  return [...access, schedule, ...backups];
}

async function checkWorker(
  { io }: Context,
  { doctor }: Gateway,
  cluster: string,
  workflowWorkers: RunningWorker[] | undefined,
): Promise<Check[]> {
  try {
    const workers = await doctor.workersOf(cluster);
    if (workers?.length === 0) {
      const remedy = `Run \`cpr worker\` on a host that can reach ${cluster}, with an inventory that lists the cluster. The remaining checks need a worker.`;
      return [wrong('worker', 'No worker serves this cluster', remedy)];
    }
    const served = good('worker', `Served by ${workers?.map(({ name }) => name).join(', ') ?? 'a worker'}`);
    // Without a workflow worker, the access check would never start.
    if (workflowWorkers?.length === 0) return [served];
    return [served, ...(await doctor.checkAccess(cluster, { signal: io.signal, timeoutMs: TIMEOUT_MS }))];
  } catch (error) {
    io.signal.throwIfAborted();
    return [checkFromError('access', error)];
  }
}

async function checkSchedule({ io }: Context, gateway: Gateway, cluster: string): Promise<Check> {
  try {
    return evaluateSchedule(await gateway.schedule.show(cluster), io.now());
  } catch (error) {
    if (!isFailure(error, 'NoSchedule')) return checkFromError('schedule', error);
    const remedy = `Run \`cpr schedule set ${cluster} --every 5m\` to detect faults and prepare plans automatically.`;
    return warning('schedule', 'No scheduled health check', remedy);
  }
}

function evaluateSchedule(
  { cluster, everyMs, paused, note, recent, said }: ScheduleView,
  now: number,
): Check {
  const name = 'schedule';
  const every = `Health check every ${formatDuration(everyMs)}`;
  if (paused) return warning(name, `${every}: paused (${note})`, `Run \`cpr schedule resume ${cluster}\`.`);
  const last = recent.at(-1);
  if (!last) return good(name, `${every}; none has run yet`);
  const age = now - Date.parse(last.at);
  const ago = `${formatDuration(age)} ago`;
  const remedy = `Run \`cpr diagnose ${cluster}\` to test a health check. The Web UI has the history of the last check.`;
  if (age > MISSED_CHECKS * everyMs + 60_000)
    return wrong(name, `${every}, but the last check started ${ago}`, remedy);
  // A check that has just started may still be running.
  if (!said && age > 60_000) return warning(name, `${every}; the last check (${ago}) has no result`, remedy);
  const found = said?.findings.length ? said.findings.join(', ') : 'no faults';
  return good(
    name,
    said ? `${every}; the last check (${ago}) found ${found}` : `${every}; a check is running`,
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
