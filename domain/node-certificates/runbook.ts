import type { Achieved, Runbook } from '../run/runbook.ts';
import { decideNodeCertificates } from './decide.ts';
import type { NodeCertificatePlan } from './pins.ts';
import { hostKeyWarning } from './plan.ts';
import { certificateRefusals } from './refusals.ts';
import { newMemory } from './stage.ts';
import { certificateSteps } from './steps/index.ts';

/**
 * Approves the certificate requests that kubelets wait for, of masters and workers, after a cluster was off for weeks or has lost its
 * approver. Only what a node's own kubelet would ask for is approved.
 */
export const nodeCertificates = {
  name: 'NodeCertificates',
  command: 'recover',
  title: 'Approve kubelets’ certificates',
  does: 'approves the certificate requests that kubelets wait for, and no others. Running containers are not touched',
  refusals: certificateRefusals,
  healthy: 'NothingAwaited',
  closerLook: 'readAwaitedCertificates',
  decide: decideNodeCertificates,
  steps: certificateSteps,
  newMemory,
  alsoWorkers: true,
  summary: ({ cluster, target, because, pins }: NodeCertificatePlan) => ({
    title:
      target === cluster
        ? 'kubelets waited for certificates'
        : `${target}'s kubelet waited for a certificate`,
    problem: because,
    plan:
      target === cluster
        ? 'Approve for each node the one request that its own kubelet waits for: masters first, then workers.'
        : `Approve the one request that the kubelet on ${target} waits for.`,
    done: 'The certificate requests that kubelets waited for were approved, and no others.',
    impact: [
      'A kubelet with several open requests restarts once. Running containers are not touched.',
      ...hostKeyWarning({ cluster, pins }),
    ].join(' '),
    success: `Healed when ${target === cluster ? 'the nodes are' : `${target} is`} Ready, and \`oc logs\` and \`oc exec\` work there.`,
    afterwards: 'If the cluster was not off, find out why nobody approved these requests.',
  }),
  achieved,
  // A full etcd takes no approval, and requests pile up because of it.
  notBeside: ['EtcdOutOfSpace'],
} satisfies Runbook;

function achieved({ cluster, target }: NodeCertificatePlan, kept: readonly string[]): Achieved {
  const [left] = kept;
  if (left === undefined)
    return { sentence: `No kubelet of ${target} waits for a certificate any more, and the nodes serve.` };
  return {
    sentence: `The kubelets of ${target} that could be helped have their certificates, and their nodes serve. Others are left to a person.`,
    owed: { what: left.replace(/\.$/, ''), keptBy: `you, with "cpr recover ${cluster}"` },
  };
}
