import { labelOf } from '../../../domain/pages/labels.ts';
import type { ActivityResult, Conclusion, RunRef } from '../../../domain/run/activities.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import { runScript } from './run-script.ts';

/** A run's backup on the node: created first, restored if the run is aborted, and kept after it finishes. */

/**
 * Copies the kubelet's credentials to `/var/lib/kubelet-recovery/<runId>/`, with a manifest of hashes. Never
 * overwrites.
 */
export async function backUpKubelet(
  access: ClusterAccess,
  run: RunRef,
): Promise<ActivityResult & { directory: string; manifestSha256: string }> {
  const { changed, values } = await runScript(access, run, 'back-up-kubelet.sh');
  const { directory = '', manifestSha256 = '' } = values;
  const sentence = changed
    ? `the kubelet's credentials on ${run.node} are backed up in ${directory}`
    : `the backup in ${directory} on ${run.node} already exists and matches its manifest`;
  return { changed, sentence, directory, manifestSha256 };
}

/** Restores the bootstrap kubeconfig from the backup and records that on the node. Only before the restart. */
export async function restoreKubeletBackup(access: ClusterAccess, run: RunRef): Promise<ActivityResult> {
  const { changed, values } = await runScript(access, run, 'restore-kubelet.sh');
  return { changed, sentence: `${run.node}: ${values['why'] ?? ''}` };
}

/**
 * Records the run's outcome on the node and removes its unfinished files, keeping the backup. Throws
 * `PreconditionFailed` while the run's temporary credential is still installed.
 */
export async function concludeRun(
  access: ClusterAccess,
  { how, ...run }: RunRef & { how: Conclusion },
): Promise<ActivityResult> {
  const { changed, values } = await runScript(access, run, 'conclude-run.sh', [how]);
  const { directory = 'none' } = values;
  const backup = directory === 'none' ? 'no backup was made' : `its backup is kept in ${directory}`;
  return { changed, sentence: `${run.node}: run ${run.runId} is marked as "${labelOf(how)}"; ${backup}` };
}
