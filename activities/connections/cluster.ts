import type { BackupPolicy, Retention } from '../../domain/backups/backup.ts';
import type { MasterEntry } from '../../domain/cluster/master-entry.ts';
import type { OnPlatform } from '../../domain/platform/platform.ts';
import type { EtcdPolicy, Policy } from '../../domain/run/policy/policy.ts';
import { failure } from '../common/failure.ts';
import type { OpenBackup } from '../control-plane-rebuild/backup.ts';
import type { ApiTarget } from './api/kubeconfig.ts';
import type { NodeTransport } from './node/transport.ts';
import type { Bucket } from './storage/object-store.ts';

/** One cluster in the inventory: its connection settings and policy. */
export interface ClusterConnection extends OnPlatform {
  name: string;
  /** A kubeconfig on the worker's host, for the identity in deploy/rbac/. */
  api: { kubeconfig: string; context?: string };
  /**
   * `config` is passed to `ssh -F`; without it, ssh reads its default files. cpr sets the last two fields itself, and
   * they are never in the inventory: `settingsOf` names the host whose SSH settings also apply to worker nodes, and
   * `isExact` prevents trying other addresses of a master.
   */
  ssh: { user: string; config?: string; settingsOf?: string; isExact?: true };
  /** How scripts reach a master. Defaults to SSH. */
  nodeAccess?: 'ssh' | 'pod';
  /** `image` is pinned by digest. Defaults to the image of the etcd pods. */
  nodePod?: { image: string };
  /** By Node name. MasterReplacement changes this object in place. */
  masters: Record<string, MasterEntry>;
  /** Scheduled health checks keep the last known good configuration on each master. */
  recordConfiguration?: boolean;
  policy: Policy;
  etcd: EtcdPolicy;
  /** Where encrypted copies of etcd snapshots are stored. If absent, none are stored and no member is replaced. */
  snapshots?: SnapshotStorage;
  /** Only with `snapshots`, whose key encrypts the backups, and whose directory stores them unless there is a bucket. */
  backups?: BackupPolicy & { s3?: Bucket };
  /** Set if and only if `policy.approvals` is `signed`. */
  approvers?: Approvers;
  /** Set by `cpr rescue`, never in the inventory. It replaces `api` and `ssh`. */
  session?: Session;
}

/** Access to a cluster through a person's own logins on its masters. */
export interface Session {
  transportTo(cluster: ClusterConnection): NodeTransport;
  apiTarget(): Promise<ApiTarget>;
  /** Set by `cpr rescue --from`. */
  backup?: OpenBackup;
  /** Whether this run has certainly ended, even if Temporal no longer has it. `runId` is its ID on the nodes. */
  hasRunEnded?: (runId: string) => boolean;
  /** Called after the new machine `name` has taken the place of `old` among the masters. */
  replaceMaster(old: string, name: string): Promise<void>;
}

/** Files on the worker's host with the keys of a cluster's approvers. */
export interface Approvers {
  /** An allowed-signers file; see ssh-keygen(1). */
  allowedSigners: string;
  /** A key revocation list, or one public key per line. */
  revoked?: string;
}

/** Snapshot storage on the worker's host. */
export interface SnapshotStorage {
  /** An absolute path. */
  directory: string;
  /** An age public key: `age1…`. */
  recipient: string;
  keep: Retention;
}

export type InventoryLookup = (cluster: string) => ClusterConnection | undefined;

/** Throws `UnknownCluster`. */
export function clusterOf<T>(lookup: (cluster: string) => T | undefined, name: string): T {
  const cluster = lookup(name);
  if (!cluster) {
    throw failure(
      'UnknownCluster',
      `this worker's inventory has no cluster ${name}: add it to clusters.yaml`,
    );
  }
  return cluster;
}

export type ClusterNodes = Pick<ClusterConnection, 'name' | 'platformName' | 'masters'>;

/** Throws `UnknownNode`. Only the exact name is accepted: no prefix, no pattern, no default. */
export function masterOf(cluster: ClusterNodes, node: string): { name: string; address: string } {
  const master = Object.hasOwn(cluster.masters, node) ? cluster.masters[node] : undefined;
  if (!master) {
    const known = Object.keys(cluster.masters).join(', ');
    throw failure(
      'UnknownNode',
      `the inventory of ${cluster.name} has no master ${node}; known masters: ${known}`,
    );
  }
  return { name: node, address: master.address };
}
