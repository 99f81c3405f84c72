import { mastersGroup } from '../../../cluster/kubelet/identity.ts';
import { backupDirectory } from '../../../cluster/kubelet/names.ts';
import { platformOf } from '../../../platform/index.ts';
import { kubeletDowntime } from '../../../run/single-node.ts';
import { planSteps } from '../../../run/step.ts';
import { stepsByStrategy } from '../steps/index.ts';
import type { KubeletStrategy } from '../strategies/strategy.ts';
import { type KubeletPlanInput, strategyOf } from './input.ts';
import type { KubeletPlan } from './parameters.ts';

export function planRecovery(input: KubeletPlanInput): KubeletPlan {
  const { cluster, node, because, pins } = input;
  return {
    runbook: 'KubeletAuthRecovery',
    cluster,
    target: node,
    because,
    steps: planSteps(stepsByStrategy[strategyOf(input)], input, node),
    proof: successCriteria(input),
    residualRisk: residualRiskOf(input),
    pins,
  };
}

function successCriteria({ pins }: KubeletPlanInput): string[] {
  const serving = [
    'the Lease is fresh and the Node is Ready',
    'every manifest has a mirror pod with a matching hash and a status newer than the restart',
    'etcd and the API server are healthy on this master',
  ];
  if (pins.rung === 'R4b') return serving;
  return [
    `the kubelet has its own certificate (O=system:nodes, CN=${pins.csr.commonName}), and the API server authenticates it as that identity`,
    `the kubeconfig is canonical and points to ${pins.server}`,
    ...serving,
    ...(pins.bootstrapOwed || !platformOf(pins).credentials.keepsBootstrapKubeconfig
      ? []
      : ['the bootstrap kubeconfig is accepted and its credential does not expire']),
    'no temporary credential or system:masters certificate remains',
    ...(pins.platform
      ? ['the operators are stable: guard pods ready, revisions equal, nothing degraded, metal3 available']
      : []),
  ];
}

function residualRiskOf(input: KubeletPlanInput): string[] {
  const { node, pins } = input;
  return [
    ...kubeletDowntime(pins),
    ...strategyRisks(input),
    `The backup ${backupDirectory(pins.runId)} stays on ${node} until you delete it.`,
    `This run did not determine what removed the certificate on ${node}. Find the cause, or the fault will recur.`,
    'The kubelet rotates its certificate at 70–90% of its lifetime. The first rotation has not been observed yet; if the certificate is new, the KubeletFollowUp workflow watches for it.',
    ...platformOf(pins).advice.sshRisks(node),
  ];
}

function strategyRisks(input: KubeletPlanInput): string[] {
  const { node, pins } = input;
  const risks: Partial<Record<KubeletStrategy, string[]>> = {
    CA: [
      `A certificate cannot be revoked. The new one is valid for up to one year, and an earlier certificate of ${node} stays valid until it expires.`,
    ],
    R2b: [
      `The temporary token stays valid for up to one hour after it was created, although no file on ${node} contains it anymore. It can only create CSRs, and those are not approved automatically.`,
    ],
    R4a: [
      `From the restart until the long-lived bootstrap kubeconfig is installed, the bootstrap kubeconfig on ${node} grants cluster-admin (${mastersGroup}) to anyone who reads it. The audit log shows what was done as system:admin during that time.`,
    ],
    R4b: [
      `${node} runs as cluster-admin (${mastersGroup}) until its credentials are finalized. It bypasses authorization and flow control, and anything that mounts /var/lib/kubelet also gets cluster-admin. Follow-up is required; KubeletFollowUp sends reminders until it is done.`,
      'The certificate in that kubeconfig is never rotated on the node. When it expires, the outage returns.',
    ],
  };
  const followUp = `A long-lived bootstrap kubeconfig cannot be created because its secret is unusable, so ${node} cannot recover automatically if it loses its certificate again. Restore the secret, then run the recovery again.`;
  return risks[strategyOf(input)] ?? (pins.bootstrapOwed ? [followUp] : []);
}
