import type { Conclusion, KubeletActs } from '../../domain/kubelet-auth-recovery/acts.ts';
import type { RunRef } from '../../domain/run/acts.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import { runScript } from './run-script.ts';

/** A run's backup on the node: created first, restored if the run is aborted, and kept after it finishes. */

export async function backUpKubelet(reach: Reach, run: RunRef): ReturnType<KubeletActs['backUpKubelet']> {
  const { changed, values } = await runScript(reach, run, 'back-up-kubelet.sh');
  const { directory = '', manifestSha256 = '' } = values;
  const sentence = changed
    ? `the kubelet's credentials on ${run.node} are backed up in ${directory}`
    : `the backup in ${directory} on ${run.node} already exists and matches its manifest`;
  return { changed, sentence, directory, manifestSha256 };
}

export async function restoreKubeletBackup(
  reach: Reach,
  run: RunRef,
): ReturnType<KubeletActs['restoreKubeletBackup']> {
  const { changed, values } = await runScript(reach, run, 'restore-kubelet.sh');
  return { changed, sentence: `${run.node}: ${values['why'] ?? ''}` };
}

export async function concludeRun(
  reach: Reach,
  { how, ...run }: RunRef & { how: Conclusion },
): ReturnType<KubeletActs['concludeRun']> {
  const { changed, values } = await runScript(reach, run, 'conclude-run.sh', [how]);
  const { directory = 'none' } = values;
  const backup = directory === 'none' ? 'no backup was made' : `its backup is kept in ${directory}`;
  return { changed, sentence: `${run.node}: run ${run.runId} is marked as "${how}"; ${backup}` };
}
