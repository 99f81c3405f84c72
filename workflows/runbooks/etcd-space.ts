import { etcdSpace } from '../../domain/runbooks/etcd-space/runbook.ts';
import { spaceSteps } from '../../domain/runbooks/etcd-space/steps/index.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { stepRetryPolicy } from '../temporal/activities.ts';

/**
 * Clears etcd's NOSPACE alarm: snapshot, compact, defragment one member at a time, disarm.
 *
 * Signals and updates: `vote`, `resolveStep`, `abort`, `supersede`. Signal: `alertsResolved`.
 * Queries: `state`, `report`. All are defined in ../messages.ts.
 */
export function EtcdSpace(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: etcdSpace,
    observe: observeMasters(etcdSpace),
    steps: spaceSteps,
    activities: [
      'saveEtcdSnapshot',
      'compactEtcd',
      'proveObjectsFit',
      'defragmentNext',
      'disarmNoSpace',
      'proveSpace',
    ],
    retryPolicy: stepRetryPolicy,
  });
}
