import type { KubeletActivities } from '../../domain/runbooks/kubelet-auth-recovery/activities.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { failure } from '../failure.ts';
import { parseSystemdTime } from './parse/kubelet.ts';
import { runScript } from './run-script.ts';

/** The script waits up to a minute for the unit. */
const RESTART_MS = 75_000;

export async function restartKubelet(
  access: ClusterAccess,
  { attempt, unusable, means, ...run }: Parameters<KubeletActivities['restartKubelet']>[0],
): ReturnType<KubeletActivities['restartKubelet']> {
  const args = [String(attempt), unusable ?? 'none', means ?? 'none'];
  const { changed, values } = await runScript(access, run, 'restart-kubelet.sh', args, {
    timeoutMs: RESTART_MS,
  });
  const startedAt = parseSystemdTime(values['started'] ?? '');
  if (startedAt === undefined) {
    throw failure(
      'OutcomeUnknown',
      `${run.node}: the kubelet was restarted, but systemd reports no start time`,
    );
  }
  const sentence = `the kubelet on ${run.node} was ${changed ? 'restarted' : 'already restarted'} at ${startedAt}`;
  return { changed, sentence, startedAt };
}
