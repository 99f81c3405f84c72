import { type ActivityOptions, ApplicationFailure } from '@temporalio/workflow';
import { assess } from '../../../domain/cluster/etcd/assessment/assess.ts';
import type { RunbookContext } from '../../../domain/run/context.ts';
import { refuseFor } from '../../../domain/run/etcd/refusals.ts';
import type { RollbackResult } from '../../../domain/run/step.ts';
import type { EtcdContext } from '../../../domain/runbooks/etcd-recovery/context.ts';
import type { EtcdPlan } from '../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { postpone } from '../../engine/execute/point-of-no-return.ts';
import type { Run } from '../../engine/run.ts';
import { overrideActivities } from '../../overrides/override-activities.ts';
import { awaitGoal } from './await-goal.ts';
import { ensureNewRevision } from './ensure-revision.ts';
import { type EtcdRun, type Memory, observeEtcd } from './observe.ts';
import { recheckPreconditions } from './recheck-preconditions.ts';

/** The EtcdRecovery-specific part of the step context. */
export function etcdContext(
  run: Run,
  plan: EtcdPlan,
  memory: Memory,
): (label: ActivityOptions) => RunbookContext<EtcdContext> {
  const etcdRun: EtcdRun = { run, plan, memory };
  const stepMemory: EtcdContext['memory'] = {};
  return (label) => {
    const line = label.summary ?? '';
    return {
      memory: stepMemory,
      recheck: (touches) => recheckPreconditions(etcdRun, line, touches),
      waitForGoal: async (goal, timeoutMs) => {
        const soakMs = goal === 'recovered' ? run.policy.soakMs : 0;
        const what = { goal, soakMs, timeoutMs: timeoutMs + soakMs };
        const { proofs } = await awaitGoal(etcdRun, what, line);
        if (goal === 'recovered') run.proofs = proofs;
        return { changed: false, sentence: `Verified: ${proofs.join('; ')}` };
      },
      targetState: async () => {
        const options = { ...label, summary: `${line}: check the member first` };
        const { memberStates } = assess(await observeEtcd(run, memory, options));
        const found = memberStates.find(({ master }) => master.name === plan.target);
        return found?.state ?? 'unknown';
      },
      bringRevision: () => ensureNewRevision(etcdRun, line),
      verifyQuorumGuardRestored: () => verifyQuorumGuardRestored(plan.cluster, label),
      withdraw: snapshotWithdrawal(run, plan.pins.executor.node),
    };
  };
}

export function snapshotWithdrawal(run: Run, executor: string): EtcdContext['withdraw'] {
  return (reason, because, fact) => {
    const evidence = [{ fact, source: `the snapshot taken on ${executor}` }];
    run.withdrawn = { verdict: refuseFor({ reason, because, evidence }), faultGone: false };
    return postpone(fact);
  };
}

/** The watchdog reverts the override. This only verifies that, so that the report is accurate. */
export async function verifyQuorumGuardRestored(
  cluster: string,
  label: ActivityOptions,
): Promise<RollbackResult> {
  const target = 'etcd-unsafe-override';
  const reading = await overrideActivities(cluster).brief.readLease.executeWithOptions(label, [
    { cluster, target },
  ]);
  if (reading.state === 'free') {
    const sentence =
      'The override was reverted. The operator still rolls out any revision created while it was set.';
    return { changed: false, sentence };
  }
  const seen = reading.state === 'held' ? [reading.back] : reading.evidence;
  throw ApplicationFailure.nonRetryable(
    `the override is not in its original state: ${seen.join('; ')}`,
    'LeaseForeign',
  );
}
