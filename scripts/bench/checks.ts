import { readFile } from 'node:fs/promises';
import { Agent, request } from 'node:https';
import type { HealthCheckResult } from '../../workflows/messages.ts';
import type { Call } from './checks/api.ts';
import { type Api, CLUSTERS, openEnvironment } from './checks/environment.ts';

const CONCURRENCY = 10;
/** The two measurements alternate, so that background load affects both equally. */
const ROUNDS = 4;
const PER_ROUND = 50;
const ROUND_TIMEOUT_MS = 10_000;

/** The throughput of concurrent operations. */
export interface Rate {
  perSecond: number;
  /** CPU milliseconds per operation; NaN except on Linux. */
  processorMs: number;
  /** The part of that which the fake `ssh` processes used. */
  childrenMs: number;
}

export interface CheckRates {
  /** Health checks with a healthy result, for one worker and its child processes. */
  looks: Rate;
  /** The API calls of one observation, without the worker and on open connections. */
  bare: Rate;
  apiCalls: number;
  bytes: number;
  /** What Temporal stores for one scheduled check. */
  historyBytes: number;
  /** Findings from the remaining checks. Observations can fail on an overloaded machine. */
  findings: string[];
}

/** Measures one worker with its real activities against fake clusters. */
export async function measureChecks(
  temporalBinary: string,
  { say, signal }: { say: (text: string) => void; signal: AbortSignal },
): Promise<CheckRates> {
  await using environment = await openEnvironment(temporalBinary);
  const { look, worker, api } = environment;
  say('checking each cluster once to open the connections');
  await inParallel(CLUSTERS, look);
  await api.calls();
  const { cost } = await look(0);
  const calls = await api.calls();
  const bare = bareObservation(api, calls);
  const checkRounds: Round<HealthCheckResult>[] = [];
  const bareRounds: Round<unknown>[] = [];
  for (let round = 1; round <= ROUNDS; round++) {
    signal.throwIfAborted();
    say(`round ${round} of ${ROUNDS}`);
    checkRounds.push(await timed(worker.pid, () => inParallel(PER_ROUND, look)));
    bareRounds.push(await timed(process.pid, () => inParallel(PER_ROUND, bare.make)));
  }
  bare.close();
  const results = checkRounds.flatMap(({ done }) => done);
  const findings = results.flatMap((result) => result.findings.map(({ code }) => code));
  if (!results.some(({ healthy }) => healthy))
    throw new Error(
      `No health check passed; the first finding was ${findings[0]}. This machine may be overloaded.`,
    );
  return {
    looks: rateOf(checkRounds, results.filter(({ healthy }) => healthy).length),
    bare: rateOf(bareRounds, bareRounds.flatMap(({ done }) => done).length),
    apiCalls: calls.length,
    bytes: cost.bytes,
    historyBytes: await environment.historyBytes(),
    findings: [...new Set(findings)],
  };
}

/** Runs `work` up to `times` times, `CONCURRENCY` at a time. Starts no new work once the round times out. */
async function inParallel<T>(times: number, work: (number: number) => Promise<T>): Promise<T[]> {
  const until = performance.now() + ROUND_TIMEOUT_MS;
  const done: T[] = [];
  let started = 0;
  const drain = async () => {
    while (started < times && performance.now() < until) done.push(await work(started++));
  };
  await Promise.all(Array.from({ length: CONCURRENCY }, drain));
  return done;
}

interface Round<T> {
  done: T[];
  ms: number;
  processorMs: number;
  childrenMs: number;
}

async function timed<T>(pid: number | undefined, work: () => Promise<T[]>): Promise<Round<T>> {
  const [startedAt, before] = [performance.now(), await cpuTime(pid)];
  const done = await work();
  const after = await cpuTime(pid);
  return {
    done,
    ms: performance.now() - startedAt,
    processorMs: after.own + after.children - before.own - before.children,
    childrenMs: after.children - before.children,
  };
}

function rateOf(rounds: Round<unknown>[], count: number): Rate {
  const sum = (of: 'ms' | 'processorMs' | 'childrenMs') => rounds.reduce((all, round) => all + round[of], 0);
  return {
    perSecond: (count / sum('ms')) * 1000,
    processorMs: sum('processorMs') / count,
    childrenMs: sum('childrenMs') / count,
  };
}

/** Makes the same calls concurrently with Node's HTTPS client. */
function bareObservation({ url, ca }: Api, calls: readonly Call[]) {
  const agent = new Agent({ keepAlive: true, ca });
  const make = (call: Call) =>
    new Promise<void>((resolve, reject) => {
      const headers = { authorization: 'Bearer bench' };
      const sent = request(`${url}${call.url}`, { agent, method: call.method, headers }, (response) => {
        response.on('error', reject).on('end', resolve).resume();
      });
      sent.on('error', reject).end(call.body);
    });
  return {
    make: () => Promise.all(calls.map(make)),
    close: () => agent.destroy(),
  };
}

/**
 * CPU milliseconds of a process, and of its exited children. See proc(5), fields 14 to 17, in hundredths of a second.
 * A child that keeps running counts as part of the worker.
 */
async function cpuTime(pid: number | undefined): Promise<{ own: number; children: number }> {
  const running =
    pid === process.pid ? [] : ((await readProc(`${pid}/task/${pid}/children`)).match(/\d+/g) ?? []);
  const stats = await Promise.all([pid, ...running].map((each) => readProc(`${each}/stat`)));
  const ticks = stats.map((stat) =>
    stat
      .slice(stat.lastIndexOf(')') + 2)
      .split(' ')
      .map(Number),
  );
  const sum = (first: number) =>
    ticks.reduce((all, fields) => all + (fields[first]! + fields[first + 1]!) * 10, 0);
  return { own: sum(11), children: sum(13) };
}

function readProc(file: string): Promise<string> {
  return readFile(`/proc/${file}`, 'utf8').catch(() => '');
}
