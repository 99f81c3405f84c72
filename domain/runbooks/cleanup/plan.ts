import { backupDirectory } from '../../cluster/kubelet/names.ts';
import { planSteps } from '../../run/step.ts';
import type { CleanupPlanInput } from './context.ts';
import type { CleanupPlan } from './parameters.ts';
import { cleanupSteps } from './steps/index.ts';

export function planCleanup(found: CleanupPlanInput): CleanupPlan {
  const { cluster, because, onNode, stays, pins } = found;
  const target = onNode?.node ?? cluster;
  return {
    runbook: 'Cleanup',
    cluster,
    target,
    because,
    steps: planSteps(cleanupSteps, found, target),
    proof: successCriteria(found),
    residualRisk: [...(onNode ? describeKeptFiles(onNode) : []), ...stays],
    pins,
  };
}

function successCriteria({ pins: { leases, pauses = [] }, onNode }: CleanupPlanInput): string[] {
  const criteria: string[] = [];
  if (leases.length > 0)
    criteria.push('no setting in this plan is still overridden or has an override annotation');
  if (pauses.length > 0) criteria.push('no health check in this plan is still paused by a finished run');
  if (onNode)
    criteria.push(
      `the kubelet on ${onNode.node} is as healthy as before`,
      'every finished run has its outcome recorded in its directory',
      'no temporary credential or partially written cpr file remains',
    );
  return criteria;
}

function describeKeptFiles({ node, runs, etcd }: NonNullable<CleanupPlanInput['onNode']>): string[] {
  const backups = runs.filter(({ hasDirectory }) => hasDirectory);
  return [
    ...backups.map(({ runId }) => `The backup ${backupDirectory(runId)}`),
    ...etcd.map(({ path }) => path),
  ].map((what) => `${what} stays on ${node} until you delete it.`);
}
