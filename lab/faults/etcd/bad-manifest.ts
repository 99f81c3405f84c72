import { MANIFESTS } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { during } from '../../host/progress.ts';
import type { Fault } from '../fault.ts';
import { isEtcdHealthy, untilEtcdHealthy } from '../shared/etcd-members.ts';
import { on, untilHealthy } from '../shared/node-health.ts';
import { deleteSavedFiles, isSaved, restoreFiles, saveFiles } from '../shared/saved-files.ts';
import { untilCannotStart } from './data.ts';

const NAME = 'etcd-bad-manifest';
const MANIFEST = `${MANIFESTS}/etcd-pod.yaml`;
/** A flag in both of the lab's etcd manifests, and its misspelling. */
const [GOOD, BAD] = ['--strict-reconfig-check=true', '--strict-reconfig-chekc=true'];

/** Simulates a manual edit: the pod starts, but etcd does not. The operator compares revisions, never this file. */
export const etcdBadManifest: Fault = {
  name: NAME,
  sentence: "The node's etcd manifest was edited manually and contains an unknown flag.",
  symptom:
    'etcd on the node exits on startup with "unknown flag"; the pod is in CrashLoopBackOff; ' +
    'two of three members are healthy, and the API is available.',
  heal: 'Restore the manifest from the off-node backup.',

  async break(lab, node, { progress, signal }) {
    await during(progress, `${node}: etcd manifest edited`, () => misspellFlag(lab, node));
    await untilCannotStart(lab, node, { progress, signal });
  },

  async healByForce(lab, node, { progress, signal }) {
    const since = new Date();
    const work = async () => {
      if (isSaved(lab, NAME, node) && !(await isEtcdHealthy(lab, node))) await restoreFiles(lab, NAME, node);
      await untilEtcdHealthy(lab, node, signal);
    };
    await during(progress, `${node}: etcd healthy`, work, { usually: '30 s' });
    await untilHealthy(lab, node, since, { progress, signal });
    deleteSavedFiles(lab, NAME, node);
  },
};

async function misspellFlag(lab: Lab, node: string): Promise<void> {
  if ((await on(lab, node, 'cat', MANIFEST)).includes(BAD)) return;
  await saveFiles(lab, NAME, node, [MANIFEST]);
  // Rename into place, so that the kubelet never reads a partial manifest.
  const edit = `sed 's/${GOOD}/${BAD}/' ${MANIFEST} > ${MANIFEST}.tmp && chmod 600 ${MANIFEST}.tmp && mv ${MANIFEST}.tmp ${MANIFEST}`;
  await on(lab, node, 'sh', '-c', edit);
  if ((await on(lab, node, 'cat', MANIFEST)).includes(BAD)) return;
  throw new Error(`${node}: ${MANIFEST} has no flag ${GOOD} to misspell`);
}
