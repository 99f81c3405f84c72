import type { ActivityOptions } from '@temporalio/workflow';
import type { VerifyInput } from '../../../activities/kubelet/verify-recovery.ts';
import type { ActivityResult } from '../../../domain/run/activities.ts';
import type { RunbookContext } from '../../../domain/run/context.ts';
import { type KubeletContext, newMemory } from '../../../domain/runbooks/kubelet-auth-recovery/context.ts';
import type { KubeletPlan } from '../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { runRefOf } from '../../../domain/runbooks/kubelet-auth-recovery/steps/backup.ts';
import { postpone } from '../../engine/execute/point-of-no-return.ts';
import { isAborted, type Run } from '../../engine/run.ts';
import { clusterActivities, labelled } from '../../temporal/activities.ts';
import { openFollowUp } from './open-follow-up.ts';
import { verifyOthersHealthy } from './verify-others-healthy.ts';

/**
 * Time for the identity, Lease, Ready condition and mirror pods to appear, before the soak time starts. The kubelet
 * retries its Node within 60 s, recreates a lost mirror pod within 90 s, and posts its status after 10 s.
 */
const recoveryTimeMs = 240_000;

/** A delayed revision takes three to six minutes per node, sequentially, on up to five masters. */
const operatorRolloutMs = 40 * 60_000;

/** Added to verification timeouts to tolerate a worker outage. */
const workerOutageMs = 30 * 60_000;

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
      const { server, bootstrapOwed, etcdWasUnhealthy } = pins;
      const since = memory.since ?? run.state.startedAt;
      const followUp = bootstrapOwed && stage === 'graduated' ? { bootstrapOwed } : {};
      const expected = { server, ...followUp, etcdWasUnhealthy, stage, since };
      const input: VerifyInput = { cluster, node, runId: pins.runId, ...expected, soakMs, timeoutMs };
      const timeouts = {
        startToCloseTimeout: timeoutMs + 30_000,
        scheduleToCloseTimeout: timeoutMs + workerOutageMs,
      };
      const { proofs } = await observe.verifyKubeletRecovery.executeWithOptions({ ...label, ...timeouts }, [
        input,
      ]);
      run.proofs = proofs;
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
        { ...runRefOf({ plan }), how },
      ]),
    openFollowUp: () => openFollowUp(run, plan),
  });
}

function verifiedResult(postconditions: string[]): ActivityResult {
  return { changed: false, sentence: `Verified: ${postconditions.join('; ')}` };
}
