import { during } from '../../../lib/progress.ts';
import { etcdRequest } from '../../cluster/certificates/cluster-pki.ts';
import { issue, makeSigner } from '../../cluster/certificates/issue.ts';
import { ETCD_SECRETS, MANIFESTS } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import type { Fault } from '../fault.ts';
import { etcdContainer, isEtcdHealthy, untilEtcdHealthy } from '../shared/etcd-members.ts';
import { writeSecret } from '../shared/node-files.ts';
import { crictl, on, untilHealthy } from '../shared/node-health.ts';
import { deleteSavedFiles, isSaved, restoreFiles, saveFiles } from '../shared/saved-files.ts';
import { untilCannotStart } from './data.ts';

const BAD_CERTIFICATE = 'etcd-bad-certificate';

/**
 * Corrupts only the files on the node, not the secrets. The operator compares the secrets' annotations, never the
 * files, so it takes no action until another revision is installed.
 */
export const etcdBadCertificate: Fault = {
  name: BAD_CERTIFICATE,
  sentence: "The certificates of the node's etcd member do not match their keys, so it cannot serve.",
  symptom:
    'etcd on the node exits on startup with "private key does not match public key"; the pod is in CrashLoopBackOff; ' +
    'two of three members are healthy, and the API is available.',
  heal: 'Restore the certificates from the off-node backup.',

  async break(lab, node, { progress, signal }) {
    await during(progress, `${node}: etcd certificates replaced`, async () => {
      // Back up the keys too, because a rollout could replace them in the meantime.
      if (await isEtcdHealthy(lab, node))
        await saveFiles(lab, BAD_CERTIFICATE, node, [`${ETCD_SECRETS}/*-${node}.*`]);
      await replaceCertificates(lab, node);
      // etcd reads the files only for new connections and would keep the existing ones.
      const etcd = await etcdContainer(lab, node);
      if (etcd) await crictl(lab, node, 'stop', etcd.id);
    });
    await untilCannotStart(lab, node, { progress, signal });
  },

  // The kubelet may wait up to 5 min before it restarts the container.
  healByForce: restoring(BAD_CERTIFICATE, '15 s, up to 5 min'),
};

/** Installs well-formed certificates with the correct names but the wrong key. */
async function replaceCertificates(lab: Lab, node: string): Promise<void> {
  const signer = await makeSigner('somebody-elses-signer');
  const request = etcdRequest('etcd-serving', ['localhost', node, lab.address(node), '127.0.0.1']);
  const { cert } = await issue(signer, request);
  for (const kind of ['etcd-peer', 'etcd-serving']) {
    await writeSecret(lab, node, `${ETCD_SECRETS}/${kind}-${node}.crt`, cert);
  }
}

const BAD_MANIFEST = 'etcd-bad-manifest';
const MANIFEST = `${MANIFESTS}/etcd-pod.yaml`;
/** A flag in both of the lab's etcd manifests, and its misspelling. */
const [GOOD, BAD] = ['--strict-reconfig-check=true', '--strict-reconfig-chekc=true'];

/** Simulates a manual edit: the pod starts, but etcd does not. The operator compares revisions, never this file. */
export const etcdBadManifest: Fault = {
  name: BAD_MANIFEST,
  sentence: "The node's etcd manifest was edited manually and contains an unknown flag.",
  symptom:
    'etcd on the node exits on startup with "unknown flag"; the pod is in CrashLoopBackOff; ' +
    'two of three members are healthy, and the API is available.',
  heal: 'Restore the manifest from the off-node backup.',

  async break(lab, node, { progress, signal }) {
    await during(progress, `${node}: etcd manifest edited`, () => misspellFlag(lab, node));
    await untilCannotStart(lab, node, { progress, signal });
  },

  healByForce: restoring(BAD_MANIFEST, '30 s'),
};

async function misspellFlag(lab: Lab, node: string): Promise<void> {
  if ((await on(lab, node, 'cat', MANIFEST)).includes(BAD)) return;
  await saveFiles(lab, BAD_MANIFEST, node, [MANIFEST]);
  // Rename into place, so that the kubelet never reads a partial manifest.
  const edit = `sed 's/${GOOD}/${BAD}/' ${MANIFEST} > ${MANIFEST}.tmp && chmod 600 ${MANIFEST}.tmp && mv ${MANIFEST}.tmp ${MANIFEST}`;
  await on(lab, node, 'sh', '-c', edit);
  if ((await on(lab, node, 'cat', MANIFEST)).includes(BAD)) return;
  throw new Error(`${node}: ${MANIFEST} has no flag ${GOOD} to misspell`);
}

/** Restores the files that `fault` backed up, unless the member has already been repaired. */
function restoring(fault: string, usually: string): Fault['healByForce'] {
  return async (lab, node, { progress, signal }) => {
    const since = new Date();
    const work = async () => {
      if (isSaved(lab, fault, node) && !(await isEtcdHealthy(lab, node)))
        await restoreFiles(lab, fault, node);
      await untilEtcdHealthy(lab, node, signal);
    };
    await during(progress, `${node}: etcd healthy`, work, { usually });
    await untilHealthy(lab, node, since, { progress, signal });
    deleteSavedFiles(lab, fault, node);
  };
}
