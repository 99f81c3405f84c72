import { workflowInfo } from '@temporalio/workflow';
import { runbookNamed } from '../domain/runbooks/index.ts';
import { observeMasters } from './engine/observe/observe-masters.ts';
import { runRunbook } from './engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from './messages.ts';

/** Workflow types, named as in the Web UI. The default export serves all other runbooks. */
export { AccessCheck } from './access-check.ts';
export { Brake } from './brake.ts';
export { Cleanup } from './runbooks/cleanup.ts';
export { EtcdQuorumRestore } from './runbooks/etcd-quorum-restore.ts';
export { EtcdRecovery } from './runbooks/etcd-recovery.ts';
export { HealthCheck } from './health-check.ts';
export { KubeletAuthRecovery } from './runbooks/kubelet-auth-recovery.ts';
export { KubeletFollowUp } from './kubelet-follow-up.ts';
export { Notification } from './notification.ts';
export { OldMemberGuard } from './old-member-guard.ts';
export { OverrideLease } from './override-lease.ts';
export { ReportCopy } from './report-copy.ts';

/** Handles any type not exported above: runbooks that need only the standard observation and step context. */
// oxlint-disable-next-line import/no-default-export -- the SDK looks for it under this name
export default function runbookOfThisType(input: RecoveryInput): Promise<RecoveryResult> {
  const { workflowType } = workflowInfo();
  const runbook = runbookNamed(workflowType);
  // Fails the task, not the workflow: the task is retried, and a newer worker may support the type.
  if (!runbook) throw new TypeError(`this worker does not support workflow type ${workflowType}`);
  return runRunbook({ runbook, observe: observeMasters(runbook) }, input);
}
