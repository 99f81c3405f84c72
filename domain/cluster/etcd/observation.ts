import type { ApiEndpoint, ObservationCost } from '../observation.ts';
import type { Remediator } from '../platform-view.ts';
import type { Reading } from '../reading.ts';
import type { MemberView } from './member.ts';
import type { ClusterVersion, CopyPlace, EtcdOperator, MachineConfigPool } from './operator.ts';
import type { Sighting } from './sighting.ts';

export type * from './member.ts';

/**
 * What one look saw of etcd, its operator and its masters. Decisions about a member use nothing else. It goes into Temporal's
 * history, so it holds addresses, dates and hashes, never a key.
 */
export interface EtcdObservation {
  cluster: string;
  /** When the look began, ISO 8601 in UTC, by the worker's clock. */
  at: string;
  /** The endpoint, or the healthy master, through which the API was reached. */
  api: Reading<ApiEndpoint>;
  /** Every master of the inventory, in its order. */
  masters: EtcdMaster[];
  operator: Reading<EtcdOperator>;
  version: Reading<ClusterVersion>;
  pools: Reading<MachineConfigPool[]>;
  topology: Reading<{ controlPlane: string }>;
  /** Other automation that might replace or reboot a master meanwhile. Source: MachineHealthCheck, NodeHealthCheck. */
  remediators: Reading<Remediator[]>;
  /** Where the copy of the snapshot goes. */
  copies: Reading<CopyPlace>;
  /** What the look before this one has seen; absent: this is the first. See `sightingOf`. */
  before?: Sighting;
  cost: ObservationCost;
}

export interface EtcdMaster {
  /** As the Node object spells it. */
  name: string;
  node: Reading<MasterNode>;
  machine: Reading<MasterMachine>;
  /** The mirror pod `openshift-etcd/etcd-<name>`. */
  pod: Reading<EtcdPod>;
  /** Whether its kubelet authenticates as its node. If not, it can neither stop nor replace a static pod. */
  kubelet: Reading<{ authenticates: boolean; detail: string }>;
  /** Seen on the node itself, over ssh. Unknown if ssh fails; a changed address is recognised without it. */
  host: Reading<EtcdHost>;
  /** What the member on this master says, asked on that master. */
  view: MemberView;
  certificates: Reading<NodeCertificates>;
  /** Free bytes for a snapshot on this master: of the two file systems that it needs, the fuller one counts. */
  room: Reading<{ freeBytes: number }>;
}

export interface MasterNode {
  uid: string;
  ready: 'True' | 'False' | 'Unknown';
  readyReason: string;
  /** Every InternalIP, in the Node's order; two families on a dual-stack cluster. */
  internalIps: string[];
}

/** `none`: this node has no Machine, as on a cluster without the Machine API. */
export type MasterMachine =
  | { state: 'none' }
  | {
      state: 'present';
      name: string;
      phase: string;
      /** InternalIPs of its status. */
      addresses: string[];
      deleting: boolean;
      /**
       * Whether it has the preDrain hook `EtcdQuorumOperator` of `clusteroperator/etcd`: without it the operator adds no member
       * here.
       */
      quorumHook: boolean;
    };

export type EtcdPod =
  | { state: 'absent' }
  | {
      state: 'present';
      uid: string;
      /** Label `revision`. */
      revision: number;
      /** `spec`: the container etcd's ALL_ETCD_ENDPOINTS and every NODE_*_IP and NODE_*_ETCD_URL_HOST, as written. */
      env: Record<string, string>;
      /** `status.podIPs`. */
      podIps: string[];
      /** Init containers too. */
      containers: ContainerState[];
      terminating: boolean;
    };

export interface ContainerState {
  name: string;
  ready: boolean;
  state: 'waiting' | 'running' | 'terminated';
  /** `CrashLoopBackOff`, `PodInitializing`, `Completed`. */
  reason: string;
  restarts: number;
  /** Why it ended the last time; absent: it never did. */
  lastTermination?: { exitCode: number; reason: string; message: string };
}

/** What a look at the node shows of its etcd. */
export interface EtcdHost {
  data: DataDirectory;
  /** `/etc/kubernetes/manifests/etcd-pod.yaml`; `differs`: from the copy of the revision it claims to be. */
  manifest: { state: 'present' | 'missing' | 'unparsable' | 'differs'; sha256?: string };
  /** The member's own certificate and key files, as etcd would read them. */
  certificates: { state: 'usable' | 'missing' | 'expired' | 'key-mismatch' | 'unparsable'; detail: string };
  /** How often these messages are in the logs of the last etcd containers. */
  log: Record<EtcdLogSign, number>;
  /** The corruption is in the database, and not only in the WAL. */
  databaseDamaged?: true;
}

export interface DataDirectory {
  /** Of `/var/lib/etcd/member`. */
  state: 'present' | 'empty' | 'missing';
  /** Faults found in the files themselves, one sentence each: a write-ahead log that does not parse, a page that fails its check. */
  faults: string[];
  freeBytes: number;
  writable: boolean;
  /** `/var/lib/etcd` is a file system of its own: what is moved aside must stay on it. */
  ownMount: boolean;
}

/** Messages of etcd, or of the containers before it in the pod, when they give up. */
export type EtcdLogSign =
  /** `dataDir has been destroyed`. */
  | 'dataDestroyed'
  /** `wal: crc mismatch`, `failed to recover v3 backend`, `invalid database`, a panic of bbolt. */
  | 'dataCorrupt'
  /** `Expected node IP to be <new> got <old>`, `expected NODE_x_IP to be <new>, got <old>`. */
  | 'addressRefused'
  /** Key pair does not load: `tls: private key does not match public key`, `no such file or directory` for a certificate. */
  | 'certificateUnusable'
  /** `bad certificate`, `certificate has expired`, `certificate is valid for …, not …`. */
  | 'certificateRejected'
  /** `the member has been permanently removed from the cluster`. */
  | 'removed'
  /** `no space left on device`. */
  | 'diskFull';

/** Only subject alternative names and dates. */
export interface NodeCertificates {
  /** `etcd-peer-<node>`, `etcd-serving-<node>`, `etcd-serving-metrics-<node>`. */
  secrets: CertificateFacts[];
  /** The same three inside `etcd-all-certs`, which is what the pods mount. */
  inAllCerts: CertificateFacts[];
}

export type CertificateFacts =
  | { name: string; state: 'missing' }
  | { name: string; state: 'unparsable' }
  | { name: string; state: 'present'; addresses: string[]; notBefore: string; notAfter: string };
