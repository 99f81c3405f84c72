import { etcdSpace } from '../../domain/runbooks/etcd-space/runbook.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';

/** Clears etcd's NOSPACE alarm: snapshot, compact, defragment one member at a time, disarm. */
export function EtcdSpace(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: etcdSpace,
    observe: observeMasters(etcdSpace),
  });
}
