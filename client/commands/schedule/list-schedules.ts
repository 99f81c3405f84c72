import { formatDuration } from '../../../domain/text.ts';
import type { Context } from '../../context.ts';
import { noWorkerData, renderNoWorker } from '../../render/no-worker.ts';
import { describeTarget } from '../../render/temporal-target.ts';
import { joinNonEmpty, oneLine, plural, table, WIDE, wrap } from '../../render/text.ts';
import { formatAge } from '../../render/time.ts';
import { printResult, styleOf } from '../../terminal/output.ts';

/** `orphaned`: the cluster has a schedule, but is not in the inventory. */
const states = ['missing', 'orphaned', 'paused', 'active'] as const;

interface Row {
  cluster: string;
  state: (typeof states)[number];
  everyMs?: number;
  note?: string;
  /** When the latest check was started. */
  lastAt?: string | undefined;
}

export async function listSchedules(context: Context): Promise<void> {
  const known = (await context.inventory())?.masters;
  const gateway = await context.connect();
  const checks = await gateway.checks();
  const scheduled = [...checks].flatMap(([cluster, { schedule }]) => (schedule ? [cluster] : []));
  const rows = [...new Set([...(known?.keys() ?? []), ...scheduled])].map((cluster): Row => {
    const { schedule, lastAt } = checks.get(cluster) ?? {};
    if (!schedule) return { cluster, state: 'missing' };
    const { everyMs, paused, note } = schedule;
    const state = known && !known.has(cluster) ? 'orphaned' : paused ? 'paused' : 'active';
    return { cluster, state, everyMs, note, lastAt };
  });
  rows.sort(
    (a, b) => states.indexOf(a.state) - states.indexOf(b.state) || a.cluster.localeCompare(b.cluster),
  );
  const workers = await gateway.missingWorkers(rows.map(({ cluster }) => cluster));
  const list =
    rows.length === 0
      ? [wrap(`No scheduled health checks found in ${describeTarget(gateway.place)}.`)]
      : [renderRows(rows, context.io.now()), summary(rows)];
  await printResult(context, {
    data: { schedules: rows, ...noWorkerData(workers) },
    text: () => joinNonEmpty([...list, renderNoWorker(workers, styleOf(context))], '\n\n'),
  });
}

function renderRows(rows: readonly Row[], now: number): string {
  const cells = rows.map(({ cluster, state, everyMs, note, lastAt }) => [
    state,
    everyMs === undefined ? '-' : formatDuration(everyMs),
    lastAt === undefined ? '-' : `${formatAge(lastAt, now)} ago`,
    state === 'paused' && note ? `${cluster}: ${oneLine(note)}` : cluster,
  ]);
  return table(['STATE', 'EVERY', 'LAST CHECK', 'CLUSTER'], cells, WIDE);
}

function summary(rows: readonly Row[]): string {
  const count = (state: Row['state']) => rows.filter((row) => row.state === state).length;
  const counts = states.filter((state) => count(state) > 0).map((state) => `${count(state)} ${state}`);
  return joinNonEmpty([
    `${plural(rows.length, 'cluster')}: ${counts.join(', ')}.`,
    count('missing') > 0 ? 'To create a schedule: `cpr schedule set <cluster>`, or --all' : '',
    count('orphaned') > 0 ? 'Orphaned means not in the inventory: `cpr schedule delete <cluster>`' : '',
  ]);
}
