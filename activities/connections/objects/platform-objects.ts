import type { Address, Condition, ContainerStatus, ObjectMeta } from './objects.ts';

/** The fields of OpenShift objects and etcd pods that cpr reads. All are optional, as in objects.ts. */

export interface MachineObject {
  metadata?: ObjectMeta & { ownerReferences?: { uid?: string; controller?: boolean }[] };
  spec?: {
    lifecycleHooks?: Partial<Record<'preDrain' | 'preTerminate', { name?: string; owner?: string }[]>>;
  };
  status?: {
    phase?: string;
    addresses?: Address[];
    nodeRef?: { name?: string };
    errorMessage?: string;
    conditions?: Condition[];
  };
}

export interface EtcdPodObject {
  metadata?: ObjectMeta;
  spec?: { containers?: { name?: string; env?: { name?: string; value?: string }[] }[] };
  status?: {
    podIPs?: { ip?: string }[];
    initContainerStatuses?: ContainerStatus[];
    containerStatuses?: ContainerStatus[];
  };
}

export interface StaticPodOperatorObject {
  metadata?: ObjectMeta;
  spec?: {
    managementState?: string;
    unsupportedConfigOverrides?: unknown;
    forceRedeploymentReason?: string;
  };
  status?: {
    latestAvailableRevision?: number;
    nodeStatuses?: {
      nodeName?: string;
      currentRevision?: number;
      targetRevision?: number;
      lastFailedRevision?: number;
      lastFailedReason?: string;
      lastFailedCount?: number;
      lastFailedTime?: string;
      lastFailedRevisionErrors?: string[];
    }[];
    conditions?: Condition[];
  };
}

export interface ClusterVersionObject {
  status?: {
    history?: { state?: string; version?: string; startedTime?: string }[];
    conditions?: Condition[];
  };
}

export interface PoolObject {
  metadata?: ObjectMeta & { generation?: number };
  spec?: { paused?: boolean };
  status?: {
    conditions?: Condition[];
    observedGeneration?: number;
    machineCount?: number;
    /** Machines that have the pool's latest configuration, whether ready or not. */
    updatedMachineCount?: number;
    readyMachineCount?: number;
  };
}

export interface InfrastructureObject {
  status?: { controlPlaneTopology?: string };
}

export interface LabelSelector {
  matchLabels?: Record<string, string>;
  matchExpressions?: { key?: string; operator?: string; values?: string[] }[];
}

export interface MachineHealthCheckObject {
  metadata?: ObjectMeta;
  spec?: { selector?: LabelSelector };
}

export interface NodeHealthCheckObject {
  metadata?: ObjectMeta;
  spec?: { selector?: LabelSelector; pauseRequests?: string[] };
}

export interface ClusterOperatorObject {
  metadata?: ObjectMeta;
  status?: { conditions?: Condition[] };
}

export interface DeploymentObject {
  metadata?: ObjectMeta;
  spec?: { replicas?: number; selector?: LabelSelector };
  status?: { availableReplicas?: number };
}

export interface BareMetalHostObject {
  metadata?: ObjectMeta;
  status?: {
    errorMessage?: string;
    provisioning?: { state?: string };
    /** Start and end time of each operation, such as `inspect` and `provision`. */
    operationHistory?: Record<string, { start?: string | null; end?: string | null } | undefined>;
  };
}
