import { cleanup } from './cleanup/runbook.ts';
import { etcdQuorumRestore } from './etcd-quorum-restore/runbook.ts';
import { etcdRecovery } from './etcd-recovery/runbook.ts';
import { etcdSpace } from './etcd-space/runbook.ts';
import { kubeletAuthRecovery } from './kubelet-auth-recovery/runbook.ts';
import { kubeletRestart } from './kubelet-restart/runbook.ts';
import { nodeCertificates } from './node-certificates/runbook.ts';
import type { Runbook } from './run/runbook.ts';

/**
 * Every runbook, in the order in which they are proposed: a kubelet before its etcd, because a kubelet that cannot authenticate
 * can neither stop nor replace a pod; and a recovery before any clean-up, because it needs or replaces what an earlier run left.
 */
export const runbooks: readonly Runbook[] = [
  kubeletAuthRecovery,
  nodeCertificates,
  kubeletRestart,
  etcdSpace,
  etcdRecovery,
  etcdQuorumRestore,
  cleanup,
];

/** Undefined for one that only another version of the worker knows. */
export function runbookNamed(name: string): Runbook | undefined {
  return runbooks.find((runbook) => runbook.name === name);
}

/** The runbooks among which `cpr recover` chooses. */
export const recoveries = runbooks.filter(({ command }) => command === 'recover');
