import { formatDuration } from '../../../domain/text.ts';
import type { Context } from '../../context.ts';
import { type Declare, durationOption } from '../../declare-command.ts';
import type { ScheduleGateway, ScheduleView } from '../../gateway.ts';
import { connectFor } from '../../inventory/require-known.ts';
import { oneLine, type Style, wrap } from '../../render/text.ts';
import { formatRelative, formatTime, withLocalTimes } from '../../render/time.ts';
import { printResult, type Result, styleOf } from '../../terminal/output.ts';
import { hostUser } from '../../user-name.ts';

interface Target {
  schedule: ScheduleGateway;
  cluster: string;
  context: Context;
  user: string;
  /** Each subcommand receives only its own options. */
  options: { reason?: string };
}

export const declareSchedule: Declare = (parent) => {
  const group = parent
    .command('schedule')
    .summary('Manage scheduled health checks')
    .description(
      'Manage scheduled health checks. A health check inspects a cluster periodically and, if it finds a fault, prepares a recovery plan for approval. It never changes the cluster.',
    );
  const declare = (name: string, example: string, work: (target: Target) => Promise<Result>) =>
    group
      .command(name)
      .argument('<cluster>', 'Cluster name from the inventory')
      .examples([`cpr schedule ${name} prod-eu-1${example}`, ''])
      .handle(async (context, cluster: string, options: Target['options']) => {
        // The schedule of a cluster that was removed from the inventory can still be deleted.
        const { schedule } = await (name === 'delete' ? context.connect() : connectFor(context, cluster));
        const user = hostUser(context.io.env);
        await printResult(context, await work({ schedule, cluster, context, user, options }));
      });

  group
    .command('set')
    .summary('Create a schedule or change its interval')
    .description(
      'Create the scheduled health check for a cluster, or change its interval. A paused schedule stays paused. The checks of different clusters are spread over the interval.',
    )
    .argument('[cluster]', 'Cluster name from the inventory')
    .option('--all', 'Set the schedule of every cluster in the inventory')
    // A shorter interval would add load to a cluster that is already unhealthy.
    .addOption(durationOption('--every <duration>', 'Interval between checks', '5m', '10s'))
    .examples(
      ['cpr schedule set prod-eu-1 --every 5m', 'Check one cluster every five minutes'],
      ['cpr schedule set --all', 'Do the same for every cluster; safe to repeat'],
    )
    .handle(async (context, cluster: string | undefined, options: { every: number; all?: true }) => {
      const { setSchedules } = await import('./set-schedules.ts');
      await setSchedules(context, cluster, options);
    });

  group
    .command('list')
    .summary('List the schedules of all clusters')
    .description(
      'List the scheduled health check of each cluster. Clusters without an active one come first.',
    )
    .examples(['cpr schedule list', ''])
    .handle(async (context) => {
      const { listSchedules } = await import('./list-schedules.ts');
      await listSchedules(context);
    });

  declare('show', '', async ({ schedule, cluster, context }) => {
    const view = await schedule.show(cluster);
    return { data: view, text: () => renderSchedule(view, context.io.now(), styleOf(context)) };
  })
    .summary('Show a schedule and its last result')
    .description("Show the interval, last result and next run of a cluster's scheduled health check.");

  declare(
    'pause',
    " --reason 'upgrade until 14:00'",
    async ({ schedule, cluster, user, options: { reason } }) => {
      await schedule.pause(cluster, reason ? `${reason} (${user})` : `paused by ${user}`);
      return changed(cluster, 'paused');
    },
  )
    .summary('Pause a scheduled health check')
    .description('Pause the scheduled health check for a cluster. An open recovery continues.')
    .option('--reason <text>', 'Reason, shown with the schedule');

  declare('resume', '', async ({ schedule, cluster, user }) => {
    await schedule.resume(cluster, `resumed by ${user}`);
    return changed(cluster, 'resumed');
  })
    .summary('Resume a scheduled health check')
    .description('Resume the scheduled health check for a cluster.');

  declare('trigger', '', async ({ schedule, cluster }) => {
    await schedule.trigger(cluster);
    return changed(cluster, 'triggered');
  })
    .summary('Run a scheduled health check now')
    .description('Run the scheduled health check for a cluster once, immediately.');

  declare('delete', '', async ({ schedule, cluster }) => {
    await schedule.remove(cluster);
    return changed(cluster, 'deleted');
  })
    .summary('Delete a schedule')
    .description('Delete the scheduled health check for a cluster.');
};

function changed(cluster: string, change: string): Result {
  return { data: { cluster, change }, text: () => `Health check for ${cluster} ${change}.` };
}

export function renderSchedule(schedule: ScheduleView, now: number, style: Style): string {
  const { cluster, everyMs, paused, note, recent, next, said } = schedule;
  const last = recent.at(-1);
  const state = paused ? style.yellow('paused') : style.green('active');
  const lines = [`${style.bold(cluster)}: health check every ${formatDuration(everyMs)}, ${state}`];
  if (note) lines.push(`note   ${oneLine(note)}`);
  lines.push(last ? `last   ${formatTime(last.at, now)} (${formatRelative(last.at, now)})` : 'last   never');
  if (said) lines.push(...resultLines(said, now));
  const upcoming = next[0];
  if (!paused && upcoming)
    lines.push(`next   ${formatTime(upcoming, now)} (${formatRelative(upcoming, now)})`);
  return lines.join('\n');
}

/** The findings, and the proposed recovery or the reason why none was proposed. */
function resultLines(
  { findings, recovery, notProposed }: NonNullable<ScheduleView['said']>,
  now: number,
): string[] {
  const found = findings.length === 0 ? 'no faults' : findings.join(', ');
  const indent = ' '.repeat(7);
  const lines = [wrap(found, indent, undefined, 'found  ')];
  if (recovery !== undefined) lines.push(wrap(withLocalTimes(recovery, now), indent));
  if (notProposed !== undefined)
    lines.push(wrap(`No recovery proposed: ${withLocalTimes(notProposed, now)}`, indent));
  return lines;
}
