import { appendFileSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { RunState } from '../../domain/run/run.ts';
import { stateQuery } from '../../workflows/messages.ts';
import { recoveryOf, runCpr } from '../lab/support/cpr.ts';
import { openLabFixture, type WorkerOptions } from '../lab/support/lab-fixture.ts';

export type Site = Awaited<ReturnType<typeof openSite>>;

export interface SiteOptions {
  /** Where the evidence goes. */
  directory: string;
  say: (line: string) => void;
  signal: AbortSignal;
  worker?: WorkerOptions;
}

const shortWaits = { reobserveEvery: '5s', damping: '0s', etcd: { quorumAwayFor: '0s', seenFor: '5s' } };

/** A new Temporal server and worker for the running lab, and the transcript of a round. */
export async function openSite({ directory, say, signal, worker }: SiteOptions) {
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  await using stack = new AsyncDisposableStack();
  const fixture = stack.use(await openLabFixture((cluster) => Object.assign(cluster.policy!, shortWaits)));
  const workers = [await fixture.startWorker(worker)];
  const record = (text: string) =>
    appendFileSync(join(directory, 'transcript.txt'), `${new Date().toISOString()} ${text}\n`);
  const resources = stack.move();
  return {
    fixture,
    lab: fixture.lab,
    directory,
    signal,
    workers,
    startWorker: async () => void workers.push(await fixture.startWorker(worker)),
    log: (line: string) => {
      record(line);
      say(line);
    },
    /** Runs `cpr <command> <cluster> <args>`. `screen` is its unwrapped output. */
    cpr: async (command: string, ...args: string[]) => {
      signal.throwIfAborted();
      const argv = [...command.split(' '), fixture.lab.name, ...args];
      const { code, stdout, stderr } = await runCpr(fixture, argv);
      record(`$ cpr ${argv.join(' ')}\n${stdout}${stderr}(exit code ${code})\n`);
      return { code, stdout, screen: `${stdout}${stderr}`.replaceAll(/\s+/g, ' ') };
    },
    /** What `cpr watch` shows, without the cost of a process. Undefined while the worker or Temporal is down. */
    state: (): Promise<RunState | undefined> =>
      fixture.temporal.client
        .withDeadline(Date.now() + 10_000, () => recoveryOf(fixture).query(stateQuery))
        .catch(() => undefined),
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}
