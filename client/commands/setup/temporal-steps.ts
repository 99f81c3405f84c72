import { watchdogId } from '../../../domain/overrides/override.ts';
import { followUpWorkflowId } from '../../../domain/runbooks/kubelet-auth-recovery/follow-up.ts';
import { formatDuration } from '../../../domain/text.ts';
import type { Step } from '../../../setup/step.ts';
import { failure, isFailure } from '../../failure.ts';
import type { Gateway } from '../../gateway.ts';
import { describeTarget } from '../../render/temporal-target.ts';

/** Same default as `cpr schedule set`. */
const DEFAULT_INTERVAL_MS = 5 * 60_000;

/** If `every` is undefined, keeps the current interval. */
export async function temporalSteps(
  gateway: Gateway,
  cluster: string,
  every: number | undefined,
): Promise<Step[]> {
  const missing = await gateway.searchAttributes.missing();
  const before = await intervalOf(gateway, cluster);
  const wanted = every ?? before ?? DEFAULT_INTERVAL_MS;
  return [
    {
      where: 'temporal',
      what: 'search attributes',
      change: missing.length === 0 ? 'already so' : 'create',
      details: missing,
      apply: () => gateway.searchAttributes.register(),
    },
    {
      where: 'temporal',
      what: `health check every ${formatDuration(wanted)}`,
      change: before === wanted ? 'already so' : before === undefined ? 'create' : 'change',
      details: [],
      apply: async () => void (await gateway.schedule.set(cluster, wanted)),
    },
  ];
}

export async function temporalRemoval(gateway: Gateway, cluster: string): Promise<Step[]> {
  if ((await intervalOf(gateway, cluster)) === undefined) return [];
  const carryOut = () => gateway.schedule.remove(cluster);
  return [{ where: 'temporal', what: 'health check', change: 'remove', details: [], apply: carryOut }];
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
  if (all.length === 0) return;
  throw failure('SetupRefused', {
    what: `Cannot remove the setup for ${cluster} yet: ${all.join(', ')} ${all.length === 1 ? 'is' : 'are'} open.`,
    where: describeTarget(gateway.place),
    next: `Run \`cpr status ${cluster}\` to see a recovery, or \`cpr abort ${cluster} --reason '…'\` to end it. A temporary override expires within an hour. A follow-up finishes when the kubelet has rotated its certificate.`,
  });
}

async function intervalOf(gateway: Gateway, cluster: string): Promise<number | undefined> {
  try {
    return (await gateway.schedule.show(cluster)).everyMs;
  } catch (error) {
    if (isFailure(error, 'NoSchedule')) return undefined;
    throw error;
  }
}
