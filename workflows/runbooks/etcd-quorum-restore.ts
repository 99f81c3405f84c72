import { etcdQuorumRestore } from '../../domain/runbooks/etcd-quorum-restore/runbook.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { quorumContext } from './etcd-quorum-restore/context.ts';
import { createQuorumObserver } from './etcd-quorum-restore/observe.ts';

/** Restores a lost etcd quorum with the method that loses the least data. Requires two approvals by default. */
export function EtcdQuorumRestore(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: etcdQuorumRestore,
    observe: createQuorumObserver(),
    // Longer than any wait that the inventory can configure for the decision.
    pace: () => ({ everyMs: 20_000, atMostMs: 2 * 3_600_000 }),
    context: quorumContext,
  });
}
