import { during } from '../../../lib/progress.ts';
import { sleep } from '../../../lib/wait.ts';
import { CLIENT_SIGNER, listCsrs } from '../../cluster/api/signing-requests.ts';
import { BOOTSTRAPPER_USER } from '../../cluster/certificates/cluster-pki.ts';
import type { Lab } from '../../handle.ts';
import { showWaiting } from '../../host/wait.ts';
import type { Fault } from '../fault.ts';
import { removeCertificates, restoreCredential, saveCredential } from '../shared/kubelet-credential.ts';
import { restartKubelet } from '../shared/kubelet-unit.ts';

const REQUESTS = 2;
/** Kubernetes and systemd record whole seconds, so two CSRs in the same second would be indistinguishable. */
const APART_MS = 1_500;

export const kubeletRequestsPending: Fault = {
  name: 'kubelet-requests-pending',
  onWorkers: true,
  sentence:
    "The kubelet's client certificate is missing and the kubelet was restarted: two CSRs are pending, and only one is usable.",
  symptom: 'The kubelet has two pending CSRs; if the older CSR is approved, its certificate is never used.',
  heal: 'Restore the certificate and kubeconfig from the off-node backup; restart the kubelet; delete the CSRs.',

  async break(lab, node, { progress, signal }) {
    await during(progress, `${node}: client certificate removed`, async () => {
      await saveCredential(lab, node);
      await removeCertificates(lab, node);
    });
    const before = new Set((await pending(lab, node)).map(({ uid }) => uid));
    for (let round = 1; round <= REQUESTS; round++) {
      const text = `${node}: ${round} of ${REQUESTS} CSRs pending`;
      const isSubmitted = async () => {
        const now = (await pending(lab, node)).filter(({ uid }) => !before.has(uid)).length;
        return now >= round || `${now} are pending`;
      };
      if (round > 1) await sleep(APART_MS, signal);
      await restartKubelet(lab, node);
      await showWaiting(progress, text, isSubmitted, { withinMs: 60_000, signal });
    }
  },

  healByForce: restoreCredential,
};

async function pending(lab: Lab, node: string) {
  return (await listCsrs(lab.api)).filter(
    (csr) =>
      csr.pending &&
      csr.node === node &&
      csr.signerName === CLIENT_SIGNER &&
      csr.requester === BOOTSTRAPPER_USER,
  );
}
