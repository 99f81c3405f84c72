import { loadavg } from 'node:os';
import type { StatusRow } from '../../client/commands/status/health.ts';
import { formatDuration } from '../../domain/text.ts';
import { poll, sleep } from '../../lib/wait.ts';
import { type Environment, megabytesOf, openEnvironment, practiceFleet } from './fleet/environment.ts';
import { checksBetween, misreported, missedChecks, untilSchedulesRun } from './fleet/judge.ts';

const INTERVALS = 3;

export interface FleetOptions {
  clusters: number;
  everyMs: number;
  say: (text: string) => void;
  signal: AbortSignal;
}

export type FleetResult = Awaited<ReturnType<typeof measureFleet>>;

/** Runs two workers against practice clusters for three check intervals. `problems` is empty if the fleet was served. */
export async function measureFleet(binary: string, { clusters: count, everyMs, say, signal }: FleetOptions) {
  const clusters = practiceFleet(count);
  say(`writing ${count} practice clusters`);
  await using environment = await openEnvironment(binary, clusters, signal);
  const { client, receiver } = environment;
  const [first, startMs] = await timed(() => environment.startWorker());
  const startMegabytes = await megabytesOf(first, 'VmRSS');
  const workers = [first, await environment.startWorker()];
  say('setting the schedules');
  const [, scheduleMs] = await timed(() =>
    environment.cpr('schedule', 'set', '--all', '--every', `${everyMs / 1000}s`),
  );
  const [, activeMs] = await timed(() => untilSchedulesRun(client, clusters));
  const from = Math.ceil(Date.now() / 1000) * 1000;
  const loads: number[] = [];
  for (let interval = 1; interval <= INTERVALS; interval++) {
    say(
      `interval ${interval} of ${INTERVALS} (${formatDuration(everyMs)}); ${receiver.got.length} messages so far`,
    );
    await sleep(Math.max(0, from + interval * everyMs - Date.now()), signal);
    loads.push(loadavg()[1]!);
  }
  say('waiting for the last checks');
  await sleep(15_000, signal);
  const checks = await poll(() => checksBetween(client, from, from + INTERVALS * everyMs), {
    until: (found) => !found.some(({ isRunning }) => isRunning),
    timeoutMs: 120_000,
    everyMs: 5000,
    signal,
  });
  const messages = receiver.got.map(({ body }) => body);
  say('timing cpr status and a recovery, while the checks continue');
  const statusTimes: number[] = [];
  for (let run = 0; run < 5; run++) statusTimes.push((await timed(() => environment.cpr('status')))[1]);
  const status = JSON.parse(await environment.cpr('status', '-o', 'json')) as Status;
  const [, recoveryMs] = await timed(() => approve(environment, status.clusters, clusters[0]!.name));
  const peaks = await Promise.all(workers.map((worker) => megabytesOf(worker, 'VmHWM')));
  say('timing cpr doctor');
  const [doctorProblems, doctorMs] = await timed(() =>
    environment.cpr('doctor').then(
      () => [],
      (error: Error) => [error.message],
    ),
  );
  const lines = workers.flatMap((worker) => worker.lines);
  const missed = await missedChecks(client, clusters, checks, INTERVALS);
  const pollerErrors = lines.filter((line) =>
    /poller limit|ResourceExhausted/i.test(JSON.stringify(line)),
  ).length;
  const wrong = misreported(clusters, messages);
  return {
    clusters: count,
    faulty: clusters.filter(({ fault }) => fault).length,
    checks: checks.length,
    missed: missed.length,
    pollerErrors,
    messages: messages.length,
    milliseconds: {
      start: startMs,
      schedule: scheduleMs,
      active: activeMs,
      slowestCheck: Math.max(...checks.map(({ delayMs }) => delayMs)),
      status: statusTimes.toSorted((a, b) => a - b)[2]!,
      recovery: recoveryMs,
      doctor: doctorMs,
    },
    megabytes: { start: startMegabytes, peak: Math.max(...peaks) },
    loads,
    warnings: [...new Set(lines.filter(({ level }) => level !== 'info').map(({ msg }) => msg))],
    problems: [
      ...missed.map((sentence) => `missed a check of ${sentence}`),
      ...(pollerErrors > 0 ? [`${pollerErrors} poller errors were logged`] : []),
      ...wrong.map((sentence) => `wrong messages for ${sentence}`),
      ...doctorProblems,
      ...status.missing.map((why) => `cpr status was incomplete: ${why}`),
    ],
  };
}

interface Status {
  clusters: StatusRow[];
  missing: string[];
}

/** Throws unless the cluster is recovered. */
function approve(environment: Environment, rows: StatusRow[], cluster: string): Promise<string> {
  const digest = rows.find((row) => row.cluster === cluster)?.state?.digest ?? '';
  return environment.cpr('approve', cluster, '--digest', digest, '--wait');
}

async function timed<T>(work: () => Promise<T>): Promise<[T, number]> {
  const startedAt = performance.now();
  return [await work(), performance.now() - startedAt];
}

const seconds = (value: number) => `${(value / 1000).toFixed(1)} s`;

export function fleetTable(result: FleetResult): string {
  const { milliseconds: ms, megabytes, warnings, problems } = result;
  const rows = [
    ['clusters, of which faulty', `${result.clusters}, ${result.faulty}`],
    ['checks, of which missed', `${INTERVALS * result.clusters}, ${result.missed}`],
    ['messages', result.messages],
    ['poller errors', result.pollerErrors],
    ['worker start', seconds(ms.start)],
    ['worker memory at start, at peak', `${megabytes.start.toFixed(0)} MB, ${megabytes.peak.toFixed(0)} MB`],
    ['cpr schedule set --all', seconds(ms.schedule)],
    ['then until all schedules respond', seconds(ms.active)],
    ['slowest check, from its due time', seconds(ms.slowestCheck)],
    ['cpr status, median of five', seconds(ms.status)],
    ['approval to recovered', seconds(ms.recovery)],
    ['cpr doctor', seconds(ms.doctor)],
    ['load after each interval', result.loads.map((load) => load.toFixed(1)).join(', ')],
  ];
  return [
    ...rows.map(([what, value]) => `${String(what).padEnd(36)}${value}`),
    ...warnings.slice(0, 10).map((warning) => `logged: ${warning}`),
    ...problems.slice(0, 20).map((problem) => `FAILED: ${problem}`),
  ].join('\n');
}
