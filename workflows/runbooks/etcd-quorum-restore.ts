import { etcdQuorumRestore } from '../../domain/runbooks/etcd-quorum-restore/runbook.ts';
import { quorumSteps } from '../../domain/runbooks/etcd-quorum-restore/steps/index.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { stepRetryPolicy } from '../temporal/activities.ts';
import { quorumContext } from './etcd-quorum-restore/context.ts';
import { createQuorumObserver } from './etcd-quorum-restore/observe.ts';

/**
 * Restores a lost etcd quorum with the method that loses the least data. Requires two approvals by default.
 *
 * Signals and updates: `vote`, `resolveStep`, `abort`, `supersede`. Signal: `alertsResolved`.
 * Queries: `state`, `report`. All are defined in ../messages.ts.
 */
export function EtcdQuorumRestore(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: etcdQuorumRestore,
    observe: createQuorumObserver(),
    // Longer than any wait that the inventory can configure for the decision.
    pace: () => ({ everyMs: 20_000, atMostMs: 2 * 3_600_000 }),
    steps: quorumSteps,
    activities: [
      'prepareRestore',
      'noteLoss',
      'fenceMasters',
      'startQuorum',
      'bringApiBack',
      'admitNext',
      'proveQuorumServes',
      'proveEtcdWhole',
      'provePlatformRestored',
      // For the rollback.
      'unfenceMasters',
    ],
    retryPolicy: stepRetryPolicy,
    context: quorumContext,
  });
}
