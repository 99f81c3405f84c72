import { etcdQuorumRestore } from '../domain/etcd-quorum-restore/runbook.ts';
import { lookForQuorum } from './etcd-quorum-restore/look.ts';
import { quorumStages } from './etcd-quorum-restore/stages.ts';
import type { RecoveryInput, RecoveryResult } from './messages.ts';
import { runRunbook } from './run/run-runbook.ts';

/** The runbook itself is `domain/etcd-quorum-restore/`; docs/runbooks/etcd-quorum-restore.md is its page for people. */
export function EtcdQuorumRestore(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(
    {
      runbook: etcdQuorumRestore,
      look: lookForQuorum(),
      stages: quorumStages,
      // Longer than the inventory can make the decision wait.
      pace: () => ({ everyMs: 20_000, atMostMs: 2 * 3_600_000 }),
    },
    input,
  );
}
