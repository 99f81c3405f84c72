import { Context } from '@temporalio/activity';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { failure } from '../../activities/common/failure.ts';
import type { Activities } from '../../activities/contract.ts';
import type { Policy } from '../../domain/run/policy/policy.ts';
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
