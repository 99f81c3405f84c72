/** The fields of Kubernetes objects that the lab reads. */
export interface Metadata {
  name: string;
  namespace?: string;
  uid?: string;
  resourceVersion?: string;
  creationTimestamp?: string;
  deletionTimestamp?: string;
  labels?: Record<string, string>;
  annotations?: Record<string, string>;
}

export interface Condition {
  type: string;
  status: 'True' | 'False' | 'Unknown';
  reason?: string;
  message?: string;
  /** ISO 8601, to the second. */
  lastTransitionTime: string;
}

export interface Address {
  type: string;
  address: string;
}

export interface NodeObject {
  metadata: Metadata;
  status?: { addresses?: Address[]; conditions?: Condition[] };
}

export interface PodObject {
  metadata: Metadata;
  spec: {
    nodeName?: string;
    containers?: { image?: string; readinessProbe?: { httpGet?: { host?: string } } }[];
  };
  status?: {
    phase?: string;
    podIP?: string;
    startTime?: string;
    conditions?: Condition[];
    initContainerStatuses?: ContainerStatus[];
    containerStatuses?: ContainerStatus[];
  };
}

export interface ContainerStatus {
  name: string;
  ready: boolean;
  restartCount?: number;
  state?: ContainerState;
  lastState?: ContainerState;
}

interface ContainerState {
  running?: { startedAt?: string };
  waiting?: { reason?: string; message?: string };
  terminated?: { reason?: string; message?: string; exitCode: number; finishedAt?: string };
}

export function isReady({ status }: NodeObject | PodObject): boolean {
  return status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
}

export function internalAddresses(addresses: readonly Address[] = []): string[] {
  return addresses.filter(({ type }) => type === 'InternalIP').map(({ address }) => address);
}
