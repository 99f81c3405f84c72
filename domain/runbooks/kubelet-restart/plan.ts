import { backupDirectory } from '../../cluster/kubelet/names.ts';
import { platformOf } from '../../platform/index.ts';
import { kubeletDowntime } from '../../run/single-node.ts';
import { planSteps } from '../../run/step.ts';
import type { KubeletRestartPlan, KubeletRestartPlanInput } from './context.ts';
import { kubeletRestartSteps } from './steps/index.ts';

export function planRestart(input: KubeletRestartPlanInput): KubeletRestartPlan {
  const { cluster, node, because, pins } = input;
  return {
    runbook: 'KubeletRestart',
    cluster,
    target: node,
    because,
    steps: planSteps(kubeletRestartSteps, input, node),
    proof: [
      'the kubelet responds on its health port, and the container runtime responds',
      'the Lease was renewed after the restart, and the Node is Ready',
      ...(pins.isMaster
        ? ['every manifest has a mirror pod, and etcd and the API server are healthy on this master']
        : []),
    ],
    residualRisk: [
      ...kubeletDowntime(pins),
      `${backupDirectory(pins.runId)} stays on ${node} until you delete it.`,
      'This run did not determine the root cause, so the fault may recur. The saved diagnostics may show the cause.',
      ...platformOf(pins).advice.sshRisks(node),
    ],
    pins,
  };
}

export function summaryOfRestart({ target, because, pins }: KubeletRestartPlan) {
  const { kubelet, runtime } = pins.stall;
  const isStopped = kubelet === 'stopped' && runtime === undefined;
  const what = [...(runtime ? [runtime.unit] : []), ...(kubelet ? ['the kubelet'] : [])].join(', then ');
  return {
    title: runtime
      ? `${target}'s container runtime was unresponsive`
      : `${target}'s kubelet ${isStopped ? 'was stopped' : 'was hung'}`,
    problem: because,
    plan: isStopped ? 'Start the kubelet.' : `Save diagnostics, then restart ${what}.`,
    done: isStopped ? 'Started the kubelet.' : `Restarted ${what}.`,
    impact: ['Running containers are not affected.', ...kubeletDowntime(pins)].join(' '),
    success: `Recovered when ${target} is Ready and stays Ready.`,
    afterwards: `Find the root cause, or the fault will recur. The kubelet journal is saved in ${backupDirectory(pins.runId)}/traces on ${target}.`,
  };
}
