import { etcdQuorumRestore } from '../../domain/runbooks/etcd-quorum-restore/runbook.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { quorumContext } from './etcd-quorum-restore/context.ts';
import { createQuorumObserver } from './etcd-quorum-restore/observe.ts';

/** Implemented in `domain/runbooks/etcd-quorum-restore/`; documented in docs/runbooks/etcd-quorum-restore.md. */
export function EtcdQuorumRestore(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(
    {
      runbook: etcdQuorumRestore,
      observe: createQuorumObserver(),
      context: quorumContext,
      // Longer than any wait that the inventory can configure for the decision.
      pace: () => ({ everyMs: 20_000, atMostMs: 2 * 3_600_000 }),
    },
    input,
  );
}
