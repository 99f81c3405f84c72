import { backupDirectory } from '../../cluster/kubelet/names.ts';
import type { KubeletRestartStep } from '../stage.ts';
import { runOn } from './traces.ts';

/** For the lease, Ready and the mirror pods to appear, before the time for which they must stay. */
const recoveryTimeMs = 4 * 60_000;

export const verify: KubeletRestartStep = {
  id: 'verify',
  title: 'Check that the node is healthy and stays so',
  text: ({ node, pins }) => ({
    sentence: `Prove that ${node} serves again, and that it stays so`,
    changes: {
      what: `${backupDirectory(pins.runId)}/concluded`,
      from: 'absent',
      to: '`healed`, once all of it is proved',
    },
    undo: 'not needed: a word about this run, in its own directory',
    proof:
      'kubelet and container runtime answer, the lease is renewed and the Node Ready, held for the soak time',
  }),
  script: 'observe-kubelet.sh',
  alsoRuns: ['conclude-run.sh'],
  verifies: true,
  act: (stage) => {
    const { soakMs } = stage;
    const timeoutMs = recoveryTimeMs + soakMs;
    const minutes = Math.ceil(timeoutMs / 60_000);
    return stage.do.proveKubeletServes(
      { ...runOn(stage), etcdWasUnhealthy: stage.plan.pins.etcdWasUnhealthy, soakMs, timeoutMs },
      // A worker may be away for a while.
      { startToCloseTimeout: `${minutes + 1}m`, scheduleToCloseTimeout: `${minutes + 30}m` },
    );
  },
  // Whatever answers is left alone, so only what hangs again is restarted again.
  startsOver: { from: ['restart-runtime', 'restart'], after: ['NotYetHealthy'] },
  advice: ({ target }) =>
    `Read \`journalctl -u kubelet\` on ${target}. If what this plan names hangs again, a retry restarts it once more. If something else hangs, abort, then run \`cpr recover\` again.`,
};
