import { backupDirectory, bootstrapPath, bootstrapRequester } from '../../cluster/kubelet/names.ts';
import type { RunOnNode } from '../../cluster/observation.ts';
import { overrideAnnotation, pointer } from '../../overrides/annotation.ts';
import type { LeftoverOverride } from '../../overrides/leftovers.ts';
import { overrideTargets } from '../../overrides/override.ts';
import { kindsOf, remediatorName } from '../../run/remediators.ts';
import type { Step } from '../../run/step.ts';
import { describeDurableBootstrap } from '../../run/steps/kubelet.ts';
import { excerpt } from '../../text.ts';
import type { CleanupParameters, CleanupPlanInput } from './parameters.ts';

export type CleanupStepId = 'lease' | 'resume-remediators' | 'bootstrap' | 'conclude' | 'verify';

type CleanupStep = Step<CleanupPlanInput, CleanupStepId>;

const revertOverride: CleanupStep = {
  id: 'lease',
  each: ({ pins: params }) => params.leases.map(({ lease }) => lease.target),
  title: (_, target) => `Revert the override ${target}`,
  text: ({ cluster, pins: params }, name) => {
    const { lease, back } = findOverride(params, name)!;
    const { target, id, owner, deadline } = lease;
    const { object, parent, key, value, meaning } = overrideTargets[target];
    const holder = `${excerpt(owner.workflow, 120)} (run ${excerpt(owner.run, 60)})`;
    return {
      sentence: `Revert the override of ${key} that a run left on ${cluster}`,
      target: cluster,
      changes: [
        {
          what: `${pointer([...parent, key])} of ${object}`,
          from: `${value}, overridden by ${holder} until ${excerpt(deadline)}`,
          to: `the state before the override: ${back}`,
        },
        {
          what: `annotation ${overrideAnnotation} on the same object`,
          from: `record of override ${excerpt(id, 60)}`,
          to: 'removed',
        },
      ],
      undo: 'not needed: the step only restores the previous state',
      proof: 'the key and the override annotation are absent',
      skipMeans: `the override stays in place: ${meaning}`,
    };
  },
};

export function findOverride({ leases }: CleanupParameters, target: string): LeftoverOverride | undefined {
  return leases.find(({ lease }) => lease.target === target);
}

const resumeRemediators: CleanupStep = {
  id: 'resume-remediators',
  title: ({ pins: params }) => `Resume ${kindsOf(params.pauses)}`,
  when: ({ pins: params }) => params.pauses !== undefined,
  text: ({ cluster, pins: { pauses = [] } }) => ({
    sentence: `Resume health checks that finished runs left paused on ${cluster}`,
    target: cluster,
    changes: pauses.map(({ runs, ...remediator }) => ({
      what: remediatorName(remediator),
      from: `paused by run ${runs.join(' and ')}`,
      to: 'no longer paused by that run; pauses set by others are kept',
    })),
    undo: 'not needed: the step only removes the pauses that those runs set',
    proof: 'none of the health checks references a finished run',
    skipMeans: 'the masters have no health monitoring until you resume the health checks listed in the plan',
  }),
};

/** For an aborted run that did not finish its rollback. */
const restoreBootstrap: CleanupStep = {
  id: 'bootstrap',
  title: ({ pins: params }) =>
    params.bootstrap?.aborted
      ? 'Restore the previous bootstrap kubeconfig'
      : 'Replace the temporary bootstrap credential',
  when: ({ pins: params }) => params.bootstrap?.aborted === true,
  text: (found) => {
    const { runId = '' } = found.pins.bootstrap ?? {};
    return {
      ...credentialText(found, `the file from ${backupDirectory(runId)}`),
      sentence: `Restore the previous bootstrap kubeconfig on ${nodeOf(found)} to finish the rollback of aborted run ${runId}`,
      proof: "the file's hash is the same as before that run",
    };
  },
  script: 'restore-kubelet.sh',
};

const replaceBootstrap: CleanupStep = {
  ...restoreBootstrap,
  when: ({ pins: params }) => params.bootstrap?.aborted === false,
  text: (found) => {
    const { server = '', caSha256 = '' } = found.pins.bootstrap ?? {};
    return {
      ...credentialText(found, describeDurableBootstrap({ server, caSha256 })),
      sentence: `Replace the temporary bootstrap credential on ${nodeOf(found)} with a long-lived one`,
      proof: 'the API server accepts the new kubeconfig from the node, and its token does not expire',
    };
  },
  script: 'install-bootstrap.sh',
  alsoRuns: ['read-bootstrap.sh'],
};

function credentialText(found: CleanupPlanInput, to: string) {
  const from = `expiring token for ${bootstrapRequester}, installed by run ${found.pins.bootstrap?.runId}`;
  return {
    changes: [{ what: bootstrapPath, from, to }],
    undo: 'not needed: the running kubelet does not read this file',
    skipMeans: `after the token expires, ${nodeOf(found)} can no longer request a certificate automatically`,
  };
}

const concludeRun: CleanupStep = {
  id: 'conclude',
  each: ({ onNode }) => (onNode?.runs ?? []).map(({ runId }) => runId),
  title: (_, runId) => `Clean up run ${runId}`,
  text: (found, name) => {
    const run = found.onNode?.runs.find(({ runId }) => runId === name);
    return concludeText(nodeOf(found), run!);
  },
  script: 'conclude-run.sh',
};

function concludeText(node: string, { runId, hasDirectory, concluded, halfWritten }: RunOnNode) {
  const directory = backupDirectory(runId);
  const removals = halfWritten.map((path) => ({ what: path, from: 'partially written', to: 'removed' }));
  const marker = concluded === undefined ? '`cleaned up`' : 'unchanged';
  const marked = {
    what: `${directory}/concluded`,
    from: concluded === undefined ? 'absent' : `\`${concluded}\``,
    to: `${marker}; the backup is kept, except for any copy of an expiring token`,
  };
  return {
    sentence: hasDirectory
      ? `Clean up run ${runId} on ${node}: mark it finished and keep its backup`
      : `Clean up run ${runId} on ${node}: remove the files it was writing when it was killed`,
    changes: [...removals, ...(hasDirectory ? [marked] : [])],
    ...(removals.length > 0
      ? { risk: 'irreversible' as const }
      : { undo: 'not needed: the step only records the outcome of that run' }),
    proof: 'the run directory records the outcome',
    skipMeans: 'the run is still reported as unfinished',
  };
}

function nodeOf({ onNode }: CleanupPlanInput): string {
  return onNode?.node ?? '';
}

const verify: CleanupStep = {
  id: 'verify',
  title: 'Verify that no leftovers remain',
  text: ({ cluster, onNode, pins: params }) =>
    onNode === undefined
      ? {
          sentence: `Verify that no leftovers remain on ${cluster} from ${describeLeftovers(params)}`,
          proof: 'the objects in the plan are read again and no longer reference a finished run',
        }
      : {
          sentence: `Verify that no leftovers remain on ${onNode.node} and that the node is healthy`,
          proof: 'a recheck finds only the leftovers that were skipped',
        },
  verifies: true,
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
