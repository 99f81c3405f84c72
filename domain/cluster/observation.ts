import type { BackupStatus } from '../backups/backup.ts';
import type { OverrideTargetName } from '../overrides/override.ts';
import type { OverrideReading } from '../overrides/rules.ts';
import type { WithInstallation } from '../platform/installation.ts';
import type { ObservationCost } from './cost.ts';
import type { MemberView } from './etcd/member.ts';
import type { ControlPlaneFunctions, LeaderLease } from './functions.ts';
import type { Health } from './health.ts';
import type { MasterDifferences } from './host/differences.ts';
import type { HostState } from './host/host.ts';
import type { Programs } from './host/programs.ts';
import type { ApiFaults, JournalCounts, KubeletEvidence } from './kubelet/evidence.ts';
import type { OwnToken } from './own-token.ts';
import type { OperatorPods, PlatformView } from './platform-view.ts';
import type { Reading } from './reading.ts';

export type * from './health.ts';
export type * from './kubelet/evidence.ts';

/**
 * One observation of a control plane: the only input to decisions. It is stored in Temporal history, so it contains
 * hashes, subjects, dates and paths, never a key or a token.
 */
export interface Observation extends WithInstallation {
  cluster: string;
  /** Absent for a live observation. With a must-gather, neither the nodes nor the API can be queried. */
  origin?: 'must-gather';
  /** When the observation started, ISO 8601 in UTC, by the worker's clock. */
  at: string;
  api: Reading<ApiEndpoint>;
  masters: MasterObservation[];
  signer: Reading<Signer>;
  /** Client CSRs for these masters, in any state. A large cluster has thousands of others. */
  csrs: Reading<ClientCsr[]>;
  /** The number of other CSRs, including unreadable ones. */
  otherCsrs?: number;
  /** The token secret from which a long-lived bootstrap kubeconfig can be rebuilt. */
  bootstrapSecret: Reading<BootstrapSecret>;
  /** The permissions of cpr's own credential. A strategy that it could not complete is not proposed. */
  powers: Reading<Permissions>;
  /** What the platform operators report. */
  platform: PlatformView;
  /** Settings that a run may temporarily override, if the object exists and is readable. */
  lentSettings: OverridableSetting[];
  /** Every Node that is not a master in the inventory. Older workers omit this field and those below. */
  workers?: Reading<WorkerNode[]>;
  /** Pending kubelet CSRs, client and serving, for masters and worker nodes. At most 200. */
  waitingRequests?: Reading<PendingKubeletCsr[]>;
  /** How many more CSRs are pending; absent if none. */
  otherWaiting?: number;
  /** The newest etcd snapshot found, or `none`. */
  newestSnapshot?: Reading<Snapshot | 'none'>;
  /** Read for a diagnosis and for custom runbooks, if the cluster has storage for backups. */
  backups?: BackupStatus;
  /** The token used to read the API. Absent for other credential types and for tokens that never expire. */
  ownToken?: OwnToken;
  /** Read for a diagnosis and for scripted runbooks, as are each master's `host`, `programs` and `podLogs`. */
  functions?: ControlPlaneFunctions;
  cost: ObservationCost;
}

export interface WorkerNode {
  name: string;
  ready: 'True' | 'False' | 'Unknown';
  /** `spec.unschedulable`. */
  cordoned: boolean;
  /** The Node has a control plane role, so the inventory is incomplete. */
  isMaster?: true;
}

export interface PendingKubeletCsr {
  name: string;
  /** `serving`: signer `kubernetes.io/kubelet-serving`. Without it `oc logs` and `oc exec` fail on that node. */
  kind: 'client' | 'serving';
  /** The requesting user. node-bootstrapper creates client CSRs, so only their subject identifies the node. */
  requester: string;
  /** The node that the CSR is for; absent if it was not read. */
  node?: string;
  createdAt: string;
}

export interface Snapshot {
  takenAt: string;
  /** `master-0:/home/core/assets/backup`, or the worker's own copies. */
  where: string;
}

export interface OverridableSetting {
  target: OverrideTargetName;
  lease: Reading<OverrideReading>;
}

/** Source: the worker's SelfSubjectReview and SelfSubjectAccessReview. */
export interface Permissions {
  /** cpr's username on the API server, which becomes the requester of any CSR that cpr creates. */
  username: string;
  /** `create serviceaccounts/token` of node-bootstrapper. */
  mintBootstrapToken: boolean;
  /** `create certificatesigningrequests`. */
  fileRequests: boolean;
  /** `update certificatesigningrequests/approval`, and `approve` on the kubelet client certificate signer. */
  approveRequests: boolean;
}

export interface ApiEndpoint {
  /** The endpoint of the kubeconfig. */
  server: string;
  /** Set if that endpoint did not respond: the master whose API server was used instead, and why. */
  through?: { master: string; because: string };
  /** From `/version`: `v1.34.4`. */
  version: string;
  /** The API server's clock minus the worker's, to the second; absent if not reported. */
  clockAheadMs?: number;
}

export interface MasterObservation {
  name: string;
  /** The inventory address, used for SSH. */
  address: string;
  node: Reading<NodeStatus>;
  /** Mirror pods on this node, according to the API server. */
  mirrorPods: Reading<MirrorPod[]>;
  /** Guard and installer pods on this node. */
  operatorPods: Reading<OperatorPods>;
  /** Read on the node over SSH. */
  kubelet: Reading<KubeletEvidence>;
  /** etcd's `/healthz` and the API server's `/readyz` on this master, checked on the node. */
  etcd: Reading<Health>;
  apiServer: Reading<Health>;
  /** What this master's etcd member reports. `reach` is read for etcd's runbooks and custom ones. */
  member?: MemberView;
  /** The kubelet log from a must-gather, where the node itself cannot be inspected. */
  kubeletLog?: Reading<GatheredLog>;
  /** Absent in an archive. */
  host?: Reading<HostState>;
  programs?: Reading<Programs>;
  /** Whether the API server can get container logs from this master's kubelet. */
  podLogs?: Reading<Health>;
  /** Only read if the master's configuration may explain a fault. */
  differences?: Reading<MasterDifferences>;
  /** The images that cannot be pulled again. Only read if the runtime's storage is damaged. */
  unavailableImages?: Reading<{ image: string; error: string }[]>;
}

export interface GatheredLog {
  journal: JournalCounts;
  apiFaults: ApiFaults;
  /** Platform pods on this node that failed recently; absent if not checked. */
  failingPods?: FailingPod[];
}

export interface FailingPod {
  /** `health check`: the pod is the guard of a static pod that did not respond. */
  fault: 'health check' | 'crash loop';
  /** `openshift-etcd/etcd-guard-master-0` */
  pod: string;
  times: number;
  /** ISO 8601, to the minute. */
  lastAt: string;
  /** Still failing at the end of the log. */
  goesOn: boolean;
}

/** The Node object. Source: `GET /api/v1/nodes/<name>` and its lease. */
export interface NodeStatus {
  uid: string;
  /** Carries `node-role.kubernetes.io/master` or `…/control-plane`. */
  isMaster: boolean;
  /** Carries `node-role.kubernetes.io/arbiter`: the node runs an etcd member but no API server. */
  isArbiter?: true;
  ready: 'True' | 'False' | 'Unknown';
  /** When Ready last changed, ISO 8601, by the API server's clock; undefined if not reported. */
  readySince?: string;
  readyReason: string;
  readyMessage: string;
  /** ISO 8601; the kubelet renews it every 10 s. Undefined when there is no lease. */
  leaseRenewedAt?: string;
  /** When the kubelet last reported, ISO 8601. Set in an archive, which has no Leases, and for custom runbooks. */
  heartbeatAt?: string;
  /** The pressure conditions that are True, such as `DiskPressure`. Set in an archive, and for custom runbooks. */
  pressure?: string[];
  /** What OpenShift's machine-config daemon reports. `error` is set while it is degraded. */
  machineConfig?: { current: string; desired: string; error?: string };
}

export interface MirrorPod {
  namespace: string;
  name: string;
  uid: string;
  /** Annotation `kubernetes.io/config.mirror`: the hash of the manifest that the kubelet runs. */
  configHash: string;
  /** The label `revision`, which only OpenShift's operators set. */
  revision?: number;
  phase: string;
  ready: boolean;
  /** The latest time in the status, ISO 8601. If the kubelet is dead, the pod shows Running and Ready indefinitely. */
  statusTime?: string;
  terminating: boolean;
}

/** The kube-controller-manager, which signs client certificates. Source: its Lease in `kube-system`. */
export interface Signer extends LeaderLease {
  /** The lease was renewed within its duration, by the worker's clock with tolerance. */
  alive: boolean;
}

export interface ClientCsr {
  name: string;
  uid: string;
  createdAt: string;
  signerName: string;
  requester: string;
  requesterGroups: string[];
  commonName: string;
  organizations: string[];
  usages: string[];
  hasSubjectAlternativeNames: boolean;
  state: 'Pending' | 'Approved' | 'Denied' | 'Failed';
  issued: boolean;
}

export interface BootstrapSecret {
  namespace: string;
  name: string;
  hasToken: boolean;
  /** Set when Kubernetes has marked the token as unused for a year and no longer accepts it. */
  invalidSince?: string;
}
