import { issue, makeSigner } from '../../cluster/certificates/issue.ts';
import { ETCD_SECRETS } from '../../cluster/node-files/paths.ts';
import type { Lab } from '../../handle.ts';
import { during } from '../../host/progress.ts';
import type { Fault } from '../fault.ts';
import { etcdContainer, isEtcdHealthy, untilEtcdHealthy } from '../shared/etcd-members.ts';
import { writeSecret } from '../shared/node-files.ts';
import { crictl, untilHealthy } from '../shared/node-health.ts';
import { deleteSavedFiles, isSaved, restoreFiles, saveFiles } from '../shared/saved-files.ts';
import { untilCannotStart } from './data.ts';

const NAME = 'etcd-bad-certificate';

/**
 * Corrupts only the files on the node, not the secrets. The operator compares the secrets' annotations, never the
 * files, so it takes no action until another revision is installed.
 */
export const etcdBadCertificate: Fault = {
  name: NAME,
  sentence: "The certificates of the node's etcd member do not match their keys, so it cannot serve.",
  symptom:
    'etcd on the node exits on startup with "private key does not match public key"; the pod is in CrashLoopBackOff; ' +
    'two of three members are healthy, and the API is available.',
  heal: 'Restore the certificates from the off-node backup.',

  async break(lab, node, { progress, signal }) {
    await during(progress, `${node}: etcd certificates replaced`, async () => {
      // Back up the keys too, because a rollout could replace them in the meantime.
      if (await isEtcdHealthy(lab, node)) await saveFiles(lab, NAME, node, [`${ETCD_SECRETS}/*-${node}.*`]);
      await replaceCertificates(lab, node);
      // etcd reads the files only for new connections and would keep the existing ones.
      const etcd = await etcdContainer(lab, node);
      if (etcd) await crictl(lab, node, 'stop', etcd.id);
    });
    await untilCannotStart(lab, node, { progress, signal });
  },

  async healByForce(lab, node, { progress, signal }) {
    const since = new Date();
    const text = `${node}: etcd healthy`;
    await during(
      progress,
      text,
      async () => {
        if (isSaved(lab, NAME, node) && !(await isEtcdHealthy(lab, node))) {
          await restoreFiles(lab, NAME, node);
        }
        await untilEtcdHealthy(lab, node, signal);
      },
      // The kubelet may wait up to 5 min before it restarts the container.
      { usually: '15 s, up to 5 min' },
    );
    await untilHealthy(lab, node, since, { progress, signal });
    deleteSavedFiles(lab, NAME, node);
  },
};

/** Installs well-formed certificates with the correct names but the wrong key. */
async function replaceCertificates(lab: Lab, node: string): Promise<void> {
  const signer = await makeSigner('somebody-elses-signer');
  const { cert } = await issue(signer, {
    commonName: 'system:etcd-server:etcd-client',
    organizations: ['system:etcd-servers'],
    use: ['server', 'client'],
    dnsNames: ['localhost', node],
    addresses: [lab.address(node), '127.0.0.1'],
  });
  for (const kind of ['etcd-peer', 'etcd-serving']) {
    await writeSecret(lab, node, `${ETCD_SECRETS}/${kind}-${node}.crt`, cert);
  }
}
