import { runRefOf } from '../../kubelet-auth-recovery/steps/backup.ts';
import { recordsOutcome } from '../../kubelet-auth-recovery/steps/verify.ts';
import type { KubeletRestartStep } from '../context.ts';

/** Time allowed for the Lease, Ready status and mirror pods to appear, before the soak time starts. */
const recoveryTimeMs = 4 * 60_000;

export const verify: KubeletRestartStep = {
  id: 'verify',
  title: 'Verify that the node is healthy',
  text: ({ node, pins }) => ({
    sentence: `Verify that the node is healthy: ${node} is serving again and stays healthy`,
    ...recordsOutcome(pins, '`healed`, once verification passes'),
    proof:
      'the kubelet and container runtime respond, the Lease is renewed and the Node is Ready, all stable for the soak time',
  }),
  script: 'observe-kubelet.sh',
  alsoRuns: ['conclude-run.sh'],
  verifies: true,
  run: (context) => {
    const { soakMs } = context;
    const timeoutMs = recoveryTimeMs + soakMs;
    const minutes = Math.ceil(timeoutMs / 60_000);
    return context.activities.proveKubeletServes(
      { ...runRefOf(context), etcdWasUnhealthy: context.plan.pins.etcdWasUnhealthy, soakMs, timeoutMs },
      // The cpr worker may be unavailable for a while.
      { startToCloseTimeout: `${minutes + 1}m`, scheduleToCloseTimeout: `${minutes + 30}m` },
    );
  },
  // Responsive components are left alone, so a retry restarts only those that are hung again.
  retryFrom: { from: ['restart-runtime', 'restart'], after: ['NotYetHealthy'] },
  advice: ({ target }) =>
    `Check \`journalctl -u kubelet\` on ${target}. If a component in this plan is hung again, a retry restarts it. If a different component is hung, or the etcd member has failed, abort and run \`cpr recover\` again.`,
};
