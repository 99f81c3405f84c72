import { platformOf } from '../../platform/index.ts';
import { defineRunbook } from '../../run/define-runbook.ts';
import { checkApiReachable } from '../../run/preflight/observation.ts';
import type { PlanResult } from '../../run/runbook.ts';
import { kubeletDowntime } from '../../run/single-node.ts';
import { decideNodeCertificates, hostKeyWarning } from './decide.ts';
import type { NodeCertificatePlan } from './parameters.ts';
import { certificateRefusals } from './refusals.ts';
import { certificateSteps } from './steps.ts';

/**
 * Approves the pending kubelet CSRs of masters and worker nodes, after a cluster was powered off for weeks or lost its
 * CSR approver. Only CSRs that a node's own kubelet would submit are approved.
 */
export const nodeCertificates = defineRunbook({
  name: 'NodeCertificates',
  title: 'Approve kubelet CSRs',
  purpose: 'approves only the CSRs that kubelets are waiting for. Running containers are not affected',
  refusals: certificateRefusals,
  healthyRefusal: 'NothingAwaited',
  detailActivity: 'readAwaitedCertificates',
  preflight: [checkApiReachable],
  decide: decideNodeCertificates,
  steps: certificateSteps,
  scope: 'node',
  summary: ({ cluster, target, because, pins: params }) => ({
    title:
      target === cluster
        ? 'kubelets were waiting for certificates'
        : `${target}'s kubelet was waiting for a certificate`,
    problem: because,
    plan:
      target === cluster
        ? 'For each node, approve the single CSR that its kubelet is waiting for: masters first, then worker nodes.'
        : `Approve the single CSR that the kubelet on ${target} is waiting for.`,
    done: 'Approved only the CSRs that kubelets were waiting for.',
    impact: [
      'A kubelet with several pending CSRs restarts once. Running containers are not affected.',
      ...kubeletDowntime(params),
      ...hostKeyWarning({ cluster, pins: params }),
    ].join(' '),
    success: describeSuccess({ cluster, target, pins: params }),
    afterwards: platformOf(params).credentials.approvesServingCsrs
      ? 'If the cluster was not powered off, find out why the CSRs were not approved.'
      : 'Install an approver for kubelet serving CSRs, or they will wait again at the next rotation.',
  }),
  achieved,
  installation: { ignoresMissingPrograms: true },
  proposal: {
    // A full etcd rejects approvals, which is why the CSRs pile up.
    blockedBy: ['EtcdOutOfSpace'],
  },
});

function achieved({ cluster, target }: NodeCertificatePlan, kept: readonly string[]): PlanResult {
  const [left] = kept;
  if (left === undefined)
    return {
      sentence: `No kubelet on ${target} is still waiting for a certificate, and the nodes are serving.`,
    };
  return {
    sentence: `The recoverable kubelets on ${target} have their certificates, and their nodes are serving. The others need manual attention.`,
    owed: { what: left.replace(/\.$/, ''), keptBy: `you, with "cpr recover ${cluster}"` },
  };
}

function describeSuccess({
  cluster,
  target,
  pins: params,
}: Pick<NodeCertificatePlan, 'cluster' | 'target' | 'pins'>): string {
  const { cli } = platformOf(params);
  const subject = target === cluster ? 'the nodes are' : `${target} is`;
  return `Recovered when ${subject} Ready, and \`${cli} logs\` and \`${cli} exec\` work there.`;
}
