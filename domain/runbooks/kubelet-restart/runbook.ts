import { defineRunbook } from '../../run/define-runbook.ts';
import { checkApi, decideKubeletRestart, summaryOfRestart } from './decide.ts';
import { kubeletRestartRefusals } from './refusals.ts';
import { kubeletRestartSteps } from './steps.ts';

/** Restarts a stopped or hung kubelet whose certificate is valid, or a hung container runtime, on any node. */
export const kubeletRestart = defineRunbook({
  name: 'KubeletRestart',
  title: 'Restart a kubelet',
  purpose: 'restarts the kubelet or container runtime on one node. Running containers are not affected',
  refusals: kubeletRestartRefusals,
  healthyRefusal: 'NodeHealthy',
  detailActivity: 'examineKubelets',
  preflight: [checkApi],
  decide: decideKubeletRestart,
  steps: kubeletRestartSteps,
  summary: summaryOfRestart,
  achieved: ({ target }) => ({
    sentence: `The kubelet on ${target} is responding again, and its Node is Ready.`,
  }),
  includesWorkers: true,
  // While etcd is out of space, no kubelet can post its status, so a restart would not help.
  blockedBy: ['EtcdOutOfSpace'],
});
