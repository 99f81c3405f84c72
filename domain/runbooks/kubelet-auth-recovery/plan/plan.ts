import { mastersGroup } from '../../../cluster/kubelet/identity.ts';
import { backupDirectory } from '../../../cluster/kubelet/names.ts';
import { platformOf } from '../../../platform/index.ts';
import { priorFaultRisks } from '../../../run/prior-faults.ts';
import { kubeletDowntime } from '../../../run/single-node.ts';
import { planSteps } from '../../../run/step.ts';
import { stepsByStrategy } from '../steps/index.ts';
import { type KubeletStrategy, strategyOf } from '../strategies/strategy.ts';
import type { KubeletPlanInput } from './input.ts';
import type { KubeletPlan } from './parameters.ts';

export function planRecovery(input: KubeletPlanInput): KubeletPlan {
  const { cluster, node, because, pins: params } = input;
  return {
    runbook: 'KubeletAuthRecovery',
    cluster,
    target: node,
    because,
    steps: planSteps(stepsByStrategy[strategyOf(input.pins)], input, node),
    proof: successCriteria(input),
    residualRisk: residualRiskOf(input),
    pins: params,
  };
}

function successCriteria({ pins: params }: KubeletPlanInput): string[] {
  const serving = params.cannotReport
    ? ['the kubelet responds']
    : [
        'the Lease is fresh and the Node is Ready',
        'every manifest has a mirror pod with a matching hash and a status newer than the restart',
        'etcd and the API server are healthy on this master',
      ];
  if (strategyOf(params) === 'adminKubeconfig') return serving;
  const andAuthenticated = params.cannotReport
    ? ''
    : ', and the API server authenticates it as that identity';
  const criteria = [
    `the kubelet has its own certificate (O=system:nodes, CN=${params.csr.commonName})${andAuthenticated}`,
    `the kubeconfig is canonical and points to ${params.server}`,
    ...serving,
  ];
  if (!params.bootstrapOwed && platformOf(params).credentials.keepsBootstrapKubeconfig)
    criteria.push('the bootstrap kubeconfig is accepted and its credential does not expire');
  criteria.push('no temporary credential or system:masters certificate remains');
  if (params.platform)
    criteria.push(
      'the operators are stable: guard pods ready, revisions equal, nothing degraded, metal3 available',
    );
  return criteria;
}

function residualRiskOf(input: KubeletPlanInput): string[] {
  const { node, pins: params } = input;
  return [
    ...kubeletDowntime(params),
    ...priorFaultRisks(node, params),
    ...strategyRisks(input),
    `The backup ${backupDirectory(params.runId)} stays on ${node} until you delete it.`,
    `This run did not determine what removed the certificate on ${node}. Find the cause, or the fault will recur.`,
    'The kubelet rotates its certificate at 70–90% of its lifetime. The first rotation has not been observed yet; if the certificate is new, the KubeletFollowUp workflow watches for it.',
  ];
}

function strategyRisks(input: KubeletPlanInput): string[] {
  const { node, pins: params } = input;
  const risks: Partial<Record<KubeletStrategy, string[]>> = {
    signWithLocalCa: [
      `A certificate cannot be revoked. The new one is valid for up to one year, and an earlier certificate of ${node} stays valid until it expires.`,
    ],
    newBootstrapToken: [
      `The temporary token stays valid for up to one hour after it was created, although no file on ${node} contains it anymore. It can only create CSRs, and those are not approved automatically.`,
    ],
    adminBootstrap: [
      `From the restart until the long-lived bootstrap kubeconfig is installed, the bootstrap kubeconfig on ${node} grants cluster-admin (${mastersGroup}) to anyone who reads it. The audit log shows what was done as system:admin during that time.`,
    ],
    adminKubeconfig: [
      `${node} runs as cluster-admin (${mastersGroup}) until its credentials are finalized. It bypasses authorization and flow control, and anything that mounts /var/lib/kubelet also gets cluster-admin. Follow-up is required; KubeletFollowUp sends reminders until it is done.`,
      'The certificate in that kubeconfig is never rotated on the node. When it expires, the outage returns.',
    ],
  };
  const followUp = `A long-lived bootstrap kubeconfig cannot be created because its secret is unusable, so ${node} cannot recover automatically if it loses its certificate again. Restore the secret, then run the recovery again.`;
  return risks[strategyOf(input.pins)] ?? (params.bootstrapOwed ? [followUp] : []);
}

export function summaryOfKubeletPlan({ target, because, steps, pins: params }: KubeletPlan) {
  const { platform } = params;
  const strategy = strategyOf(params);
  const restarts = steps.some(({ id }) => id === 'restart');
  const served = params.cannotReport
    ? `the kubelet on ${target} runs with a valid certificate`
    : `${target} is Ready and its pods are running again`;
  const andOperators = platform ? ', and no operator is degraded' : '';
  return {
    title:
      strategy === 'removeAdmin'
        ? `${target}'s kubelet had cluster-admin credentials`
        : `${target}'s kubelet had no valid certificate of its own`,
    problem: withoutClass(because),
    plan: plans[strategy],
    done: done[strategy],
    impact: [
      restarts
        ? 'The kubelet restarts once. Running containers are not affected.'
        : 'Nothing restarts. Running containers are not affected.',
      ...(strategy === 'adminBootstrap' || strategy === 'adminKubeconfig'
        ? ['Until cluster-admin is removed, anyone who can read the files on this node has cluster-admin.']
        : []),
      ...kubeletDowntime(params),
      ...priorFaultRisks(target, params),
    ].join(' '),
    success:
      strategy === 'adminKubeconfig'
        ? `Service is restored when ${served}; cluster-admin must still be removed afterwards.`
        : `Recovered when ${served}${andOperators}.`,
    afterwards:
      strategy === 'removeAdmin'
        ? 'Find out who gave the kubelet cluster-admin.'
        : 'Find out what removed the certificate, or the fault will recur.',
  };
}

/** Strips the fault class and the strategy. Plans stored by earlier releases use "(class C5). Rung R2b: …". */
function withoutClass(because: string): string {
  return because
    .replace(/ \(fault class: [^)]*\)\. Strategy "[^"]*": [^.]*\./, '.')
    .replace(/ \(class \w+\)\. Rung \w+: [^.]*\./, '.')
    .replaceAll(/ \(class \w+\)/g, '');
}

const plans: Record<KubeletStrategy, string> = {
  approvePendingCsr: "Approve the kubelet's pending CSR.",
  relinkCertificate: 'Relink the valid certificate that is still on the node, and restart the kubelet.',
  removeAdmin: 'Remove cluster-admin from the kubelet, which has its own certificate.',
  signWithLocalCa:
    'Sign a new certificate with the cluster CA on the node, install it, and restart the kubelet.',
  reuseBootstrapToken: 'Restart the kubelet and approve the single CSR that it submits.',
  newBootstrapToken:
    'Install a new bootstrap credential, restart the kubelet, and approve the single CSR that it submits.',
  manualCsr:
    'Generate a key on the node, submit and approve a CSR for it, install the certificate, and restart the kubelet.',
  adminBootstrap:
    'BREAK-GLASS: give the kubelet temporary cluster-admin so that it can get its own certificate, then remove cluster-admin.',
  adminKubeconfig: 'BREAK-GLASS: run the kubelet as cluster-admin until certificates can be signed again.',
};

const done: Record<KubeletStrategy, string> = {
  approvePendingCsr: "Approved the kubelet's pending CSR.",
  relinkCertificate: 'Relinked the valid certificate that was still on the node, and restarted the kubelet.',
  removeAdmin: 'Removed cluster-admin from the kubelet, which has its own certificate.',
  signWithLocalCa:
    'Signed a new certificate with the cluster CA on the node, installed it, and restarted the kubelet.',
  reuseBootstrapToken: 'Restarted the kubelet and approved one CSR.',
  newBootstrapToken: 'Installed a new bootstrap credential, restarted the kubelet, and approved one CSR.',
  manualCsr:
    'Approved one CSR for a new key on the node, installed the certificate, and restarted the kubelet.',
  adminBootstrap: 'BREAK-GLASS: the kubelet had temporary cluster-admin until it got its own certificate.',
  adminKubeconfig: 'BREAK-GLASS: the kubelet was given temporary cluster-admin and is still running with it.',
};
