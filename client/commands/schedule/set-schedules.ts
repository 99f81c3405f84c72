import { formatDuration } from '../../../domain/text.ts';
import { forEachConcurrently } from '../../../lib/for-each-concurrently.ts';
import { retry } from '../../../lib/wait.ts';
import type { Context } from '../../context.ts';
import { failure, failureFrom, isFailure } from '../../failure.ts';
import type { ScheduleGateway } from '../../gateway.ts';
import { connectFor } from '../../inventory/require-known.ts';
import { plural } from '../../render/text.ts';
import { printResult } from '../../terminal/output.ts';
import { showProgress } from '../../terminal/show-progress.ts';

type Change = Awaited<ReturnType<ScheduleGateway['set']>>;

const labels: Record<Change, string> = { created: 'created', changed: 'changed', 'already so': 'unchanged' };
const CONCURRENCY = 8;

export async function setSchedules(
  context: Context,
  cluster: string | undefined,
  { every: everyMs, all }: { every: number; all?: true },
): Promise<void> {
  if ((cluster === undefined) === (all === undefined))
    throw failure('BadUsage', {
      what: all ? 'Specify a cluster or --all, not both.' : 'Specify a cluster or --all.',
      next: 'For example: `cpr schedule set prod-eu-1`, or `cpr schedule set --all`.',
    });
  if (cluster === undefined) return setAll(context, everyMs);
  const change = await (await connectFor(context, cluster)).schedule.set(cluster, everyMs);
  const text = () => `Health check for ${cluster} ${labels[change]} (every ${formatDuration(everyMs)}).`;
  await printResult(context, { data: { cluster, everyMs, change }, text });
}

async function setAll(context: Context, everyMs: number): Promise<void> {
  const clusters = [...((await context.inventory())?.masters.keys() ?? [])];
  if (clusters.length === 0)
    throw failure('BadConfiguration', {
      what: '--all needs an inventory, and none was found.',
      next: 'Select one with --config or CPR_CONFIG.',
    });
  const { schedule } = await context.connect();
  const { signal } = context.io;
  const changes = new Map<string, Change>();
  const progress = () => `${changes.size} of ${plural(clusters.length, 'schedule')}`;
  await showProgress(context, 'Setting schedules', (report) =>
    forEachConcurrently(clusters, CONCURRENCY, async (cluster) => {
      signal.throwIfAborted();
      // A server that limits the rate of calls accepts the same call a moment later.
      const change = await retry(() => schedule.set(cluster, everyMs), {
        when: (error) => isFailure(error, 'TemporalUnreachable'),
        maxTries: 5,
        everyMs: context.pollMs,
      });
      changes.set(cluster, change);
      report(`Setting schedules: ${progress()}`);
    }),
  ).catch((error: unknown) => {
    const { code, text } = failureFrom(error);
    const next = `${progress()} were set. Run the command again to set the rest.`;
    throw failure(code, { ...text, next: text.next === undefined ? next : `${text.next} ${next}` });
  });
  const counts = Object.entries(labels).flatMap(([change, label]) => {
    const { length } = [...changes.values()].filter((each) => each === change);
    return length === 0 ? [] : `${length} ${label}`;
  });
  await printResult(context, {
    data: { schedules: clusters.map((cluster) => ({ cluster, everyMs, change: changes.get(cluster) })) },
    text: () =>
      `Health checks for ${plural(clusters.length, 'cluster')} (every ${formatDuration(everyMs)}): ${counts.join(', ')}.`,
  });
}
