import type { KubeletRestartActs } from '../../domain/kubelet-restart/acts.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import { failure, messageOf } from '../failure.ts';
import { reportWaiting } from '../heartbeat.ts';
import { lookAtHealth } from '../kubelet/observe-kubelet.ts';
import { parseSystemdTime } from '../kubelet/parse/kubelet.ts';
import { runScript } from '../kubelet/run-script.ts';

type Acts = KubeletRestartActs;

/** They look twice, end what hangs, and wait for the start. */
const RESTART_MS = 85_000;
const HEALTH_MS = 10_000;

export async function keepKubeletTraces(
  reach: Reach,
  run: Parameters<Acts['keepKubeletTraces']>[0],
): ReturnType<Acts['keepKubeletTraces']> {
  const { changed, values } = await runScript(reach, run, 'keep-kubelet-traces.sh');
  const { directory = '' } = values;
  const sentence = `the traces of the kubelet on ${run.node} are ${changed ? 'kept' : 'already'} in ${directory}`;
  return { changed, sentence, directory };
}

export async function restartRuntime(
  reach: Reach,
  { attempt, ...run }: Parameters<Acts['restartRuntime']>[0],
): ReturnType<Acts['restartRuntime']> {
  const args = [String(attempt), await howOthersAre(reach, run.node)];
  reportWaiting([`the container runtime on ${run.node} does not answer yet`]);
  const { changed, values } = await runScript(reach, run, 'restart-runtime.sh', args, {
    timeoutMs: RESTART_MS,
  });
  const what = `${values['unit'] ?? 'the container runtime'} on ${run.node}`;
  return { changed, sentence: changed ? `${what} was restarted, and answers` : `${what} answers again` };
}

export async function restartStalledKubelet(
  reach: Reach,
  { attempt, ...run }: Parameters<Acts['restartStalledKubelet']>[0],
): ReturnType<Acts['restartStalledKubelet']> {
  const args = [String(attempt), await howOthersAre(reach, run.node)];
  reportWaiting([`the kubelet on ${run.node} has not started yet`]);
  const { changed, values } = await runScript(reach, run, 'restart-stalled-kubelet.sh', args, {
    timeoutMs: RESTART_MS,
  });
  const startedAt = parseSystemdTime(values['started'] ?? '');
  if (startedAt === undefined) {
    throw failure('OutcomeUnknown', `${run.node}: the kubelet was started, but systemd names no start time`);
  }
  const stacks = values['stacks'] === 'yes' ? '; the stacks of the one that hung are in its journal' : '';
  const sentence = `the kubelet on ${run.node} was started ${changed ? 'at' : 'already, at'} ${startedAt}${stacks}`;
  return { changed, sentence, startedAt };
}

/**
 * `well`, or why this master must be left alone: one is touched only while all others carry the control plane. A worker carries nothing. The
 * script judges it, since only the node knows what an earlier attempt has begun.
 */
async function howOthersAre({ cluster, lane, signal }: Reach, node: string): Promise<string> {
  if (!Object.hasOwn(cluster.masters, node)) return 'well';
  const others = Object.keys(cluster.masters).filter((name) => name !== node);
  const faults = await Promise.all(
    others.map(async (name) => {
      try {
        const { etcd, apiServer } = await lookAtHealth(lane, name, { signal, timeoutMs: HEALTH_MS });
        if (!etcd.healthy) return `the etcd member on ${name} is not healthy: ${etcd.detail}`;
        return apiServer.healthy ? [] : `the API server on ${name} is not healthy: ${apiServer.detail}`;
      } catch (error) {
        signal.throwIfAborted();
        return `how ${name} is could not be learnt: ${messageOf(error)}`;
      }
    }),
  );
  return faults.flat()[0] ?? 'well';
}
