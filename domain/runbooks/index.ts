import type { Plan } from '../run/plan.ts';
import type { Runbook } from '../run/runbook.ts';
import { isScriptedPlan } from '../run/scripted/plan.ts';
import { scriptedRunbook } from '../run/scripted/runbook.ts';
import { addressChange } from './address-change/runbook.ts';
import { cleanup } from './cleanup/runbook.ts';
import { configurationRepair } from './configuration-repair/runbook.ts';
import { configurationRollback } from './configuration-rollback/runbook.ts';
import { controlPlaneCertificates } from './control-plane-certificates/runbook.ts';
import { controlPlaneRebuild } from './control-plane-rebuild/runbook.ts';
import { etcdQuorumRestore } from './etcd-quorum-restore/runbook.ts';
import { etcdRecovery } from './etcd-recovery/runbook.ts';
import { etcdSpace } from './etcd-space/runbook.ts';
import { kubeletAuthRecovery } from './kubelet-auth-recovery/runbook.ts';
import { kubeletRestart } from './kubelet-restart/runbook.ts';
import { masterReplacement } from './master-replacement/runbook.ts';
import { nodeCertificates } from './node-certificates/runbook.ts';
import { staticPodRevision } from './static-pod-revision/runbook.ts';

/**
 * The built-in runbooks, in the order they are proposed. The first three need neither the API nor the other masters.
 * Kubelets come before etcd, because a kubelet that cannot authenticate
 * cannot stop or replace pods. Recoveries come before cleanup, because they need or replace an earlier run's leftovers.
 * A renewal before expiry needs healthy masters, so it is the last recovery; after expiry, its finding is `repairFirst`.
 */
export const runbooks: readonly Runbook[] = [
  configurationRepair,
  configurationRollback,
  addressChange,
  kubeletAuthRecovery,
  nodeCertificates,
  kubeletRestart,
  etcdSpace,
  etcdRecovery,
  etcdQuorumRestore,
  masterReplacement,
  staticPodRevision,
  controlPlaneCertificates,
  controlPlaneRebuild,
  cleanup,
];

/** Undefined for a custom runbook, and for one that exists only in another version of the worker. */
export function runbookNamed(name: string): Runbook | undefined {
  return runbooks.find((runbook) => runbook.name === name);
}

/** The runbook that can display this plan. */
export function runbookOf(plan: Plan): Runbook | undefined {
  return runbookNamed(plan.runbook) ?? (isScriptedPlan(plan) ? scriptedRunbook(plan.runbook) : undefined);
}

/** The runbooks that `cpr recover` chooses from. */
export const recoveries = runbooks.filter(({ command }) => command === 'recover');

/**
 * The runbook whose run records a request that no runbook can serve. Users' scripts rely on its name and its refusals.
 */
export const defaultRecovery: Runbook = kubeletAuthRecovery;
