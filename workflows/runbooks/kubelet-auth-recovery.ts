import { type ActivityOptions, ApplicationFailure, getExternalWorkflowHandle } from '@temporalio/workflow';
import type { VerifyInput } from '../../activities/kubelet/verify-recovery.ts';
import { type ActivityResult, runRefOf } from '../../domain/run/activities.ts';
import type { RunbookContext } from '../../domain/run/context.ts';
import { type KubeletContext, newMemory } from '../../domain/runbooks/kubelet-auth-recovery/context.ts';
import { followUpWorkflowId } from '../../domain/runbooks/kubelet-auth-recovery/follow-up.ts';
import type { KubeletPlan } from '../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { kubeletAuthRecovery } from '../../domain/runbooks/kubelet-auth-recovery/runbook.ts';
import { retryPreflight } from '../engine/execute/fresh-observation.ts';
import { postpone } from '../engine/execute/point-of-no-return.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import { isAborted, reportApiRoute, type Run } from '../engine/run.ts';
import { type FollowUpInput, recoveredSignal, type RecoveryInput, type RecoveryResult } from '../messages.ts';
import { clusterActivities, decisions, labelled } from '../temporal/activities.ts';
import { unlessAborted } from '../temporal/background-task.ts';
import { startDetached } from '../temporal/start-detached.ts';

/**
 * Time for the identity, Lease, Ready condition and mirror pods to appear, before the soak time starts. The kubelet
 * retries its Node within 60 s, recreates a lost mirror pod within 90 s, and posts its status after 10 s.
 */
const recoveryTimeMs = 240_000;

/** A delayed revision takes three to six minutes per node, sequentially, on up to five masters. */
const operatorRolloutMs = 40 * 60_000;

/** Added to verification timeouts to tolerate a worker outage. */
const workerOutageMs = 30 * 60_000;

/** Repairs a master's kubelet that cannot authenticate. `stepsByStrategy`, beside `kubeletSteps`, lists the steps of each strategy. */
export function KubeletAuthRecovery(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: kubeletAuthRecovery,
    observe: observeMasters(kubeletAuthRecovery),
    context: kubeletContext,
  });
}

/** The KubeletAuthRecovery-specific part of the step context. */
export function kubeletContext(
  run: Run,
  plan: KubeletPlan,
): (label: ActivityOptions) => RunbookContext<KubeletContext> {
  const { cluster, target: node, pins } = plan;
  const { change, observe } = clusterActivities(cluster);
  const memory = newMemory();
  return (label) => ({
    memory,
    verifyOtherMasters: async (lending) => {
      await verifyOthersHealthy(run, plan, label.summary ?? '', lending);
      if (lending && isAborted(run)) throw postpone('stopped immediately before the action', 'notStarted');
    },
    verify: async (stage) => {
      // The soak time has already passed, and the running kubelet does not reread the changed bootstrap kubeconfig.
      const soakMs = stage === 'graduated' ? 0 : run.policy.soakMs;
      const timeoutMs = recoveryTimeMs + soakMs;
      const { server, bootstrapOwed, etcdWasUnhealthy, cannotReport } = pins;
      const since = memory.since ?? run.state.startedAt;
      const followUp = bootstrapOwed && stage === 'graduated' ? { bootstrapOwed } : {};
      const expected = { server, ...followUp, etcdWasUnhealthy, cannotReport, stage, since };
      const input: VerifyInput = { cluster, node, runId: pins.runId, ...expected, soakMs, timeoutMs };
      const timeouts = {
        startToCloseTimeout: timeoutMs + 30_000,
        scheduleToCloseTimeout: timeoutMs + workerOutageMs,
      };
      const { proofs, remainingFault } = await observe.verifyKubeletRecovery.executeWithOptions(
        { ...label, ...timeouts },
        [input],
      );
      Object.assign(run, { proofs, remainingFault });
      return verifiedResult(proofs);
    },
    verifyPlatform: async () => {
      const { soakMs } = run.policy;
      const { unwellBefore } = pins;
      const timeoutMs = operatorRolloutMs + soakMs;
      const timeouts = {
        startToCloseTimeout: timeoutMs + 60_000,
        scheduleToCloseTimeout: timeoutMs + workerOutageMs,
      };
      const { proofs } = await observe.verifyPlatform.executeWithOptions({ ...label, ...timeouts }, [
        { cluster, node, soakMs, timeoutMs, ...(unwellBefore ? { unwellBefore } : {}) },
      ]);
      return verifiedResult(proofs);
    },
    conclude: (how) =>
      change.concludeRun.executeWithOptions(labelled(`${label.summary}: record the result on the node`), [
        { ...runRefOf(plan), how },
      ]),
    openFollowUp: () => openFollowUp(run, plan),
  });
}

function verifiedResult(postconditions: string[]): ActivityResult {
  return { changed: false, sentence: `Verified: ${postconditions.join('; ')}` };
}

/** Starts monitoring a node. An existing follow-up is restarted, because the certificate is new. */
async function openFollowUp(
  { request }: Run,
  { cluster, target, pins }: KubeletPlan,
): Promise<ActivityResult & { workflowId: string }> {
  const workflowId = followUpWorkflowId(cluster, target);
  const usesTemporaryAdmin = pins.rung === 'R4b';
  const input: FollowUpInput = {
    cluster,
    node: target,
    requester: request.requester,
    lent: usesTemporaryAdmin,
  };
  const started = await startDetached('KubeletFollowUp', workflowId, input, [
    `KubeletFollowUp ${cluster}: ${target}`,
    `Monitors ${target} until its kubelet uses its own identity and has rotated its certificate. Does not hold the lock on ${cluster}.`,
  ]);
  if (started) return { workflowId, changed: true, sentence: `${workflowId} is monitoring ${target}` };
  // If the follow-up closes right now, the step fails and a retry starts a new one.
  await getExternalWorkflowHandle(workflowId).signal(recoveredSignal, { lent: usesTemporaryAdmin });
  const sentence = `${workflowId} was already running and has restarted monitoring`;
  return { workflowId, changed: true, sentence };
}

/**
 * The approval may be hours old, so the other masters and the signer are rechecked before a kubelet restart. The step
 * blocks after three consecutive failed checks. Returns early if the run is aborted.
 */
async function verifyOthersHealthy(
  run: Run,
  { cluster, target: node, pins: { rung, failedMasters } }: KubeletPlan,
  line: string,
  lending?: 'lending',
): Promise<void> {
  const about = {
    node,
    failedMasters,
    ...(rung === undefined ? {} : { rung }),
    ...(lending ? { lending: true as const } : {}),
  };
  const what = lending ? `Not giving ${node} temporary credentials` : `Not restarting ${node}`;
  const { because } = await retryPreflight(run, what, async () => {
    const label = labelled(`${line}: check the other masters`);
    const seen = await unlessAborted(run, () =>
      clusterActivities(cluster).observe.observeControlPlane.executeWithOptions(label, [
        { cluster, ...(lending ? {} : { beforeRestartOf: node }) },
      ]),
    );
    if (!seen) return {};
    reportApiRoute(run, seen.value.api);
    return await decisions.objectToRestart.executeWithOptions(labelled(`${line}: run preflight checks`), [
      { observation: seen.value, ...about },
    ]);
  });
  if (because === undefined) return;
  throw ApplicationFailure.nonRetryable(
    `not ${lending ? 'granting temporary cluster-admin to' : 'restarting'} the kubelet on ${node} now: ${because}`,
    'PreconditionFailed',
  );
}
