import { Context, getClient } from '@temporalio/activity';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { failure } from '../../activities/common/failure.ts';
import { heartbeating } from '../../activities/common/heartbeat.ts';
import type { Activities } from '../../activities/contract.ts';
import type { Policy } from '../../domain/run/policy/policy.ts';
import { authorize } from '../approvals/authorize.ts';
import type { Verifier } from '../approvals/verify-approval.ts';
import { intercept, requestedCluster } from './intercept.ts';
import { isBlockedByPause } from './pause-guard.ts';

/** Workflows ask for approval, but Temporal also lets its users start an activity without a workflow. */
export function requireWorkflow(): ActivityInterceptorsFactory {
  return intercept((input, next) => {
    const { inWorkflow, activityType } = Context.current().info;
    if (inWorkflow) return next(input);
    throw failure('ActivityNotAllowed', `${activityType} was started outside a workflow, so it was not run`);
  });
}

export interface GuardedCluster {
  name: string;
  policy: Pick<Policy, 'approvals'>;
}

/** A pause stops backups, but they change nothing in the cluster and need no approval. */
const backupActivities: readonly (keyof Activities)[] = ['takeBackup', 'pruneBackups'];

function needsApproval(activityType: string): boolean {
  return isBlockedByPause(activityType) && !backupActivities.some((name) => name === activityType);
}

/** Enforces `approvals: none` from the worker's own inventory, whichever workflow asks for the change. */
export function guardApprovalMode(clusters: readonly GuardedCluster[]): ActivityInterceptorsFactory {
  const changeable = new Set<string | undefined>(
    clusters.filter(({ policy }) => policy.approvals !== 'none').map(({ name }) => name),
  );
  return intercept((input, next) => {
    const { activityType, attempt } = Context.current().info;
    const cluster = requestedCluster(input);
    if (changeable.has(cluster) || !needsApproval(activityType)) return next(input);
    throw failure(
      'ActivityNotAllowed',
      `this worker changes nothing in ${cluster}, because its inventory has \`approvals: none\`; to continue, set \`approvals\` and restart the worker`,
      { unbegun: attempt === 1 },
    );
  });
}

/** These end a run's own work, so a pause and `approvals: none` allow them. They still must not be open to everyone. */
const concludingActivities: readonly (keyof Activities)[] = ['resumeRemediators', 'proveKubeletServes'];

export function needsSignedApproval(activityType: string): boolean {
  return needsApproval(activityType) || concludingActivities.some((name) => name === activityType);
}

/** Enforces `approvals: signed`: every attempt of a change must be part of a plan whose signatures this worker verified. */
export function guardSignedApprovals(verifier: Verifier): ActivityInterceptorsFactory {
  return intercept(async (input, next) => {
    const { activityType: activity, attempt, workflowExecution } = Context.current().info;
    const cluster = requestedCluster(input) ?? '';
    const isSigned = verifier.inventory.clusters[cluster]?.policy.approvals === 'signed';
    if (!isSigned || !needsSignedApproval(activity)) return await next(input);
    const request = { cluster, execution: workflowExecution!, activity, input: input.args[0] };
    const refusal = await heartbeating(() => authorize(verifier, getClient(), request));
    if (refusal) throw failure(refusal.type, refusal.message, { unbegun: attempt === 1 });
    return await next(input);
  });
}
