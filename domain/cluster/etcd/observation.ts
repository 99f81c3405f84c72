import type { WithInstallation } from '../../platform/installation.ts';
import type { ObservationCost } from '../cost.ts';
import type { ApiEndpoint } from '../observation.ts';
import type { Remediator } from '../platform-view.ts';
import type { Reading, Unknown } from '../reading.ts';
import type { MemberView } from './member.ts';
import type {
  ClusterVersion,
  CopyDestination,
  EtcdOperator,
  MachineConfigPool,
} from './operator/operator.ts';
import type { Sighting } from './sighting.ts';

export type * from './member.ts';

/**
 * One observation of etcd, its operator and the masters: the only input to decisions about a member. It is stored in
 * Temporal history, so it contains addresses, dates and hashes, never a key.
 */
export interface EtcdObservation extends WithInstallation {
  cluster: string;
  /** When the observation started, ISO 8601 in UTC, by the worker's clock. */
  at: string;
  /** The endpoint, or the healthy master, through which the API was reached. */
  api: Reading<ApiEndpoint>;
  /** Every master, in inventory order. */
  masters: EtcdMaster[];
  operator: Reading<EtcdOperator>;
  version: Reading<ClusterVersion>;
  pools: Reading<MachineConfigPool[]>;
  topology: Reading<{ controlPlane: string }>;
  /** Other automation that might replace or reboot a master. Source: MachineHealthCheck, NodeHealthCheck. */
  remediators: Reading<Remediator[]>;
  /** Where the snapshot copy is stored. */
  copies: Reading<CopyDestination>;
  /** The fault seen by the previous observation; absent for the first. See `sightingOf`. */
  before?: Sighting;
  cost: ObservationCost;
}

export interface EtcdMaster {
  /** The name of the Node object. */
  name: string;
  node: Reading<MasterNode>;
  machine: Reading<MasterMachine>;
  /** The mirror pod `etcd-<name>` or, where its status goes stale with the member, the containers on the node. */
  pod: Reading<EtcdPod>;
  /** A kubelet that does not authenticate as its node can neither stop nor replace a static pod. */
  kubelet: Reading<{ authenticates: boolean; detail: string }>;
  /** Read on the node over SSH. Unknown if SSH fails; an address change can be detected without it. */
  host: Reading<EtcdHost>;
  /** What this master's member reports when queried locally. */
  view: MemberView;
  certificates: Reading<NodeCertificates>;
  /** Free space for a snapshot on this master: the smaller of the two file systems that a snapshot needs. */
  room: Reading<{ freeBytes: number }>;
}

export interface MasterNode {
  uid: string;
  ready: 'True' | 'False' | 'Unknown';
  readyReason: string;
  /**
   * Every InternalIP, in the Node's order; two families on a dual-stack cluster. kubeadm does not derive the peer URL
   * from the Node, so there this is the address in the master's etcd manifest, if it could be read.
   */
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
       * Whether the Machine has the preDrain hook `EtcdQuorumOperator` of `clusteroperator/etcd`. Without it the
       * operator does not add a member here.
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
      /** ALL_ETCD_ENDPOINTS and every NODE_*_IP and NODE_*_ETCD_URL_HOST from the etcd container's spec, verbatim. */
      env: Record<string, string>;
      /** `status.podIPs`. */
      podIps: string[];
      /** Includes init containers. */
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
  /** Absent if the container never exited. */
  lastTermination?: { exitCode: number; reason: string; message: string };
}

/** The state of etcd on the node itself. */
export interface EtcdHost {
  data: DataDirectory;
  /** `differs`: it does not match the stored copy of its revision. `quarantined`: etcd was stopped for a recovery. */
  manifest: { state: 'present' | 'missing' | 'unparsable' | 'differs' | 'quarantined'; sha256?: string };
  /** The member's own certificate and key files, as etcd would read them. */
  certificates: { state: 'usable' | 'missing' | 'expired' | 'key-mismatch' | 'unparsable'; detail: string };
  /** How often each signature appears in the logs of the most recent etcd containers. */
  log: Record<EtcdLogSignature, number> & { startedEmpty?: number };
  /** A log could not be read, so the counts may be too low. */
  logUnreadable?: true;
  /** The corruption is in the database, and not only in the WAL or a Raft snapshot. */
  databaseDamaged?: true;
  /** The addresses of the network interfaces. Older scripts omit them. */
  addresses?: string[];
  /**
   * The peer URL in the manifest, if a run can edit the manifest to join a cluster. This field and those below are set
   * only on platforms without an etcd operator.
   */
  peerUrl?: string;
  /** An address that etcd is configured to listen on, and that the node does not have. */
  missingAddress?: string;
  /** Also true while systemd is restarting a kubelet that runs for a long time between its exits. */
  kubeletResponds?: boolean;
  apiServerReady?: boolean;
  image?: EtcdImage;
}

export interface EtcdImage {
  name: string;
  /** Which of etcd, etcdctl and etcdutl it has. Absent if no container of the image is running. */
  programs?: string[];
}

export interface DataDirectory {
  /** Absent if the directory is the default, /var/lib/etcd. */
  path?: string;
  /** The state of the `member` subdirectory. */
  state: 'present' | 'empty' | 'missing' | 'unknown';
  /** Why the state is unknown. */
  error?: string;
  /** Absent if the WAL is in `member/wal`. */
  walDirectory?: string;
  /** Faults in the files, one sentence each: for example an unparsable WAL or a page that fails its check. */
  faults: string[];
  freeBytes: number;
  writable: boolean;
  /** `/var/lib/etcd` is a separate file system, so quarantined data must stay on it. */
  ownMount: boolean;
}

/** Fatal messages from etcd or from the containers that run before it in the pod. */
export type EtcdLogSignature =
  /** `dataDir has been destroyed`. */
  | 'dataDestroyed'
  /** `wal: crc mismatch`, `failed to recover v3 backend`, `invalid database`, a bbolt panic. */
  | 'dataCorrupt'
  /** `Expected node IP to be <new> got <old>`, `expected NODE_x_IP to be <new>, got <old>`. */
  | 'addressRefused'
  /** Unloadable key pair: `tls: private key does not match public key`, or `no such file or directory`. */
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
  /** The same three in `etcd-all-certs`, which the pods mount. */
  inAllCerts: CertificateFacts[];
}

export type CertificateFacts =
  | { name: string; state: 'missing' }
  | { name: string; state: 'unparsable' }
  | { name: string; state: 'present'; addresses: string[]; notBefore: string; notAfter: string };

/** Why the API was unreachable on every route, and why each of these masters was unreachable. */
export interface UnreachableEndpoints {
  api?: Unknown;
  masters: Record<string, Unknown>;
}
