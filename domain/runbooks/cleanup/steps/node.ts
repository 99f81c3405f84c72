import { backupDirectory, bootstrapPath, bootstrapRequester } from '../../../cluster/kubelet/names.ts';
import type { RunOnNode } from '../../../cluster/observation.ts';
import { runRefOf } from '../../../run/activities.ts';
import { describeDurableBootstrap } from '../../../run/steps/kubelet.ts';
import type { CleanupContext, CleanupPlanInput, CleanupStep } from '../context.ts';

/** Steps for leftovers on a node. Each script gets the ID of the original run, to locate that run's backup. */

/** For an aborted run that did not finish its rollback. */
export const restoreBootstrap: CleanupStep = {
  id: 'bootstrap',
  title: ({ pins }) =>
    pins.bootstrap?.aborted
      ? 'Restore the previous bootstrap kubeconfig'
      : 'Replace the temporary bootstrap credential',
  when: ({ pins }) => pins.bootstrap?.aborted === true,
  text: (found) => {
    const { runId = '' } = found.pins.bootstrap ?? {};
    return {
      ...credentialText(found, `the file from ${backupDirectory(runId)}`),
      sentence: `Restore the previous bootstrap kubeconfig on ${nodeOf(found)} to finish the rollback of aborted run ${runId}`,
      proof: "the file's hash is the same as before that run",
    };
  },
  script: 'restore-kubelet.sh',
  run: replaceCredential,
};

export const replaceBootstrap: CleanupStep = {
  ...restoreBootstrap,
  when: ({ pins }) => pins.bootstrap?.aborted === false,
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

function replaceCredential(context: CleanupContext) {
  const { bootstrap } = context.plan.pins;
  if (!bootstrap) throw context.fail('the plan specifies no credential');
  const { runId, aborted, server, caSha256 } = bootstrap;
  const left = { ...runRefOf(context.plan), runId };
  if (aborted) return context.activities.restoreKubeletBackup(left);
  return context.activities.installDurableBootstrap({ ...left, server, caSha256 });
}

export const concludeRun: CleanupStep = {
  id: 'conclude',
  each: ({ onNode }) => (onNode?.runs ?? []).map(({ runId }) => runId),
  title: (_, runId) => `Clean up run ${runId}`,
  text: (found, name) => {
    const run = found.onNode?.runs.find(({ runId }) => runId === name);
    return concludeText(nodeOf(found), run!);
  },
  script: 'conclude-run.sh',
  run: (context, runId) =>
    context.activities.concludeRun({ ...runRefOf(context.plan), runId, how: 'cleaned up' }),
};

function concludeText(node: string, { runId, hasDirectory, concluded, halfWritten }: RunOnNode) {
  const directory = backupDirectory(runId);
  const removals = halfWritten.map((path) => ({ what: path, from: 'partially written', to: 'removed' }));
  const marked = {
    what: `${directory}/concluded`,
    from: concluded === undefined ? 'absent' : `\`${concluded}\``,
    to: `${concluded === undefined ? '`cleaned up`' : 'unchanged'}; the backup is kept, except for any copy of an expiring token`,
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
