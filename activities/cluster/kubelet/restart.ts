import type { ActivityResult, RunRef } from '../../../domain/run/activities.ts';
import type { NextCredential } from '../../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { failure } from '../../common/failure.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import type { Values } from '../../connections/node/script-values.ts';
import { parseSystemdTime } from './parse/kubelet.ts';
import { runScript } from './run-script.ts';

/** The script waits up to a minute for the unit. */
const RESTART_MS = 75_000;

/**
 * Quarantines an unusable client certificate and restarts the kubelet, once per `attempt`. `unusable` is the hash of
 * a readable certificate that the kubelet must not start with. `means` is the credential it will start with, checked
 * on the node immediately before; throws `PreconditionFailed` if the API server rejects it. Without `means`, the
 * credential was checked when it was installed.
 */
export async function restartKubelet(
  access: ClusterAccess,
  {
    attempt,
    unusable,
    means,
    ...run
  }: RunRef & { attempt: number; unusable?: string; means?: NextCredential },
): Promise<ActivityResult & { startedAt: string }> {
  const args = [String(attempt), unusable ?? 'none', means ?? 'none'];
  const { changed, values } = await runScript(access, run, 'restart-kubelet.sh', args, {
    timeoutMs: RESTART_MS,
  });
  const startedAt = startTimeIn(values, run.node, 'restarted');
  const sentence = `the kubelet on ${run.node} was ${changed ? 'restarted' : 'already restarted'} at ${startedAt}`;
  return { changed, sentence, startedAt };
}

/** The kubelet's start time that a restart script reports. */
export function startTimeIn({ started = '' }: Values, node: string, how: 'started' | 'restarted'): string {
  const startedAt = parseSystemdTime(started);
  if (startedAt !== undefined) return startedAt;
  throw failure('OutcomeUnknown', `${node}: the kubelet was ${how}, but systemd reports no start time`);
}
