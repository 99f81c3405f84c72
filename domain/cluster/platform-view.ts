import type {
  ClusterVersion,
  MachineConfigPool,
  OperatorCondition,
  OperatorNode,
} from './etcd/operator/operator.ts';
import type { Reading } from './reading.ts';

/**
 * What the platform operators report about the masters. `none`: the cluster has no such resource, as on plain
 * Kubernetes, so there is nothing to check.
 */
export interface PlatformView {
  operators: Reading<StaticPodOperator[] | 'none'>;
  clusterOperators: Reading<ClusterOperator[] | 'none'>;
  metal3: Reading<Metal3 | 'none'>;
  /** Other automation that might reboot or replace a master; empty if those resource types do not exist. */
  remediators: Reading<Remediator[]>;
  /** Older workers omit this field and those below. */
  version?: Reading<ClusterVersion | 'none'>;
  pools?: Reading<MachineConfigPool[] | 'none'>;
  /** Only hosts that are not `provisioned`, `externally provisioned` or `available`, or that have an error. */
  hosts?: Reading<BareMetalHost[] | 'none'>;
  /** Member addresses that the etcd operator logs as unreachable: `no route to host`, `connection refused`. */
  unreached?: Reading<UnreachableAddress[]>;
}

export interface BareMetalHost {
  name: string;
  /** `status.provisioning.state`: `inspecting`, `registering`. */
  state: string;
  /** `status.errorMessage`; empty if there is no error. */
  error: string;
  /** When this state started, ISO 8601; absent if unknown. */
  since?: string;
}

export interface UnreachableAddress {
  address: string;
  /** From the log: `connect: no route to host`. */
  because: string;
  times: number;
}

/** One of the four operators whose `cluster` object in `operator.openshift.io/v1` lists each node's revision. */
export interface StaticPodOperator {
  kind: 'etcd' | 'kubeapiserver' | 'kubecontrollermanager' | 'kubescheduler';
  /** Each is absent if it is not set, or was observed by an older worker. */
  managementState?: string;
  forceRedeploymentReason?: string;
  latestAvailableRevision: number;
  nodeStatuses: NodeRevisions[];
  /** Only the `*Degraded` conditions for guards, nodes, installers and static pods. See `operatorConditions`. */
  conditions: OperatorCondition[];
}

/** The details of a failure are absent once the node has installed that revision or a later one. */
export interface NodeRevisions extends OperatorNode {
  /** `InstallerFailed`, `OperandFailed`, or on a single node `OperandFailedFallback`. */
  lastFailedReason?: string;
  lastFailedCount?: number;
  /** ISO 8601. */
  lastFailedTime?: string;
  /** The line of each message that names the error. */
  lastFailedRevisionErrors?: string[];
}

export interface ClusterOperator {
  name: string;
  available: boolean;
  progressing: boolean;
  degraded: boolean;
  /** The message of the unhealthy condition, shortened; empty if there is none. */
  message: string;
  /** When that condition last changed, ISO 8601. Absent if not reported, or observed by an older worker. */
  since?: string;
  /** Since when an unavailable operator has also been degraded, and why. Availability can flap while this persists. */
  alsoDegraded?: { since: string; message: string };
}

/** Deployment `openshift-machine-api/metal3`. It uses Recreate, so a pod stuck terminating on a dead node blocks it. */
export interface Metal3 {
  desired: number;
  available: number;
  pods: { name: string; node: string; phase: string; terminating: boolean }[];
}

/** Static pod operator pods that are bound to one master. Source: the same list as the mirror pods. */
export interface OperatorPods {
  /** `<prefix>-guard-<node>`: ready while its operand responds. */
  guards: { namespace: string; name: string; ready: boolean }[];
  /**
   * Pending `installer-<revision>-<node>` pods that no kubelet has acknowledged. Without `status.startTime`, no
   * operator condition mentions them.
   */
  unacknowledged: { namespace: string; name: string; createdAt: string }[];
}

export interface Remediator {
  kind: 'MachineHealthCheck' | 'NodeHealthCheck';
  namespace: string;
  name: string;
  /** The remediator may act on masters. */
  coversMasters: boolean;
  /** Paused by something other than a cpr run. */
  paused: boolean;
  /** IDs of the cpr runs that paused it; absent if none. */
  pausedBy?: string[];
  /**
   * Nodes under remediation, which may be rebooted at any moment; absent if none. A pause does not stop a remediation,
   * and prevents it from being withdrawn once the node is healthy.
   */
  remediates?: string[];
}

/** A remediator that a run pauses. `pausedBy` is its value at planning time. */
export type PlannedRemediator = Pick<Remediator, 'kind' | 'namespace' | 'name' | 'pausedBy'>;
