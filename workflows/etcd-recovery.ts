import { etcdRecovery } from '../domain/etcd-recovery/runbook.ts';
import { lookAtEtcd, type Memory, paceOf } from './etcd-recovery/look.ts';
import { etcdStages } from './etcd-recovery/stages.ts';
import type { RecoveryInput, RecoveryResult } from './messages.ts';
import { runRunbook } from './run/run-runbook.ts';

/** Implemented in `domain/etcd-recovery/`; documented in docs/runbooks/etcd-recovery.md. */
export function EtcdRecovery(input: RecoveryInput): Promise<RecoveryResult> {
  const memory: Memory = {};
  return runRunbook(
    {
      runbook: etcdRecovery,
      look: (run) => lookAtEtcd(run, memory),
      stages: (run, plan) => etcdStages(run, plan, memory),
      pace: () => paceOf(memory),
    },
    input,
  );
}
