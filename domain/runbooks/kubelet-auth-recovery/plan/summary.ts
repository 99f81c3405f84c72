import { kubeletDowntime } from '../../../run/single-node.ts';
import type { KubeletStrategy } from '../strategies/strategy.ts';
import type { KubeletPlan } from './parameters.ts';

export function summaryOfKubeletPlan({ target, because, steps, pins }: KubeletPlan) {
  const { rung = 'R2b', platform } = pins;
  const restarts = steps.some(({ id }) => id === 'restart');
  const served = `${target} is Ready and its pods are running again`;
  return {
    title:
      rung === 'G'
        ? `${target}'s kubelet had cluster-admin credentials`
        : `${target}'s kubelet had no valid certificate of its own`,
    problem: withoutClass(because),
    plan: plans[rung],
    done: done[rung],
    impact: [
      restarts
        ? 'The kubelet restarts once. Running containers are not affected.'
        : 'Nothing restarts. Running containers are not affected.',
      ...(rung === 'R4a' || rung === 'R4b'
        ? ['Until cluster-admin is removed, anyone who can read the files on this node has cluster-admin.']
        : []),
      ...kubeletDowntime(pins),
    ].join(' '),
    success:
      rung === 'R4b'
        ? `Service is restored when ${served}; cluster-admin must still be removed afterwards.`
        : `Recovered when ${served}${platform ? ', and no operator is degraded' : ''}.`,
    afterwards:
      rung === 'G'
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
  R0: "Approve the kubelet's pending CSR.",
  R1: 'Relink the valid certificate that is still on the node, and restart the kubelet.',
  G: 'Remove cluster-admin from the kubelet, which has its own certificate.',
  CA: 'Sign a new certificate with the cluster CA on the node, install it, and restart the kubelet.',
  R2a: 'Restart the kubelet and approve the single CSR that it submits.',
  R2b: 'Install a new bootstrap credential, restart the kubelet, and approve the single CSR that it submits.',
  R3: 'Generate a key on the node, submit and approve a CSR for it, install the certificate, and restart the kubelet.',
  R4a: 'BREAK-GLASS: give the kubelet temporary cluster-admin so that it can get its own certificate, then remove cluster-admin.',
  R4b: 'BREAK-GLASS: run the kubelet as cluster-admin until certificates can be signed again.',
};

const done: Record<KubeletStrategy, string> = {
  R0: "Approved the kubelet's pending CSR.",
  R1: 'Relinked the valid certificate that was still on the node, and restarted the kubelet.',
  G: 'Removed cluster-admin from the kubelet, which has its own certificate.',
  CA: 'Signed a new certificate with the cluster CA on the node, installed it, and restarted the kubelet.',
  R2a: 'Restarted the kubelet and approved one CSR.',
  R2b: 'Installed a new bootstrap credential, restarted the kubelet, and approved one CSR.',
  R3: 'Approved one CSR for a new key on the node, installed the certificate, and restarted the kubelet.',
  R4a: 'BREAK-GLASS: the kubelet had temporary cluster-admin until it got its own certificate.',
  R4b: 'BREAK-GLASS: the kubelet was given temporary cluster-admin and is still running with it.',
};
