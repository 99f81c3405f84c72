import type { ActivityOptions } from '@temporalio/workflow';
import type { VerifyInput } from '../../activities/contract.ts';
import type { KubeletPlan } from '../../domain/kubelet-auth-recovery/plan/pins.ts';
import { type KubeletStage, newMemory } from '../../domain/kubelet-auth-recovery/stage.ts';
import type { ActResult } from '../../domain/run/acts.ts';
import { type Plan, planOf } from '../../domain/run/plan.ts';
import type { OwnStage } from '../../domain/run/stage.ts';
import { postpone } from '../run/act/beyond-return.ts';
import type { Run } from '../run/run.ts';
import { isAborted } from '../run/stop.ts';
import { handsOn, labelled } from '../temporal/activities.ts';
import { openFollowUp } from './open-follow-up.ts';
import { proveOthersWell } from './prove-others-well.ts';

/**
 * Time for the identity, Lease, Ready condition and mirror pods to appear, before the soak time starts. The kubelet
 * retries its Node within 60 s, recreates a lost mirror pod within 90 s, and posts its status after 10 s.
 */
const recoveryTimeMs = 240_000;

/** A delayed revision takes three to six minutes per node, sequentially, on up to five masters. */
const operatorsTakeMs = 40 * 60_000;

/** Added to verification timeouts to tolerate a worker outage. */
const workerAwayMs = 30 * 60_000;

/** The KubeletAuthRecovery-specific part of the step context. */
export function kubeletStages(run: Run, whole: Plan): (label: ActivityOptions) => OwnStage<KubeletStage> {
  const plan = planOf<KubeletPlan>('KubeletAuthRecovery', whole);
  const { cluster, target: node, pins } = plan;
  const { act, observe } = handsOn(cluster);
  const memory = newMemory();
  return (label) => ({
    memory,
    proveOthersWell: async (lending) => {
      await proveOthersWell(run, plan, label.summary ?? '', lending);
      if (lending && isAborted(run)) throw postpone('stopped immediately before the action', 'notStarted');
    },
    prove: async (stage) => {
      // The soak time has already passed, and the running kubelet does not reread the changed bootstrap kubeconfig.
      const soakMs = stage === 'graduated' ? 0 : run.policy.soakMs;
      const timeoutMs = recoveryTimeMs + soakMs;
      const { runId, server, bootstrapOwed, etcdWasUnhealthy } = pins;
      const since = memory.since ?? run.state.startedAt;
      const owed = bootstrapOwed && stage === 'graduated' ? { bootstrapOwed } : {};
      const input: VerifyInput = {
        cluster,
        node,
        runId,
        server,
        ...owed,
        etcdWasUnhealthy,
        stage,
        since,
        soakMs,
        timeoutMs,
      };
      const takes = {
        startToCloseTimeout: timeoutMs + 30_000,
        scheduleToCloseTimeout: timeoutMs + workerAwayMs,
      };
      const { proofs } = await observe.verifyKubeletRecovery.executeWithOptions({ ...label, ...takes }, [
        input,
      ]);
      run.proofs = proofs;
      return proved(proofs);
    },
    provePlatform: async () => {
      const { soakMs } = run.policy;
      const { unwellBefore } = pins;
      const timeoutMs = operatorsTakeMs + soakMs;
      const takes = {
        startToCloseTimeout: timeoutMs + 60_000,
        scheduleToCloseTimeout: timeoutMs + workerAwayMs,
      };
      const { proofs } = await observe.verifyPlatform.executeWithOptions({ ...label, ...takes }, [
        { cluster, node, soakMs, timeoutMs, ...(unwellBefore ? { unwellBefore } : {}) },
      ]);
      return proved(proofs);
    },
    conclude: (how) =>
      act.concludeRun.executeWithOptions(labelled(`${label.summary}: record the result on the node`), [
        { cluster, node, runId: pins.runId, scripts: pins.scripts, how },
      ]),
    openFollowUp: () => openFollowUp(run, plan),
  });
}

function proved(proofs: string[]): ActResult {
  return { changed: false, sentence: `Verified: ${proofs.join('; ')}` };
}
