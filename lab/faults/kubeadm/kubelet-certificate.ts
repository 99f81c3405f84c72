import { during } from '../../../lib/progress.ts';
import { credentialIn } from '../../cluster/node-files/kubeconfig.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import { signingConfig } from '../../kubeadm/config.ts';
import { BOOTSTRAP_KUBELET_CONF, INIT_NODE } from '../../kubeadm/paths.ts';
import { kubeadm } from '../../kubeadm/run.ts';
import type { Fault, FaultTexts } from '../fault.ts';
import { putCertificate, removeCertificates } from '../shared/kubelet-credential.ts';
import { restartKubelet, startKubelet, stopKubelet } from '../shared/kubelet-unit.ts';
import { journalShows } from '../shared/node-files.ts';
import { on, repairing, showNodeNotReady } from '../shared/node-health.ts';

export const YEAR_SECONDS = 365 * 24 * 3600;
/** kubeadm accepts a negative validity period, and a certificate starts with its CA, which is backdated. */
export const PAST_SECONDS = -60;
export const EXPIRED_IN_JOURNAL = /existing bootstrap client certificate.* is expired/;

const BOOTSTRAP_TOKENS =
  '/api/v1/namespaces/kube-system/secrets?fieldSelector=type%3Dbootstrap.kubernetes.io%2Ftoken';

export const kubeletCertificateMissing = certificateFault({
  name: 'kubelet-certificate-missing',
  sentence: "The kubelet's client certificate is missing, and there is no bootstrap kubeconfig or token.",
  symptom:
    'The kubelet exits every 10 s with "unable to load bootstrap kubeconfig"; the Node becomes Unknown after 45 s, and ' +
    'the static pods keep running.',
  spoil: removeCertificates,
  seen: /unable to load bootstrap kubeconfig/,
});

export const kubeletCertificateExpired = certificateFault({
  name: 'kubelet-certificate-expired',
  sentence: "The kubelet's client certificate has expired, and there is no bootstrap kubeconfig or token.",
  symptom:
    'The kubelet logs "part of the existing bootstrap client certificate … is expired" and exits every 10 s; the Node ' +
    'becomes Unknown after 45 s, and the static pods keep running.',
  spoil: (lab, node) => issueKubeletCertificate(lab, node, PAST_SECONDS),
  seen: EXPIRED_IN_JOURNAL,
});

interface CertificateFault extends FaultTexts {
  /** Changes files while the kubelet is stopped. */
  spoil: (lab: Lab, node: string) => Promise<void>;
  /** The resulting message in the kubelet journal. */
  seen: RegExp;
}

function certificateFault({ spoil, seen, ...texts }: CertificateFault): Fault {
  return {
    ...texts,
    onWorkers: true,
    heal: 'Issue a new client certificate with kubeadm, and restart the kubelet.',

    async break(lab, node, options) {
      const { progress, signal } = options;
      const since = new Date();
      await during(progress, `${node}: client certificate modified, tokens deleted`, async () => {
        // The tokens of the installation expire after a day.
        await lab.api.send('DELETE', BOOTSTRAP_TOKENS);
        await stopKubelet(lab, node);
        await on(lab, node, 'rm', '-f', BOOTSTRAP_KUBELET_CONF);
        await spoil(lab, node);
        await startKubelet(lab, node);
      });
      const wait = { withinMs: 2 * 60_000, signal, usually: '2 s' };
      await showWaiting(
        progress,
        `${node}: the kubelet cannot start`,
        () => journalShows(lab, node, seen, since),
        wait,
      );
      await showNodeNotReady(lab, node, options);
    },

    healByForce: repairing(async (lab, node, { signal }) => {
      await issueKubeletCertificate(lab, node, YEAR_SECONDS, signal);
      await restartKubelet(lab, node);
    }),
  };
}

/** Replaces the kubelet's client certificate with one that expires in `seconds`. Needs no API. */
export async function issueKubeletCertificate(
  lab: Lab,
  node: string,
  seconds: number,
  signal?: AbortSignal,
): Promise<void> {
  const signer = lab.masters.includes(node) ? node : INIT_NODE;
  const args = [
    'kubeconfig',
    'user',
    '--org=system:nodes',
    `--client-name=system:node:${node}`,
    `--validity-period=${seconds}s`,
  ];
  const config = signingConfig(lab, seconds);
  const { cert, key } = credentialIn(await kubeadm(lab.settings, signer, args, { config, signal }));
  await putCertificate(lab, node, `${cert}${key}`);
}
