import { etcdRecovery } from '../domain/etcd-recovery/runbook.ts';
import { observeAndDecide, type Memory, paceOf } from './etcd-recovery/look.ts';
import { etcdContext } from './etcd-recovery/stages.ts';
import type { RecoveryInput, RecoveryResult } from './messages.ts';
import { runRunbook } from './run/run-runbook.ts';

/** Implemented in `domain/etcd-recovery/`; documented in docs/runbooks/etcd-recovery.md. */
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
