import { watchdogId } from '../../../domain/overrides/override.ts';
import { guardWorkflowId } from '../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { followUpWorkflowId } from '../../../domain/runbooks/kubelet-auth-recovery/follow-up.ts';
import { replacedMasterGuardId } from '../../../domain/runbooks/master-replacement/parameters.ts';
import { formatDuration } from '../../../domain/text.ts';
import { failure, isFailure } from '../../failure.ts';
import type { Gateway, ScheduleGateway } from '../../gateway.ts';
import { describeTarget } from '../../render/temporal-target.ts';
import type { Step } from '../../setup/step.ts';

/** Same default as `cpr schedule set`. */
const DEFAULT_INTERVAL_MS = 5 * 60_000;

/** If `every` is undefined, keeps the health check's current interval. `backupEveryMs` is from the inventory. */
export async function temporalSteps(
  gateway: Gateway,
  cluster: string,
  { every, backupEveryMs }: { every?: number | undefined; backupEveryMs?: number | undefined },
): Promise<Step[]> {
  const missing = await gateway.searchAttributes.missing();
  const interval = (current?: number) => every ?? current ?? DEFAULT_INTERVAL_MS;
  return [
    {
      where: 'temporal',
      what: 'search attributes',
      change: missing.length === 0 ? 'already so' : 'create',
      details: missing,
      apply: () => gateway.searchAttributes.register(),
    },
    ...(await scheduleSteps(gateway.schedule, cluster, 'health check', interval)),
    ...(await backupScheduleSteps(gateway, cluster, backupEveryMs)),
  ];
}

export function backupScheduleSteps(gateway: Gateway, cluster: string, everyMs?: number): Promise<Step[]> {
  return scheduleSteps(gateway.backupSchedule, cluster, 'etcd backup', () => everyMs);
}

export async function temporalRemoval(gateway: Gateway, cluster: string): Promise<Step[]> {
  return [
    ...(await scheduleSteps(gateway.schedule, cluster, 'health check', () => undefined)),
    ...(await backupScheduleSteps(gateway, cluster)),
  ];
}

/** `interval` returns undefined if there should be no schedule. */
async function scheduleSteps(
  schedule: ScheduleGateway,
  cluster: string,
  what: string,
  interval: (current?: number) => number | undefined,
): Promise<Step[]> {
  const before = await intervalOf(schedule, cluster);
  const wanted = interval(before);
  const step = { where: 'temporal', details: [] as string[] } as const;
  if (wanted === undefined)
    return before === undefined
      ? []
      : [{ ...step, what, change: 'remove', apply: () => schedule.remove(cluster) }];
  const change = before === wanted ? 'already so' : before === undefined ? 'create' : 'change';
  const apply = async () => {
    await schedule.set(cluster, wanted);
  };
  return [{ ...step, what: `${what} every ${formatDuration(wanted)}`, change, apply }];
}

/** Open workflows still need the credential: an override to revert its setting, a recovery to roll back. */
export async function refuseWhileOpen(
  gateway: Gateway,
  cluster: string,
  masters: readonly string[],
): Promise<void> {
  const run = await gateway.newestRun(cluster);
  const others = [watchdogId(cluster), ...masters.map((node) => followUpWorkflowId(cluster, node))];
  const open = await Promise.all(others.map(async (id) => ((await gateway.isOpen(id)) ? [id] : [])));
  const all = [...(run?.status === 'RUNNING' ? [run.workflowId] : []), ...open.flat()];
  if (all.length === 0) return await refuseWhileGuarding(gateway, cluster);
  throw failure('SetupRefused', {
    what: `Cannot remove the setup for ${cluster} yet: ${all.join(', ')} ${all.length === 1 ? 'is' : 'are'} open.`,
    where: describeTarget(gateway.place),
    next: `Run \`cpr status ${cluster}\` to see a recovery, or \`cpr abort ${cluster} --reason '…'\` to end it. A temporary override expires within an hour. A follow-up finishes when the kubelet has rotated its certificate.`,
  });
}

/** Without access to the masters, a guard cannot stop an old master that returns from forming a second cluster. */
async function refuseWhileGuarding(gateway: Gateway, cluster: string): Promise<void> {
  const prefixes = [guardWorkflowId(cluster, ''), replacedMasterGuardId(cluster, '')];
  const guard = (await gateway.openGuardIds()).find((id) => prefixes.some((start) => id.startsWith(start)));
  if (guard === undefined) return;
  throw failure('SetupRefused', {
    what: `Cannot remove the setup for ${cluster} yet: ${guard} is open. It fences an old master if that returns.`,
    where: describeTarget(gateway.place),
    next: `Erase the disk of that master, and then run \`temporal workflow terminate --workflow-id ${guard}\`.`,
  });
}

async function intervalOf(schedule: ScheduleGateway, cluster: string): Promise<number | undefined> {
  try {
    return (await schedule.show(cluster)).everyMs;
  } catch (error) {
    if (isFailure(error, 'NoSchedule')) return undefined;
    throw error;
  }
}
