import { OVERRIDE } from './quorum-guard.ts';
import type { Condition, Master, Operand, ReportedCondition } from './types.ts';

/** Conditions of a healthy cluster that never change in the lab. */
export const CONSTANT_CONDITIONS: readonly ReportedCondition[] = [
  ...[
    'ScriptControllerDegraded',
    'MachineDeletionHooksControllerDegraded',
    'BackingResourceControllerDegraded',
    'EtcdStaticResourcesDegraded',
    'BootstrapTeardownDegraded',
    'DefragControllerDisabled',
    'DefragControllerDegraded',
    'EnvVarControllerDegraded',
  ].map((type): ReportedCondition => ({ type, status: 'False', reason: 'AsExpected' })),
  ...[
    'InstallerControllerDegraded',
    'InstallerPodContainerWaitingDegraded',
    'InstallerPodNetworkingDegraded',
    'ResourceSyncControllerDegraded',
    'ConfigObservationDegraded',
  ].map((type): ReportedCondition => ({ type, status: 'False' })),
  {
    type: 'EtcdBootstrapMemberRemoved',
    status: 'True',
    reason: 'BootstrapMemberRemoved',
    message: 'etcd bootstrap member is removed',
  },
  {
    type: 'EtcdRunningInCluster',
    status: 'True',
    reason: 'BootstrapAlreadyRemoved',
    message: 'etcd-bootstrap member is already removed',
  },
];

/** Formats a time with second precision, like metav1.Time. */
export function seconds(time: Date): string {
  return `${time.toISOString().slice(0, 19)}Z`;
}

/**
 * Returns the list with the reported condition merged in. Only a status change updates the transition time, so a
 * condition that has been False for hours may have a new message.
 */
export function withCondition(
  list: readonly Condition[],
  reported: ReportedCondition,
  now: string,
): Condition[] {
  const before = list.find(({ type }) => type === reported.type);
  const lastTransitionTime = before?.status === reported.status ? before.lastTransitionTime : now;
  const after = { ...reported, lastTransitionTime };
  return before ? list.map((each) => (each === before ? after : each)) : [...list, after];
}

/** Like `withCondition`, for several conditions that are reported at the same time. */
export function withConditions(
  list: readonly Condition[],
  reported: readonly ReportedCondition[],
  now: Date,
): readonly Condition[] {
  return reported.reduce((merged, each) => withCondition(merged, each, seconds(now)), list);
}

/** What a controller's `WithSyncDegradedOnError` reports. */
export function syncCondition(controller: string, error: string | undefined): ReportedCondition {
  const type = `${controller}Degraded`;
  if (error === undefined) return { type, status: 'False', reason: 'AsExpected' };
  return { type, status: 'True', reason: 'SyncError', message: error };
}

/** An empty object also counts as set: removing only the key leaves upgrades blocked with "setting: []". */
export function overridesCondition(overrides: unknown): ReportedCondition {
  const type = 'UnsupportedConfigOverridesUpgradeable';
  if (overrides === undefined || overrides === null) {
    return { type, status: 'True', reason: 'NoUnsupportedConfigOverrides' };
  }
  const keys = typeof overrides === 'object' ? Object.keys(overrides) : [];
  return {
    type,
    status: 'False',
    reason: 'UnsupportedConfigOverridesSet',
    message: `setting: [${keys.toSorted(ownKeyLast).join(' ')}]`,
  };
}

function ownKeyLast(left: string, right: string): number {
  return Number(left === OVERRIDE) - Number(right === OVERRIDE) || left.localeCompare(right);
}

/** The real operator uses the reason MasterNodesReady for both statuses. */
export function nodesCondition(masters: readonly Master[]): ReportedCondition {
  const type = 'NodeControllerDegraded';
  const reason = 'MasterNodesReady';
  const bad = masters.filter(({ ready }) => !ready);
  if (bad.length === 0) return { type, status: 'False', reason, message: 'All master nodes are ready' };
  const text = bad.map(
    (node) =>
      `node "${node.name}" not ready since ${goTime(node.since)} because ${node.reason} (${node.message})`,
  );
  return { type, status: 'True', reason, message: `The master nodes not ready: ${text.join(', ')}` };
}

/** "2026-11-22 17:39:16 +0000 UTC", as Go prints a time. */
export function goTime(iso: string): string {
  const time = Date.parse(iso);
  if (Number.isNaN(time)) return iso;
  return `${new Date(time).toISOString().slice(0, 19).replace('T', ' ')} +0000 UTC`;
}

/**
 * Reports failing containers. Init containers are excluded, so no condition shows a failed address check. While
 * containers start, the status is False but the reason is still Error.
 */
export function staticPodsCondition(operands: readonly Operand[]): ReportedCondition {
  const type = 'StaticPodsDegraded';
  const isFailing = operands.some(({ failures }) => failures.length > 0);
  const messages = operands.flatMap(({ failures, starting }) => [...failures, ...starting]);
  if (messages.length === 0) return { type, status: 'False' };
  return { type, status: isFailing ? 'True' : 'False', reason: 'Error', message: messages.join('\n') };
}

/** In seconds. The real operator checks it only after several leader changes. */
const SLOWEST_FSYNC = 3;

/** FSyncController: reports slow disks with the real operator's message. */
export function diskCondition(fsyncSeconds: number): ReportedCondition {
  const type = 'FSyncControllerDegraded';
  if (fsyncSeconds <= SLOWEST_FSYNC) return { type, status: 'False', reason: 'AsExpected' };
  const message = `etcd disk metrics exceeded known thresholds:  fsync duration value: ${fsyncSeconds.toFixed(6)}, `;
  return { type, status: 'True', reason: 'EtcdDiskMetricsExceededKnownThresholds', message };
}

/** A master without a mirror pod has no operand to guard. */
export function guardCondition(
  masters: readonly Master[],
  operands: readonly Pick<Operand, 'node'>[],
): ReportedCondition {
  const missing = masters.filter(({ name }) => !operands.some(({ node }) => node === name));
  const text = missing.map(({ name }) => `Missing operand on node ${name}`);
  return syncCondition('GuardController', missing.length === 0 ? undefined : text.join('\n'));
}

/** `startedAt` is set by the kubelet, and is absent until the kubelet has seen the pod. */
export interface PendingInstaller {
  name: string;
  node: string;
  startedAt: string | undefined;
}

const PENDING_MS = 5 * 60_000;

/** Depends on `status.startTime`, which only a kubelet writes, so it never becomes True while the kubelet is down. */
export function pendingInstallerCondition(
  pending: readonly PendingInstaller[],
  now: Date,
): ReportedCondition {
  const type = 'InstallerPodPendingDegraded';
  const late = pending.filter(
    ({ startedAt }) => startedAt !== undefined && now.getTime() - Date.parse(startedAt) > PENDING_MS,
  );
  if (late.length === 0) return { type, status: 'False' };
  const text = late.map(
    ({ name, node, startedAt = '' }) =>
      `Pod "${name}" on node "${node}" is Pending since ${goTime(startedAt)} because the pod has not started`,
  );
  return { type, status: 'True', reason: 'Pending', message: text.join('\n') };
}

/** The newest installer pod that has succeeded on a node. */
export interface Installed {
  node: string;
  revision: number;
  /** ISO 8601. */
  finishedAt: string;
}

/** 150 s and the static pod's grace period of 30 s. */
const SHOW_UP_MS = 180_000;

/** A manifest was written but its pod is missing: the kubelet ignores the manifest, or it was removed. */
export function missingPodCondition(
  installed: readonly Installed[],
  operands: readonly Operand[],
  now: Date,
): ReportedCondition {
  const missing = installed.filter(({ node, revision, finishedAt }) => {
    const hasPod = operands.some((operand) => operand.node === node && operand.revision >= revision);
    return !hasPod && now.getTime() - Date.parse(finishedAt) > SHOW_UP_MS;
  });
  const text = missing.map(
    ({ node, revision }) =>
      `static pod lifecycle failure - static pod: "etcd" in namespace: "openshift-etcd" for revision: ${revision} on node: "${node}" didn't show up, waited: 3m0s`,
  );
  return syncCondition('MissingStaticPodController', text.length === 0 ? undefined : text.join('\n'));
}
