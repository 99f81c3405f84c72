import { ApplicationFailure } from '@temporalio/activity';
import type { ActivityExecuteInput, ActivityInterceptorsFactory } from '@temporalio/worker';
import { fieldsOf } from '../../domain/approvals/input.ts';
import type { Verifier } from '../approvals/verify-approval.ts';
import { removeSecrets, withoutSecrets } from '../secrets.ts';
import {
  guardApprovalMode,
  type GuardedCluster,
  guardSignedApprovals,
  requireWorkflow,
} from './approval-guard.ts';
import { intercept, requestedCluster } from './intercept.ts';
import { guardPause, readPauseAfterwards } from './pause-guard.ts';
import { guardRecheck } from './recheck-guard.ts';

/** Interceptors for every queue. The first is outermost, so it also redacts errors thrown by the others. */
export function commonGuards(): ActivityInterceptorsFactory[] {
  return [guardPayloads(), requireWorkflow()];
}

/** Interceptors for the queue of these clusters. `verifier` is required if any of them has signed approvals. */
export function guards(
  clusters: readonly GuardedCluster[],
  verifier?: Verifier,
): ActivityInterceptorsFactory[] {
  const names = clusters.map(({ name }) => name);
  return [
    ...commonGuards(),
    guardCluster(names),
    readPauseAfterwards(),
    guardApprovalMode(clusters),
    ...(verifier ? [guardSignedApprovals(verifier)] : []),
    guardPause(),
    guardRecheck(),
  ];
}

/** Redacts secrets from every activity result and error before they reach Temporal. */
export function guardPayloads(): ActivityInterceptorsFactory {
  return intercept(async (input, next) => {
    try {
      return withoutSecrets(await next(input));
    } catch (error) {
      throw errorWithoutSecrets(error);
    }
  });
}

/** A worker may hold credentials for many clusters. A task must not touch one that belongs to another queue. */
export function guardCluster(clusters: readonly string[]): ActivityInterceptorsFactory {
  return intercept((input, next) => {
    const targets = [requestedCluster(input), ...batchedClusters(input)];
    const foreign = targets.filter((target) => target === undefined || !clusters.includes(target));
    if (foreign.length === 0) return next(input);
    const served = clusters.length === 1 ? clusters[0] : `${clusters.length} other clusters`;
    const message = `this queue serves ${served}, but the activity targets ${foreign[0] ?? 'no cluster'}`;
    throw ApplicationFailure.nonRetryable(message, 'UnknownCluster');
  });
}

/** `checkAccess` can check several clusters at once. */
function batchedClusters({ args }: ActivityExecuteInput): string[] {
  return [fieldsOf(args[0])?.['otherClusters'] ?? []].flat().map(String);
}

/** Also redacts the causes, because Temporal's failure converter reads them. */
function errorWithoutSecrets(error: unknown): unknown {
  for (let at = error, depth = 0; at instanceof Error && depth < 10; at = at.cause, depth++) {
    at.message = removeSecrets(at.message);
    if (at.stack !== undefined) at.stack = removeSecrets(at.stack);
    if (at instanceof ApplicationFailure) Object.assign(at, { details: withoutSecrets(at.details) });
  }
  return error;
}
