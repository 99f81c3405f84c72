import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { failure } from '../../../../activities/failure.ts';
import type { Interception } from '../../../simulator/simulator.ts';
import { brokenCluster } from '../../../simulator/state.ts';
import { approve, retry } from '../../support/approvals/commands.ts';
import { kubeletRecoveryEffects } from '../../support/effects.ts';
import { ended, untilBlocked } from '../../support/recoveries.ts';
import { serveClusters } from '../../support/served-clusters.ts';

/** Every activity after the vote, in the order of the runbook. */
const activities = [
  'backUpKubelet',
  'installBootstrapCredential',
  'recordCsrs',
  'restartKubelet',
  'approveKubeletCsr',
  'verifyKubeletRecovery',
  'installDurableBootstrap',
] as const;

/** Every way in which its first calls may fail; the next one succeeds. */
const faults: Record<string, { blocks: boolean; times?: number; first: Interception }> = {
  'fails for good before its effect': { blocks: true, first: () => Promise.reject(broken()) },
  'fails for good after its effect': {
    blocks: true,
    first: async (perform) => {
      await perform();
      throw broken();
    },
  },
  'loses its reply': {
    blocks: false,
    first: async (perform) => {
      await perform();
      throw new Error('socket hang up');
    },
  },
  'cannot reach the node twice': {
    blocks: false,
    times: 2,
    first: () => Promise.reject(failure('NodeUnreachable', 'ssh: Connection timed out')),
  },
};

describe('KubeletAuthRecovery still heals the node', { concurrency: 4, timeout: 540_000 }, () => {
  const recoveries = serveClusters(activities);

  for (const activity of activities) {
    it(`when ${activity} fails once, in any of these ways`, async () => {
      for (const [what, { blocks, times = 1, first }] of Object.entries(faults)) {
        const simulator = recoveries.host(brokenCluster(activity));
        simulator.intercept(activity, (perform, call) => (call <= times ? first(perform, call) : perform()));
        const recovery = await recoveries.start(simulator.cluster);
        await approve(recovery);
        if (blocks) {
          const { blocked } = await untilBlocked(recovery);
          await retry(recovery, blocked.stepId);
        }
        assert.equal((await ended(recovery)).outcome.status, 'healed', `${activity} ${what}`);
        const effects =
          activity === 'restartKubelet' && what.endsWith('after its effect')
            ? restartedTwice
            : kubeletRecoveryEffects;
        assert.deepEqual(simulator.cluster.effects, effects, `${activity} ${what}`);
      }
    });
  }
});

/** Whether the pending certificate request belongs to the running kubelet is unknown, so a retry restarts it once more. */
const restartedTwice = [
  'back up master-1',
  'install bootstrap master-1',
  'restart master-1',
  'restart master-1',
  'approve uid-csr-2',
  'graduate master-1',
];

function broken(): Error {
  return failure('NodeScriptFailed', 'read-only file system');
}
