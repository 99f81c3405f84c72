/** The Kubernetes object fields that cpr reads. All are optional, because a server's response is not guaranteed. */

export interface ObjectMeta {
  name?: string;
  namespace?: string;
  uid?: string;
  resourceVersion?: string;
  creationTimestamp?: string;
  deletionTimestamp?: string;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
  managedFields?: { manager?: string; subresource?: string; time?: string }[];
}

export interface Condition {
  type?: string;
  status?: string;
  reason?: string;
  message?: string;
  lastTransitionTime?: string;
  lastHeartbeatTime?: string;
}

export interface NodeObject {
  metadata?: ObjectMeta;
  spec?: { unschedulable?: boolean; taints?: { key?: string }[] };
  status?: { conditions?: Condition[]; addresses?: Address[]; nodeInfo?: { osImage?: string } };
}

export interface Address {
  type?: string;
  address?: string;
}

export interface LeaseObject {
  metadata?: ObjectMeta;
  spec?: { holderIdentity?: string; renewTime?: string; leaseDurationSeconds?: number };
}

export interface PodObject {
  metadata?: ObjectMeta;
  spec?: { nodeName?: string };
  status?: {
    phase?: string;
    startTime?: string;
    conditions?: Condition[];
    containerStatuses?: ContainerStatus[];
    initContainerStatuses?: ContainerStatus[];
  };
}

export interface ContainerStatus {
  name?: string;
  ready?: boolean;
  restartCount?: number;
  state?: ContainerPhase;
  lastState?: ContainerPhase;
}

interface ContainerPhase {
  running?: { startedAt?: string };
  waiting?: { reason?: string; message?: string };
  terminated?: { exitCode?: number; reason?: string; message?: string; finishedAt?: string };
}

export interface ApiServiceObject {
  metadata?: ObjectMeta;
  status?: { conditions?: Condition[] };
}

export interface EventObject {
  metadata?: ObjectMeta;
  involvedObject?: { kind?: string; namespace?: string; name?: string };
  type?: string;
  reason?: string;
  message?: string;
  count?: number;
  lastTimestamp?: string | null;
  eventTime?: string | null;
  series?: { count?: number; lastObservedTime?: string };
}

export interface CsrObject {
  metadata?: ObjectMeta;
  spec?: { request?: string; signerName?: string; username?: string; groups?: string[]; usages?: string[] };
  status?: { conditions?: Condition[]; certificate?: string };
}

export interface SecretObject {
  metadata?: ObjectMeta;
  type?: string;
  data?: Record<string, string>;
}

export interface ObjectList<T> {
  metadata?: { continue?: string };
  items?: T[];
}
