import type { KubeletContext, KubeletStep } from '../context.ts';

/** Starts before cluster-admin is installed, so that the credential is tracked even if the run is killed. */
export const watchTemporaryAdmin: KubeletStep = {
  id: 'follow-up',
  title: ({ pins }) =>
    pins.rung === 'R4b'
      ? 'Start a follow-up to remove cluster-admin'
      : 'Start a follow-up to watch certificate rotation',
  text: ({ node }) => ({
    sentence: `Start a follow-up to remove cluster-admin from ${node} as soon as certificates can be signed`,
    changes: {
      what: `workflow KubeletFollowUp for ${node}`,
      from: 'absent',
      to: 'running, without the cluster lock; it starts a run to finalize the credentials, which needs its own approval, and sends reminders until that is done',
    },
    undo: 'not needed: the workflow only observes and sends reminders',
    proof: 'the workflow is running',
  }),
  run: openFollowUp,
};

/** Only for a new certificate: the kubelet has not yet shown that it can rotate it. */
export const watchRenewal: KubeletStep = {
  ...watchTemporaryAdmin,
  text: ({ node }) => ({
    sentence: `Start a follow-up to watch certificate rotation on ${node}, until the kubelet has rotated once`,
    changes: {
      what: `workflow KubeletFollowUp for ${node}`,
      from: 'current state',
      to: 'running, without the cluster lock; it checks about once a day, changes nothing, and finishes after the first rotation',
    },
    undo: 'not needed: the workflow is read-only',
    proof: 'the workflow is running',
    skipMeans: 'the first rotation is not monitored: a failure would only show when the certificate expires.',
  }),
};

async function openFollowUp(context: KubeletContext) {
  const { workflowId, ...report } = await context.openFollowUp();
  context.keep(
    'follow-up',
    `Workflow ${workflowId} watches ${context.plan.target} and finishes when the kubelet has rotated its certificate. To stop it earlier: temporal workflow cancel --workflow-id ${workflowId}`,
  );
  return report;
}
