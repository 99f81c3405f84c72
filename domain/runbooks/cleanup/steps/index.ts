import type { CleanupStep } from '../context.ts';
import type { CleanupParameters } from '../parameters.ts';
import { concludeRun, replaceBootstrap, restoreBootstrap } from './node.ts';
import { revertOverride } from './override.ts';
import { resumeRemediators } from './pauses.ts';

const verify: CleanupStep = {
  id: 'verify',
  title: 'Verify that no leftovers remain',
  text: ({ cluster, onNode, pins }) =>
    onNode === undefined
      ? {
          sentence: `Verify that no leftovers remain on ${cluster} from ${describeLeftovers(pins)}`,
          proof: 'the objects in the plan are read again and no longer reference a finished run',
        }
      : {
          sentence: `Verify that no leftovers remain on ${onNode.node} and that the node is healthy`,
          proof: 'a recheck finds only the leftovers that were skipped',
        },
  verifies: true,
  run: (context) => context.verifyClean(),
};

function describeLeftovers({ leases, pauses = [] }: CleanupParameters): string {
  if (pauses.length === 0) return 'these overrides';
  return leases.length === 0 ? 'these pauses' : 'these overrides and pauses';
}

/**
 * One step per leftover, so that each can be skipped. Overrides come first: they may disable a guard that the cluster
 * needs at the next fault. Paused health checks are next, because nothing else monitors the nodes. A run is marked
 * finished only after its credential is replaced.
 */
export const cleanupSteps: readonly CleanupStep[] = [
  revertOverride,
  resumeRemediators,
  restoreBootstrap,
  replaceBootstrap,
  concludeRun,
  verify,
];
