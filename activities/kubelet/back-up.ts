import { labelOf } from '../../domain/pages/labels.ts';
import { type KubeletActivity, runScript } from './run-script.ts';

/** A run's backup on the node: created first, restored if the run is aborted, and kept after it finishes. */

export const backUpKubelet: KubeletActivity<'backUpKubelet'> = async (access, run) => {
  const { changed, values } = await runScript(access, run, 'back-up-kubelet.sh');
  const { directory = '', manifestSha256 = '' } = values;
  const sentence = changed
    ? `the kubelet's credentials on ${run.node} are backed up in ${directory}`
    : `the backup in ${directory} on ${run.node} already exists and matches its manifest`;
  return { changed, sentence, directory, manifestSha256 };
};

export const restoreKubeletBackup: KubeletActivity<'restoreKubeletBackup'> = async (access, run) => {
  const { changed, values } = await runScript(access, run, 'restore-kubelet.sh');
  return { changed, sentence: `${run.node}: ${values['why'] ?? ''}` };
};

export const concludeRun: KubeletActivity<'concludeRun'> = async (access, { how, ...run }) => {
  const { changed, values } = await runScript(access, run, 'conclude-run.sh', [how]);
  const { directory = 'none' } = values;
  const backup = directory === 'none' ? 'no backup was made' : `its backup is kept in ${directory}`;
  return { changed, sentence: `${run.node}: run ${run.runId} is marked as "${labelOf(how)}"; ${backup}` };
};
