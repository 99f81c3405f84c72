import type { EtcdPlan } from '../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { etcdRecovery } from '../../domain/runbooks/etcd-recovery/runbook.ts';
import { etcdSteps } from '../../domain/runbooks/etcd-recovery/steps/index.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { Run } from '../engine/run.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { stepRetryPolicy } from '../temporal/activities.ts';
import { etcdContext } from './etcd-recovery/context.ts';
import { type Memory, observeAndDecide, paceOf } from './etcd-recovery/observe.ts';

/**
 * Repairs or replaces one failed etcd member while the others are healthy.
 *
 * Signals and updates: `vote`, `resolveStep`, `abort`, `supersede`. Signal: `alertsResolved`.
 * Queries: `state`, `report`. All are defined in ../messages.ts.
 */
export function EtcdRecovery(input: RecoveryInput): Promise<RecoveryResult> {
  const memory: Memory = {};
  return runRunbook(input, {
    runbook: etcdRecovery,
    observe: (run) => observeAndDecide(run, memory),
    pace: () => paceOf(memory),
    steps: etcdSteps,
    activities: [
      'takeSnapshot',
      'copySnapshot',
      'pauseRemediators',
      'quarantineEtcd',
      'renewCertificates',
      'updateMember',
      'removeMember',
      'addMember',
      'forceRedeployment',
      'resumeRemediators',
      // For the rollback.
      'restoreEtcd',
    ],
    retryPolicy: stepRetryPolicy,
    context: (run: Run, plan: EtcdPlan) => etcdContext(run, plan, memory),
  });
}
