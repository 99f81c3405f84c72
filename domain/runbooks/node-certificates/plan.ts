import { platformOf } from '../../platform/index.ts';
import { kubeletDowntime } from '../../run/single-node.ts';
import { planSteps } from '../../run/step.ts';
import { shortListOf } from '../../text.ts';
import type { NodeCertificatePlan, NodeCertificatePlanInput } from './context.ts';
import { certificateSteps } from './steps/index.ts';

export function planCertificates(input: NodeCertificatePlanInput): NodeCertificatePlan {
  const { cluster, node, pins } = input;
  const target = node ?? cluster;
  const { cli, title, credentials } = platformOf(pins);
  return {
    runbook: 'NodeCertificates',
    cluster,
    target,
    because:
      node === undefined
        ? `Kubelets in ${cluster} are waiting for certificates, and their CSRs are not being approved.`
        : `The kubelet on ${node} is waiting for a certificate, and its CSR is not being approved.`,
    steps: planSteps(certificateSteps, input, target),
    proof: [
      'each node that received certificates is Ready and stays Ready',
      `its kubelet presents a serving certificate, which \`${cli} logs\` and \`${cli} exec\` require`,
    ],
    residualRisk: [
      ...kubeletDowntime(pins),
      ...hostKeyWarning(input),
      `An issued certificate cannot be revoked. It stays valid until it expires, for up to ${credentials.kubeletCertificateLifetime}.`,
      credentials.approvesServingCsrs
        ? 'This run did not determine why the CSRs were not approved. If the cluster was not powered off, find out why its CSR approver is not working, or the kubelets will be stuck again at their next rotation.'
        : `Nothing in ${title} approves serving CSRs, so with serverTLSBootstrap the kubelets wait again at their next rotation, unless you install an approver.`,
      'A node that starts later will also be stuck. Run the recovery again, or let the health check propose it.',
    ],
    pins,
  };
}

export function hostKeyWarning({
  cluster,
  pins: { withoutHostKey, workers },
}: Pick<NodeCertificatePlanInput, 'cluster' | 'pins'>): string[] {
  if (!withoutHostKey) return [];
  return [
    `No SSH host key is known for ${withoutHostKey.length} of ${workers.length} worker nodes (${shortListOf(withoutHostKey)}), so their CSRs will not be approved. \`cpr setup ${cluster}\` collects the keys.`,
  ];
}
