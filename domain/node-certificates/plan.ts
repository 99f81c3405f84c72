import { planSteps } from '../run/step.ts';
import { shortListOf } from '../text.ts';
import type { NodeCertificatePlan } from './pins.ts';
import type { NodeCertificateCase } from './stage.ts';
import { certificateSteps } from './steps/index.ts';

export function planCertificates(found: NodeCertificateCase): NodeCertificatePlan {
  const { cluster, node, pins } = found;
  const target = node ?? cluster;
  return {
    runbook: 'NodeCertificates',
    cluster,
    target,
    because:
      node === undefined
        ? `Kubelets of ${cluster} wait for certificates, and nobody approves their requests.`
        : `The kubelet on ${node} waits for a certificate, and nobody approves its request.`,
    steps: planSteps(certificateSteps, found, target),
    proof: [
      'each node that got certificates is Ready, and stays so',
      'its kubelet answers with a serving certificate, as `oc logs` and `oc exec` need it',
    ],
    residualRisk: [
      ...hostKeyWarning(found),
      'A certificate that was issued cannot be taken back: it is valid until it ends, for up to 30 days.',
      'Why nobody approved these requests is not known to this run. If the cluster was not off, find out why its approver does nothing, or kubelets wait again at their next renewal.',
      'A node that starts later waits too: recover again, or let the health check propose it.',
    ],
    pins,
  };
}

export function hostKeyWarning({
  cluster,
  pins: { withoutHostKey, workers },
}: Pick<NodeCertificateCase, 'cluster' | 'pins'>): string[] {
  if (!withoutHostKey) return [];
  return [
    `No SSH host key is known for ${withoutHostKey.length} of ${workers.length} workers (${shortListOf(withoutHostKey)}), so their CSRs will not be approved. \`cpr setup ${cluster}\` collects the keys.`,
  ];
}
