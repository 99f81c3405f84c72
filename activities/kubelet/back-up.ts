import { labelOf } from '../../domain/pages/labels.ts';
import type { RunRef } from '../../domain/run/activities.ts';
import type {
  Conclusion,
  KubeletActivities,
} from '../../domain/runbooks/kubelet-auth-recovery/activities.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { runScript } from './run-script.ts';

/** A run's backup on the node: created first, restored if the run is aborted, and kept after it finishes. */

export async function backUpKubelet(
  access: ClusterAccess,
  run: RunRef,
): ReturnType<KubeletActivities['backUpKubelet']> {
  const { changed, values } = await runScript(access, run, 'back-up-kubelet.sh');
  const { directory = '', manifestSha256 = '' } = values;
  const sentence = changed
    ? `the kubelet's credentials on ${run.node} are backed up in ${directory}`
    : `the backup in ${directory} on ${run.node} already exists and matches its manifest`;
  return { changed, sentence, directory, manifestSha256 };
}

export async function restoreKubeletBackup(
  access: ClusterAccess,
  run: RunRef,
): ReturnType<KubeletActivities['restoreKubeletBackup']> {
  const { changed, values } = await runScript(access, run, 'restore-kubelet.sh');
  return { changed, sentence: `${run.node}: ${values['why'] ?? ''}` };
}

export async function concludeRun(
  access: ClusterAccess,
  { how, ...run }: RunRef & { how: Conclusion },
): ReturnType<KubeletActivities['concludeRun']> {
  const { changed, values } = await runScript(access, run, 'conclude-run.sh', [how]);
  const { directory = 'none' } = values;
  const backup = directory === 'none' ? 'no backup was made' : `its backup is kept in ${directory}`;
  return { changed, sentence: `${run.node}: run ${run.runId} is marked as "${labelOf(how)}"; ${backup}` };
}
