import { type ActivityOptions, ApplicationFailure } from '@temporalio/workflow';
import { assess } from '../../domain/cluster/etcd/assessment/assess.ts';
import type { EtcdPlan } from '../../domain/etcd-recovery/plan/pins.ts';
import { refuseFor } from '../../domain/etcd-recovery/refusals.ts';
import type { EtcdStage } from '../../domain/etcd-recovery/stage.ts';
import { type Plan, planOf } from '../../domain/run/plan.ts';
import type { OwnStage } from '../../domain/run/stage.ts';
import type { UndoReport } from '../../domain/run/step.ts';
import { leaseHands } from '../lease/lease-hands.ts';
import { postpone } from '../run/act/beyond-return.ts';
import type { Run } from '../run/run.ts';
import { bringRevision } from './bring-revision.ts';
import { type EtcdRun, type Memory, observeEtcd } from './look.ts';
import { proveStillDue } from './prove-still-due.ts';
import { reachGoal } from './reach-goal.ts';

/** The EtcdRecovery-specific part of the step context. */
export function etcdStages(
  run: Run,
  whole: Plan,
  memory: Memory,
): (label: ActivityOptions) => OwnStage<EtcdStage> {
  const plan = planOf<EtcdPlan>('EtcdRecovery', whole);
  const etcdRun: EtcdRun = { run, plan, memory };
  const taken: EtcdStage['memory'] = {};
  return (label) => {
    const line = label.summary ?? '';
    return {
      memory: taken,
      lookAgain: (touches) => proveStillDue(etcdRun, line, touches),
      reach: async (goal, timeoutMs) => {
        const soakMs = goal === 'recovered' ? run.policy.soakMs : 0;
        const what = { goal, soakMs, timeoutMs: timeoutMs + soakMs };
        const { proofs } = await reachGoal(etcdRun, what, line);
        if (goal === 'recovered') run.proofs = proofs;
        return { changed: false, sentence: `Verified: ${proofs.join('; ')}` };
      },
      standingOfTarget: async () => {
        const looking = { ...label, summary: `${line}: check the member first` };
        const { standings } = assess(await observeEtcd(run, memory, looking));
        const found = standings.find(({ master }) => master.name === plan.target);
        return found?.standing ?? 'unknown';
      },
      bringRevision: () => bringRevision(etcdRun, line),
      proveGateRestored: () => proveGateRestored(plan.cluster, label),
      withdraw: (reason, because, fact) => {
        const evidence = [{ fact, source: `the snapshot taken on ${plan.pins.executor.node}` }];
        run.withdrawn = { verdict: refuseFor({ reason, because, evidence }), faultGone: false };
        return postpone(fact);
      },
    };
  };
}

/** The watchdog reverts the override. This only verifies that, so that the report is accurate. */
async function proveGateRestored(cluster: string, label: ActivityOptions): Promise<UndoReport> {
  const target = 'etcd-unsafe-override';
  const reading = await leaseHands(cluster).brief.readLease.executeWithOptions(label, [{ cluster, target }]);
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
