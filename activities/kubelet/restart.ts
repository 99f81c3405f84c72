import type { Values } from '../connections/node/script-values.ts';
import { failure } from '../failure.ts';
import { parseSystemdTime } from './parse/kubelet.ts';
import { type KubeletActivity, runScript } from './run-script.ts';

/** The script waits up to a minute for the unit. */
const RESTART_MS = 75_000;

export const restartKubelet: KubeletActivity<'restartKubelet'> = async (
  access,
  { attempt, unusable, means, ...run },
) => {
  const args = [String(attempt), unusable ?? 'none', means ?? 'none'];
  const { changed, values } = await runScript(access, run, 'restart-kubelet.sh', args, {
    timeoutMs: RESTART_MS,
  });
  const startedAt = startTimeIn(values, run.node, 'restarted');
  const sentence = `the kubelet on ${run.node} was ${changed ? 'restarted' : 'already restarted'} at ${startedAt}`;
  return { changed, sentence, startedAt };
};

/** The kubelet's start time that a restart script reports. */
export function startTimeIn({ started = '' }: Values, node: string, how: 'started' | 'restarted'): string {
  const startedAt = parseSystemdTime(started);
  if (startedAt !== undefined) return startedAt;
  throw failure('OutcomeUnknown', `${node}: the kubelet was ${how}, but systemd reports no start time`);
}
