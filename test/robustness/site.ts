import assert from 'node:assert/strict';
import type { RunState } from '../../domain/run/run.ts';
import { stateQuery } from '../../workflows/messages.ts';
import { recoveryOf, runCpr } from '../lab/support/cpr.ts';
import { openLabFixture, type WorkerOptions } from '../lab/support/lab-fixture.ts';
import { saveHistories, saveLines } from './evidence.ts';
import { openTranscript, type Session, type SessionOptions, unwrapped } from './session.ts';

export interface Site extends Session {
  /** Runs `cpr <command> <cluster> <args>`. `screen` is its unwrapped output. */
  cpr: (command: string, ...args: string[]) => Promise<{ code: number; stdout: string; screen: string }>;
  /** What `cpr watch` shows, without the cost of a process. Undefined while the worker or Temporal is down. */
  state: () => Promise<RunState | undefined>;
}

export interface SiteOptions extends SessionOptions {
  worker?: WorkerOptions;
}

const shortWaits = { reobserveEvery: '5s', damping: '0s', etcd: { quorumAwayFor: '0s', seenFor: '5s' } };

/** A new Temporal server and worker for the running lab. */
export async function openSite(options: SiteOptions): Promise<Site> {
  const { directory, signal, worker } = options;
  const { record, log } = openTranscript(options);
  await using stack = new AsyncDisposableStack();
  const fixture = stack.use(await openLabFixture((cluster) => Object.assign(cluster.policy!, shortWaits)));
  const { lab, temporal } = fixture;
  const workers = [await fixture.startWorker(worker)];
  const cpr: Site['cpr'] = async (command, ...args) => {
    signal.throwIfAborted();
    const argv = [...command.split(' '), lab.name, ...args];
    const { code, stdout, stderr } = await runCpr(fixture, argv);
    record(`$ cpr ${argv.join(' ')}\n${stdout}${stderr}(exit code ${code})\n`);
    return { code, stdout, screen: unwrapped(stdout + stderr) };
  };
  const resources = stack.move();
  return {
    lab,
    directory,
    signal,
    log,
    cpr,
    state: () =>
      temporal.client
        .withDeadline(Date.now() + 10_000, () => recoveryOf(fixture).query(stateQuery))
        .catch(() => undefined),
    async backUp() {
      const { code, screen } = await cpr('snapshots create');
      assert.equal(code, 0, screen);
    },
    killWorker: () => workers.at(-1)!.kill(),
    interruptWorker: async () => {
      await workers.at(-1)!.stop();
    },
    startWorker: async () => void workers.push(await fixture.startWorker(worker)),
    async killTemporal() {
      await temporal.killServer();
      return () => temporal.startServerAgain();
    },
    abort: async () => {
      await cpr('abort', '--by=ada', '--reason=second thoughts');
    },
    async saveHistories() {
      await saveLines(
        directory,
        'worker.jsonl',
        workers.flatMap(({ lines }) => lines),
      );
      await saveHistories(directory, temporal.client);
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}
