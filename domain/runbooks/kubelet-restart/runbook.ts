import { defineRunbook } from '../../run/define-runbook.ts';
import { decideKubeletRestart, summaryOfRestart } from './decide.ts';
import { kubeletRestartRefusals } from './refusals.ts';
import { restarted } from './stall.ts';
import { kubeletRestartSteps } from './steps.ts';

/** Restarts a stopped or hung kubelet whose certificate is valid, or a hung container runtime, on any node. */
export const kubeletRestart = defineRunbook({
  name: 'KubeletRestart',
  title: 'Restart a kubelet',
  purpose: 'restarts the kubelet or container runtime on one node. Running containers are not affected',
  refusals: kubeletRestartRefusals,
  healthyRefusal: 'NodeHealthy',
  detailActivity: 'examineKubelets',
  decide: decideKubeletRestart,
  steps: kubeletRestartSteps,
  summary: summaryOfRestart,
  achieved: ({ target, pins: params }) => ({
    sentence: params.cannotReport
      ? `The ${restarted(params.stall)} on ${target} is responding again.`
      : `The kubelet on ${target} is responding again, and its Node is Ready.`,
  }),
  scope: 'node',
});
