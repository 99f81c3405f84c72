import { defineRunbook } from '../../run/define-runbook.ts';
import { checkApiReachable, checkKubernetesVersion } from '../../run/preflight/observation.ts';
import type { PlanResult } from '../../run/runbook.ts';
import { decideKubeletAuthRecovery } from './decide.ts';
import { followUpWorkflowId } from './follow-up.ts';
import type { KubeletPlan } from './plan/parameters.ts';
import { summaryOfKubeletPlan } from './plan/plan.ts';
import { kubeletRefusals } from './refusals.ts';
import { kubeletSteps } from './steps/index.ts';
import { strategyOf } from './strategies/strategy.ts';

/**
 * Recovers a master's kubelet that cannot authenticate, using the safest strategy that applies. Afterwards the kubelet
 * has its own identity again and, if the platform keeps one, a bootstrap kubeconfig to recover with next time.
 */
export const kubeletAuthRecovery = defineRunbook({
  name: 'KubeletAuthRecovery',
  title: 'Recover kubelet authentication',
  purpose:
    'gives the kubelet a valid certificate and restarts it if needed. Running containers are not affected',
  refusals: kubeletRefusals,
  healthyRefusal: 'NodeHealthy',
  preflight: [checkApiReachable, checkKubernetesVersion],
  decide: decideKubeletAuthRecovery,
  steps: kubeletSteps,
  summary: summaryOfKubeletPlan,
  achieved,
  abort: {
    // A kubelet that cannot authenticate restarts automatically every five minutes.
    afterRollback:
      'The original bootstrap kubeconfig, if any, is restored. If the kubelet restarted on its own while the new credential was installed, it may have submitted a CSR. Check the node with "cpr diagnose" and pending CSRs with "kubectl get csr".',
    refusal: (target: string) =>
      `The kubelet on ${target} has already been restarted, or has its new certificate. Restoring the rejected credential would only bring the outage back.`,
  },
  changedParameters,
  proposal: {
    // CSRs cannot be created while etcd rejects writes.
    blockedBy: ['EtcdOutOfSpace'],
  },
});

function achieved({ cluster, target, pins: params }: KubeletPlan): PlanResult {
  if (strategyOf(params) === 'adminKubeconfig') return servingOnly(cluster, target);
  if (params.cannotReport) return { sentence: `The kubelet on ${target} runs with a valid certificate.` };
  const sentence = `The kubelet on ${target} is authenticated and can rotate its certificate.`;
  if (!params.bootstrapOwed) return { sentence };
  const what = `install a long-lived bootstrap kubeconfig on ${target}; without it, the node cannot recover automatically if it loses its certificate again`;
  return {
    sentence: `${sentence} It still needs a long-lived bootstrap kubeconfig: run the recovery again once the secret is restored.`,
    owed: { what, keptBy: `you, with "cpr recover ${cluster} --node ${target}"` },
  };
}

function servingOnly(cluster: string, node: string): PlanResult {
  const followUpWorkflow = `workflow ${followUpWorkflowId(cluster, node)}`;
  return {
    serving: true,
    sentence: `The kubelet on ${node} is working again, but with temporary cluster-admin (system:masters). Its credentials must still be finalized.`,
    owed: {
      what: `finalize the credentials of ${node}: its kubelet runs as cluster-admin, bypassing authorization, until it has its own certificate`,
      keptBy: followUpWorkflow,
    },
    handOver: `Restore the kube-controller-manager, which signs certificates. Then ${followUpWorkflow} starts a run to finalize the credentials, which requires approval. Until then, "cpr diagnose ${cluster}" reports AdminCredentialOnNode.`,
  };
}

function changedParameters({ pins: before }: KubeletPlan, { pins: after }: KubeletPlan): string[] {
  const changes: string[] = [];
  if (before.server !== after.server) changes.push(`the API server address changed to ${after.server}`);
  if (before.caSha256 !== after.caSha256) changes.push('the CA changed');
  if (before.bootstrapSha256 !== after.bootstrapSha256) changes.push('the bootstrap kubeconfig changed');
  return changes;
}
