import { getExternalWorkflowHandle } from '@temporalio/workflow';
import type { VerifyInput } from '../../activities/cluster/kubelet/verify-recovery.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import { type ActivityResult, verifiedResult } from '../../domain/run/activities.ts';
import { followUpNote, followUpWorkflowId } from '../../domain/runbooks/kubelet-auth-recovery/follow-up.ts';
import type { KubeletPlan } from '../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { strategyOf } from '../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { retryPreflight } from '../engine/execute/fresh-observation.ts';
import { postpone } from '../engine/execute/point-of-no-return.ts';
import { type StepContext, stepFailure, waitsUpTo } from '../engine/procedure.ts';
import { isAborted, reportApiRoute } from '../engine/run.ts';
import { type FollowUpInput, recoveredSignal } from '../messages.ts';
import { decisions, labelled } from '../temporal/activities.ts';
import { unlessAborted } from '../temporal/background-task.ts';
import { startDetached } from '../temporal/start-detached.ts';

/** The checks before the kubelet is changed, directly afterwards, and in the following days. */

/**
 * Time for the identity, Lease, Ready condition and mirror pods to appear, before the soak time starts. The kubelet
 * retries its Node within 60 s, recreates a lost mirror pod within 90 s, and posts its status after 10 s.
 */
const recoveryTimeMs = 240_000;

/** A delayed revision takes three to six minutes per node, sequentially, on up to five masters. */
const operatorRolloutMs = 40 * 60_000;

/**
 * The approval may be hours old, so the other masters and the signer are checked again. The step blocks after three
 * consecutive failed checks.
 */
export async function recheckOtherMasters(
  step: StepContext,
  plan: KubeletPlan,
  before: 'restart' | 'grant-admin',
): Promise<void> {
  const { run, label } = step;
  const {
    cluster,
    target: node,
    pins: { rung, failedMasters },
  } = plan;
  const grantsAdmin = before === 'grant-admin';
  const what = grantsAdmin ? `Not giving ${node} temporary credentials` : `Not restarting ${node}`;
  const { because } = await retryPreflight(run, what, async () => {
    const input = grantsAdmin ? { cluster } : { cluster, beforeRestartOf: node };
    const seen = await unlessAborted(run, () =>
      step.reads.observeControlPlane(input, { note: 'check the other masters' }),
    );
    if (!seen) return {};
    reportApiRoute(run, seen.value.api);
    return await decisions.objectToRestart.executeWithOptions(labelled(`${label}: run preflight checks`), [
      { observation: seen.value, node, failedMasters, ...ifDefined({ rung }), lending: grantsAdmin },
    ]);
  });
  const action = grantsAdmin ? 'granting temporary cluster-admin to' : 'restarting';
  if (because !== undefined) throw stepFailure(`not ${action} the kubelet on ${node} now: ${because}`);
  // A restart needs no abort check here, because `pastPointOfNoReturn` makes one immediately afterward.
  if (grantsAdmin && isAborted(run)) throw postpone('stopped immediately before the action', 'notStarted');
}

/** Waits until the postconditions of this stage are met and have held for the soak time. */
export async function verifyKubelet(
  step: StepContext,
  { cluster, target: node, pins: params }: KubeletPlan,
  stage: VerifyInput['stage'],
  since = step.run.state.startedAt,
): Promise<ActivityResult> {
  const isLast = stage === 'graduated';
  // The soak time has already passed, and the running kubelet does not reread the changed bootstrap kubeconfig.
  const soakMs = isLast ? 0 : step.soakMs;
  const timeoutMs = recoveryTimeMs + soakMs;
  const { runId, server, etcdWasUnhealthy, cannotReport } = params;
  const input: VerifyInput = {
    cluster,
    node,
    runId,
    server,
    etcdWasUnhealthy,
    cannotReport,
    stage,
    since,
    soakMs,
    timeoutMs,
  };
  if (isLast && params.bootstrapOwed) input.bootstrapOwed = true;
  const { proofs, remainingFault } = await step.reads.verifyKubeletRecovery(input, waitsUpTo(timeoutMs));
  Object.assign(step.run, { proofs, remainingFault });
  return verifiedResult(proofs);
}

export async function verifyOperators(
  { reads, soakMs }: StepContext,
  plan: KubeletPlan,
): Promise<ActivityResult> {
  const {
    cluster,
    target: node,
    pins: { unwellBefore },
  } = plan;
  const timeoutMs = operatorRolloutMs + soakMs;
  const { proofs } = await reads.verifyPlatform(
    { cluster, node, soakMs, timeoutMs, ...ifDefined({ unwellBefore }) },
    waitsUpTo(timeoutMs),
  );
  return verifiedResult(proofs);
}

/** Starts monitoring a node. An existing follow-up is restarted, because the certificate is new. */
export async function startFollowUp(step: StepContext, plan: KubeletPlan): Promise<ActivityResult> {
  const { cluster, target: node } = plan;
  const workflowId = followUpWorkflowId(cluster, node);
  const hasAdmin = strategyOf(plan.pins) === 'adminKubeconfig';
  const input: FollowUpInput = { cluster, node, requester: step.run.request.requester, lent: hasAdmin };
  const started = await startDetached('KubeletFollowUp', workflowId, input, [
    `KubeletFollowUp ${cluster}: ${node}`,
    `Monitors ${node} until its kubelet uses its own identity and has rotated its certificate. Does not hold the lock on ${cluster}.`,
  ]);
  // If the follow-up closes right now, the step fails and a retry starts a new one.
  if (!started) await getExternalWorkflowHandle(workflowId).signal(recoveredSignal, { lent: hasAdmin });
  step.keep('follow-up', followUpNote(workflowId, node));
  const state = started ? `is monitoring ${node}` : 'was already running and has restarted monitoring';
  return { changed: true, sentence: `${workflowId} ${state}` };
}
