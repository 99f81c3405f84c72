import { etcdRecovery } from '../../domain/runbooks/etcd-recovery/runbook.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { etcdContext } from './etcd-recovery/context.ts';
import { type Memory, observeAndDecide, paceOf } from './etcd-recovery/observe.ts';

/** Implemented in `domain/runbooks/etcd-recovery/`; documented in docs/runbooks/etcd-recovery.md. */
export function EtcdRecovery(input: RecoveryInput): Promise<RecoveryResult> {
  const memory: Memory = {};
  return runRunbook(
    {
      runbook: etcdRecovery,
      observe: (run) => observeAndDecide(run, memory),
      context: (run, plan) => etcdContext(run, plan, memory),
      pace: () => paceOf(memory),
    },
    input,
  );
}
