import { PassThrough, Writable } from 'node:stream';
import type { KubeConfig, V1Status } from '@kubernetes/client-node';
import { type CommandResult, watchLimits } from '../../../lib/command-limits.ts';
import { messageOf } from '../../common/failure.ts';
import { loadClientNode, loadKubeconfig } from '../api/kubeconfig.ts';
import { type CommandLimits, STDERR_LENGTH } from '../bounded-command.ts';

export interface ExecTarget {
  kubeconfig: string;
  context?: string;
  /** Used instead of the kubeconfig's server. */
  through?: { server: string; tlsServerName: string } | undefined;
  namespace: string;
  pod: string;
  container: string;
  command: readonly string[];
}

/** The exit code that ssh uses when the command did not start or the connection was lost. */
const NO_CONNECTION = 255;

/** The subset of the `ws` WebSocket interface that is used here. */
interface Socket {
  pause(): void;
  resume(): void;
  close(): void;
  addEventListener(type: 'close' | 'error', listener: () => void): void;
}

/** Runs a command in a pod, with the same limits and result as `runBounded`. */
export async function execBounded(
  target: ExecTarget,
  input: string | Buffer,
  limits: CommandLimits,
): Promise<CommandResult> {
  limits.signal?.throwIfAborted();
  const { Exec } = loadClientNode();
  const exec = new Exec(configOf(target));
  const { promise: ended, resolve, reject } = Promise.withResolvers<CommandResult>();
  const output: Buffer[] = [];
  let socket: Socket | undefined;
  let isFinished = false;
  let queue = Promise.resolve();
  const finish = (end: () => void) => {
    if (isFinished) return;
    isFinished = true;
    watcher[Symbol.dispose]();
    socket?.close();
    end();
  };
  const endWith = (code: number | undefined, more: { cut?: string; why?: string } = {}) => {
    const all = `${watcher.stderr()}${more.why ?? ''}`.slice(-STDERR_LENGTH);
    const end = { code, stdout: Buffer.concat(output).toString('utf8'), stderr: all };
    finish(() => resolve(more.cut === undefined ? end : { ...end, cut: more.cut }));
  };
  const fail = (error: unknown) =>
    finish(() => reject(error instanceof Error ? error : new Error(String(error))));
  const watcher = watchLimits({ ...limits, stderrLength: STDERR_LENGTH }, (cut) =>
    cut === undefined ? fail(limits.signal?.reason) : endWith(undefined, { cut }),
  );
  const endAfterOutput = (code: number, why: string) => void queue.then(() => endWith(code, { why }), fail);

  /** Delivers chunks in order, and pauses the socket while the consumer runs. */
  function take(data: Buffer): void {
    if (!watcher.admit(data) || data.length === 0) return;
    const { take: consumer } = limits;
    if (!consumer) return void output.push(data);
    socket?.pause();
    queue = queue.then(() => (isFinished ? undefined : consumer(data)));
    queue.then(() => socket?.resume(), fail);
  }

  function begin(opened: Socket): void {
    socket = opened;
    opened.addEventListener('close', () =>
      endAfterOutput(NO_CONNECTION, '\nthe connection to the pod was lost'),
    );
    // An error is always followed by a close event.
    opened.addEventListener('error', () => {});
    if (isFinished) opened.close();
  }

  function onStatus(status: V1Status): void {
    const { code, why } = exitOf(status);
    endAfterOutput(code, why);
  }

  const { namespace, pod, container, command } = target;
  // Only the newest exec protocol can close stdin, but the script exits without that.
  const stdin = new PassThrough();
  stdin.write(input);
  const stderr = sink((chunk) => watcher.addStderr(chunk));
  exec.exec(namespace, pod, container, [...command], sink(take), stderr, stdin, false, onStatus).then(
    (opened) => begin(opened as Socket),
    (error: unknown) => endWith(NO_CONNECTION, { why: reasonOf(error) }),
  );
  return await ended.finally(() => stdin.destroy());
}

function sink(take: (chunk: Buffer) => void): Writable {
  return new Writable({
    write(chunk: Buffer, _encoding, done) {
      take(chunk);
      done();
    },
  });
}

/** An exit code, or the reason why there is none. */
function exitOf({ status, message, details }: V1Status): { code: number; why: string } {
  if (status === 'Success') return { code: 0, why: '' };
  const code = Number(details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message);
  return Number.isInteger(code)
    ? { code, why: '' }
    : { code: NO_CONNECTION, why: `\n${message ?? 'no reason given'}` };
}

function configOf({ kubeconfig, context, through }: ExecTarget): KubeConfig {
  const config = loadKubeconfig(kubeconfig, context);
  const current = config.getCurrentCluster();
  if (!through || !current) return config;
  const clusters = config.clusters.map((one) => (one.name === current.name ? { ...one, ...through } : one));
  const { users, contexts, currentContext } = config;
  config.loadFromOptions({ clusters, users, contexts, currentContext });
  return config;
}

/** Also accepts the error event of a WebSocket. */
function reasonOf(error: unknown): string {
  const { message } = error as { message?: unknown };
  return typeof message === 'string' && message !== '' ? messageOf(new Error(message)) : 'no connection';
}
