import type { OverrideReading } from '../../../overrides/rules.ts';

/** The etcd operator and other components that change masters. */

export type Json = string | number | boolean | null | Json[] | { [key: string]: Json };

/** `etcds.operator.openshift.io/cluster`. */
export interface EtcdOperator {
  resourceVersion: string;
  managementState: string;
  /** `spec.unsupportedConfigOverrides`, verbatim; undefined if the field is missing or null. */
  overrides?: Json;
  /** The temporary override recorded on the object, if any. */
  lease: OverrideReading;
  forceRedeploymentReason: string;
  latestAvailableRevision: number;
  nodeStatuses: OperatorNode[];
  conditions: OperatorCondition[];
}

export interface OperatorNode {
  nodeName: string;
  /** Each of the three revisions is zero if its field is absent. */
  currentRevision: number;
  targetRevision: number;
  lastFailedRevision: number;
}

export interface OperatorCondition {
  type: string;
  status: 'True' | 'False' | 'Unknown';
  reason: string;
  message: string;
  /** ISO 8601: when its status last changed; its message may have changed since. */
  since: string;
}

export interface ClusterVersion {
  /** The version of the newest entry in `status.history`, such as `4.16.21`. */
  version: string;
  /** `Partial` during an upgrade. */
  state: 'Completed' | 'Partial';
  /** When that entry started, ISO 8601. */
  since: string;
  /** Condition `Progressing`. */
  progressing: boolean;
  /** Condition `Failing`, if it is True. */
  failing?: { since: string; message: string };
}

export interface MachineConfigPool {
  name: string;
  updating: boolean;
  /** When condition `Updating` last changed, ISO 8601. */
  since: string;
  /** Why nodes cannot apply their new configuration, shortened: `failed to drain node …`. Absent if all can. */
  degraded?: string;
  paused?: true;
}

export interface CopyDestination {
  /** The public key that encrypts the copy, or its fingerprint; never a secret. Empty if the inventory has none. */
  recipient: string;
  freeBytes: number;
}
