import type { EtcdPlan } from '../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { etcdRecovery } from '../../domain/runbooks/etcd-recovery/runbook.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { Run } from '../engine/run.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { etcdContext } from './etcd-recovery/context.ts';
import { type Memory, observeAndDecide, paceOf } from './etcd-recovery/observe.ts';

/** Repairs or replaces one failed etcd member while the others are healthy. */
export function EtcdRecovery(input: RecoveryInput): Promise<RecoveryResult> {
  const memory: Memory = {};
  return runRunbook(input, {
    runbook: etcdRecovery,
    observe: (run) => observeAndDecide(run, memory),
    pace: () => paceOf(memory),
    context: (run: Run, plan: EtcdPlan) => etcdContext(run, plan, memory),
  });
}
