import { Context } from '@temporalio/activity';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { failure } from '../../activities/common/failure.ts';
import { heartbeating } from '../../activities/common/heartbeat.ts';
import type { Activities } from '../../activities/contract.ts';
import { readBrake } from '../../activities/engine/temporal/pause.ts';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { pauseFields } from '../../domain/approvals/pause-reading.ts';
import { pausedBy } from '../../domain/approvals/pause.ts';
import { pauseWorkflowId } from '../../workflows/messages.ts';
import { intercept, requestedCluster } from './intercept.ts';

/**
 * Activities that still run while recoveries are paused: reads, and those that only undo cpr's own changes.
 * Any activity not listed here is blocked, so an omission fails safe.
 */
const allowedWhilePaused: readonly (keyof Activities | 'recheckPlan')[] = [
  'recheckPlan',
  'readPolicy',
  'observeControlPlane',
  'observeKubelet',
  'observeEtcd',
  'examineKubelets',
  'readAwaitedCertificates',
  'measureEtcdSpace',
  'surveyEtcd',
  'inspectCertificates',
  'inspectRebuild',
  'readEtcdGate',
  'readLease',
  'recordCsrs',
  'noteWaitingRequest',
  'verifyKubeletRecovery',
  'verifyPlatform',
  'verifyRollout',
  'awaitEtcd',
  'proveKubeletServes',
  'proveNodesServe',
  'proveObjectsFit',
  'proveSpace',
  'proveEtcdWhole',
  'provePlatformRestored',
  'awaitOldMembers',
  'inspectReplacement',
  'verifyNewMaster',
  'awaitOldMachine',
  'isOldMachineDeleted',
  'awaitOldNodeGone',
  'awaitNewNode',
  'verifyNewMember',
  'listRunbooks',
  'decideScripted',
  'awaitOtherMasters',
  'verifyConditions',
  'verifyRepair',
  'verifyStatement',
  'notify',
  'keepReport',
  'checkAccess',
  'resumeRemediators',
  'restoreLease',
  'discardBackup',
  'discardStagedSnapshot',
];

export function isBlockedByPause(activityType: string): boolean {
  return !allowedWhilePaused.some((name) => name === activityType);
}

/**
 * A run checks for a pause before each step, but the activity may then wait in its queue or for a retry. This
 * interceptor checks again immediately before each attempt.
 */
export function guardPause(): ActivityInterceptorsFactory {
  return intercept(async (input, next) => {
    if (!isBlockedByPause(Context.current().info.activityType)) return await next(input);
    const cluster = requestedCluster(input);
    if (cluster === undefined) throw failure('UnknownCluster', 'the activity targets no cluster');
    // Temporal may take longer to respond than the activity's heartbeat timeout.
    await heartbeating(() => refuseWhilePaused(cluster));
    const { cancellationSignal, cancelled } = Context.current();
    if (cancellationSignal.aborted) await cancelled;
    return await next(input);
  });
}

async function refuseWhilePaused(cluster: string): Promise<void> {
  const reading = await readBrake({ workflowId: pauseWorkflowId(cluster) });
  if (reading.state === 'off') return;
  const { by, reason } = pausedBy(reading, new Date().toISOString());
  // An earlier attempt may have succeeded and lost its response.
  const unbegun = Context.current().info.attempt === 1;
  const done = unbegun
    ? 'nothing was changed'
    : 'this attempt changed nothing, but an earlier one may have: the step checks for that when it resumes';
  throw failure('BrakeOn', `recoveries of ${cluster} are paused (${by}: ${reason}); ${done}`, { unbegun });
}

/** See `pauseFields`. The activity itself sees neither field. */
export function readPauseAfterwards(): ActivityInterceptorsFactory {
  return intercept(async (input, next) => {
    const { [pauseFields.request]: isRequested, ...rest } = fieldsOf(input.args[0]) ?? {};
    if (isRequested === undefined) return await next(input);
    const result = await next({ ...input, args: [rest] });
    const workflowId = pauseWorkflowId(requestedCluster(input) ?? '');
    const reading = fieldsOf(result) && (await heartbeating(() => readBrake({ workflowId })));
    return reading?.state === 'off' ? { ...fieldsOf(result), [pauseFields.result]: Date.now() } : result;
  });
}
