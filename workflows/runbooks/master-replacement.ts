import { ActivityFailure } from '@temporalio/common';
import { type ActivityOptions, ApplicationFailure } from '@temporalio/workflow';
import { slowHeartbeats, type StepTimeouts, upTo } from '../../domain/run/context.ts';
import { planOf } from '../../domain/run/plan.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import { isSameReplacement } from '../../domain/runbooks/master-replacement/decide.ts';
import { goalOf, type NewNodeInput } from '../../domain/runbooks/master-replacement/openshift/parameters.ts';
import type { ReplacementPlan } from '../../domain/runbooks/master-replacement/parameters.ts';
import { masterReplacement } from '../../domain/runbooks/master-replacement/runbook.ts';
import { ensureFreshObservation, retryPreflight } from '../engine/execute/fresh-observation.ts';
import { holdWhilePaused } from '../engine/execute/hold.ts';
import { postpone } from '../engine/execute/point-of-no-return.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import { now, reportApiRoute, type Run, setPolicy } from '../engine/run.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { clusterActivities, decisionOf, labelled, readPolicyOf } from '../temporal/activities.ts';
import { unlessAborted } from '../temporal/background-task.ts';
import { startDetached } from '../temporal/start-detached.ts';
import { snapshotWithdrawal, verifyQuorumGuardRestored } from './etcd-recovery/context.ts';
import { ensureNewRevision } from './etcd-recovery/ensure-revision.ts';

/** Replaces a master that is gone for good. */
export function MasterReplacement(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: masterReplacement,
    observe,
    context: (run: Run, plan: ReplacementPlan) => {
      const memory = {};
      return (label: ActivityOptions) => ({
        memory,
        withdraw: snapshotWithdrawal(run, plan.pins.executor.node),
        recheck: () => recheck(run, plan),
        startGuard: () => startGuard(plan),
        abortable: <T>(wait: () => Promise<T>) => abortable(run, wait),
        waitForPerson: <T>(wait: (timeouts: StepTimeouts) => Promise<T>) =>
          abortable(run, () => openEnded(wait)),
        bringRevision: (found: NewNodeInput) => bringRevision(run, found, label.summary ?? ''),
        verifyQuorumGuardRestored: () => verifyQuorumGuardRestored(plan.cluster, label),
      });
    },
  });
}

async function observe(run: Run): Promise<Verdict> {
  const { request, runId } = run;
  const { cluster } = request;
  // The new machine may have to pull images.
  const options = {
    ...labelled(`Inspect ${cluster} and the new machine`),
    startToCloseTimeout: '8m',
  } as const;
  const [{ policy, scripts }, observation] = await Promise.all([
    readPolicyOf(cluster),
    clusterActivities(cluster).observe.inspectReplacement.executeWithOptions(options, [request]),
  ]);
  setPolicy(run, policy);
  reportApiRoute(run, observation.api);
  return await decisionOf(masterReplacement, labelled('Decide'), {
    observation,
    request,
    policy,
    runId,
    scripts,
    now: now(),
  });
}

function recheck(run: Run, plan: ReplacementPlan): Promise<void> {
  const check = async (): Promise<{ began: number; because?: string }> => {
    const began = Date.now();
    const verdict = await observe(run);
    if (verdict.kind !== 'proceed') return { began, because: verdict.because };
    const isSame = isSameReplacement(plan.pins, planOf<ReplacementPlan>(plan.runbook, verdict.plan).pins);
    return {
      began,
      ...(!isSame && { because: 'The machines, members or files are no longer those in the plan.' }),
    };
  };
  return ensureFreshObservation({
    async verify() {
      const { began, because } = await retryPreflight(run, `Not removing ${plan.target}`, check);
      if (because !== undefined) throw ApplicationFailure.nonRetryable(because, 'PreconditionFailed');
      return began;
    },
    hold: async () => (await holdWhilePaused(run)) === 'released',
    now: () => Date.now(),
  });
}

async function startGuard({ cluster, target, pins }: ReplacementPlan): Promise<void> {
  await startDetached('ReplacedMasterGuard', `replaced/${cluster}/${pins.runId}`, { cluster, pins }, [
    `Fence the old machine of ${target} if it returns`,
    `Watches ${pins.old.entry.address}. Terminate this workflow once that machine is erased.`,
  ]);
}

async function abortable<T>(run: Run, wait: () => Promise<T>): Promise<T> {
  const result = await unlessAborted(run, wait);
  if (!result) throw postpone('stopped while waiting');
  return result.value;
}

/** Each activity heartbeats, so neither the wait nor a worker's restart adds to the history. */
async function openEnded<T>(wait: (timeouts: StepTimeouts) => Promise<T>): Promise<T> {
  const retry = { maximumInterval: '15s', maximumAttempts: Infinity } as const;
  try {
    return await wait({ startToCloseTimeout: '60m', scheduleToCloseTimeout: '60m', retry });
  } catch (error) {
    if (!(error instanceof ActivityFailure && error.retryState === 'TIMEOUT')) throw error;
    return await wait({ ...upTo(365 * 24 * 60), ...slowHeartbeats, retry });
  }
}

function bringRevision(run: Run, input: NewNodeInput, line: string) {
  const pins = { ...goalOf(input), runId: input.pins.runId, cause: 'not-rejoined' as const };
  return ensureNewRevision(
    { run, plan: { cluster: input.cluster, target: input.node.name, pins }, memory: {} },
    line,
  );
}
