import { workflowInfo } from '@temporalio/workflow';
import { runbookNamed } from '../domain/runbooks.ts';
import type { RecoveryInput, RecoveryResult } from './messages.ts';
import { lookAtMasters } from './run/look/look-at-masters.ts';
import { runRunbook } from './run/run-runbook.ts';

/** The workflow types that the worker serves, by the names in the Web UI. Any other runbook is served by the default export. */
export { AccessCheck } from './access-check.ts';
export { Brake } from './brake.ts';
export { Cleanup } from './cleanup.ts';
export { EtcdQuorumRestore } from './etcd-quorum-restore.ts';
export { EtcdRecovery } from './etcd-recovery.ts';
export { HealthCheck } from './health-check.ts';
export { KubeletAuthRecovery } from './kubelet-auth-recovery.ts';
export { KubeletFollowUp } from './kubelet-follow-up.ts';
export { Notification } from './notification.ts';
export { OldMemberGuard } from './old-member-guard.ts';
export { OverrideLease } from './override-lease.ts';
export { ReportCopy } from './report-copy.ts';

/** Temporal calls this for every type that is not named above: a runbook that needs only the usual look and its acts. */
// oxlint-disable-next-line import/no-default-export -- the SDK looks for it under this name
export default function runbookOfThisType(input: RecoveryInput): Promise<RecoveryResult> {
  const { workflowType } = workflowInfo();
  const runbook = runbookNamed(workflowType);
  // This fails the task, not the workflow: the task is tried again, and a newer worker may know the type.
  if (!runbook) throw new TypeError(`this worker knows no workflow of type ${workflowType}`);
  return runRunbook({ runbook, look: lookAtMasters(runbook) }, input);
}
