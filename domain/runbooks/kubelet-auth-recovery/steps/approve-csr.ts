import { clientSigner } from '../../../cluster/kubelet/names.ts';
import type { KubeletContext, KubeletStep } from '../context.ts';
import { fewerRetries } from './certificate.ts';
import { retryFromCredential } from './restart.ts';

export const approveCsr: KubeletStep = {
  id: 'approve-csr',
  title: 'Approve the kubelet CSR',
  text: ({ node, pins: { csr, rung } }) => {
    const isWaiting = rung === 'R0';
    const which = isWaiting
      ? 'the only one created since the running kubelet started'
      : 'not present before the restart';
    return {
      sentence: isWaiting
        ? `Approve the kubelet CSR for ${node}: the single pending one from the running kubelet`
        : `Approve the kubelet CSR for ${node}: the single one submitted after the restart`,
      changes: {
        what: `CertificateSigningRequest for ${clientSigner}: requester ${csr.requester}, O=${csr.organizations.join('+')}, CN=${csr.commonName}, usages limited to ${csr.usages.join(', ')}, no subject alternative names, ${which}`,
        from: 'Pending',
        to: 'Approved and issued by the signer; if two CSRs match, neither is approved',
      },
      risk: 'irreversible',
      proof: 'the CSR has an issued certificate',
    };
  },
  run: async (context) => {
    const { cluster, target: node, pins } = context.plan;
    if (pins.rung === 'R0') await findPendingCsr(context);
    return await context.activities.approveKubeletCsr(
      { cluster, node, ...pins.csr, before: context.memory.before },
      fewerRetries,
    );
  },
  retryFrom: { from: retryFromCredential, after: ['TwoMatchingCsrs', 'CsrDenied', 'CsrNotYetThere'] },
  advice: ({ target }, errorType) => {
    switch (errorType) {
      case 'TwoMatchingCsrs':
        return 'Two CSRs match, so neither was approved. Find out who submitted the other one. A retry records all existing CSRs, restarts the kubelet again, and approves the new CSR.';
      case 'CsrDenied':
        return 'The CSR was denied. Find out who denied it. A retry restarts the kubelet again so that it submits a new CSR.';
      case 'CsrNotYetThere':
        return `Check why the kubelet on ${target} is not submitting a CSR (journalctl -u kubelet). A retry renews the bootstrap credential if it has expired, and restarts the kubelet again.`;
      default:
        return undefined;
    }
  },
};

/** R0 does not restart, so the CSRs to ignore are those created before the running kubelet started. */
async function findPendingCsr({ plan, activities, memory }: KubeletContext): Promise<void> {
  const { cluster, target: node, pins } = plan;
  const pending = await activities.noteWaitingRequest(
    { cluster, node, csr: pins.csr },
    { ...fewerRetries, note: "find the running kubelet's CSR" },
  );
  memory.before = pending.before;
  memory.since ??= pending.startedAt;
}
