import type { ClientCsr } from '../domain/cluster/observation.ts';
import { masters } from './looks/control-plane.ts';

/**
 * One control plane as plain data: what is on its nodes and in its API, and every effect that an act had. Tests can
 * change anything in it at any time, and it can be kept in a file for the next worker.
 */
export interface SimulatedCluster {
  name: string;
  /** The worker's SHA-256 of each node script. An act that was approved with scripts it does not have does nothing. */
  scripts: Record<string, string>;
  apiReachable: boolean;
  /** Set when the endpoint is down: the master through which the API is reached. */
  detour?: string;
  signerAlive: boolean;
  bootstrapSecret: boolean;
  mayApprove: boolean;
  mayFile: boolean;
  csrs: ClientCsr[];
  /** The masters. */
  nodes: Record<string, SimulatedNode>;
  /** Absent: one that is healthy, and that nobody touches. */
  workers?: Record<string, SimulatedNode>;
  /** The object `etcds/cluster`, which a lease may change. */
  etcdObject: unknown;
  /** Every change by an act, in order: `restart master-1`. */
  effects: string[];
}

export interface SimulatedNode {
  sshReachable: boolean;
  etcdHealthy: boolean;
  apiServerHealthy: boolean;
  kubeletActive: boolean;
  /** This runs, and does not answer. */
  hangs?: 'kubelet' | 'runtime';
  /** ISO 8601. */
  startedAt: string;
  starts: number;
  certificate: 'present' | 'missing';
  bootstrap: BootstrapOnNode;
  mirrorPodsSince?: string;
  /** An older certificate of the kubelet is still on the node, and valid. */
  kept?: true;
  /** The hash of the public half of a key that a run has made. */
  key?: string;
  /** Where a run, or a person, has put cluster-admin. */
  lent?: 'bootstrap' | 'kubeconfig';
  /** The kubelet works, but as cluster-admin. */
  runsAsAdmin?: true;
  /** By run id: the bootstrap file in its backup. */
  backups: Record<string, BootstrapOnNode>;
  /** The restarts that runs have made: `<run>/<attempt>`. */
  restarts: string[];
  /** By run id: how it ended. */
  concluded: Record<string, string>;
  /** By run id: unfinished files of a killed script. */
  halfWritten: Record<string, string[]>;
  lockHeld: boolean;
  /** Its requests for a serving certificate, oldest first. Absent: it has a certificate, and asks for none. */
  servingRequests?: ClientCsr[];
}

export interface BootstrapOnNode {
  sha256: string;
  kind: 'durable' | 'rejected' | 'temporary' | 'admin';
  /** The run that has written it. */
  by?: string;
}

const longAgo = '2026-11-22T08:00:00.000Z';

export function healthyCluster(name: string, scripts: Record<string, string>): SimulatedCluster {
  return {
    name,
    scripts,
    apiReachable: true,
    signerAlive: true,
    bootstrapSecret: true,
    mayApprove: true,
    mayFile: true,
    csrs: [],
    nodes: Object.fromEntries(masters.map((master) => [master, healthyNode()])),
    etcdObject: { metadata: { resourceVersion: '1' }, spec: { managementState: 'Managed' } },
    effects: [],
  };
}

/** The incident of kubelet-anonymous: no certificate, a bootstrap credential that is rejected, mirror pods gone. */
export function breakKubelet(cluster: SimulatedCluster, node = 'master-1'): void {
  const broken = nodeIn(cluster, node);
  broken.certificate = 'missing';
  broken.bootstrap = { sha256: 'de'.repeat(32), kind: 'rejected' };
  delete broken.mirrorPodsSince;
}

export function nodeIn(cluster: SimulatedCluster, name: string): SimulatedNode {
  const node = cluster.nodes[name] ?? cluster.workers?.[name];
  if (!node) throw new Error(`the simulated cluster ${cluster.name} has no node ${name}`);
  return node;
}

export function healthyNode(): SimulatedNode {
  return {
    sshReachable: true,
    etcdHealthy: true,
    apiServerHealthy: true,
    kubeletActive: true,
    startedAt: longAgo,
    starts: 1,
    certificate: 'present',
    bootstrap: { sha256: 'b0'.repeat(32), kind: 'durable' },
    mirrorPodsSince: longAgo,
    backups: {},
    restarts: [],
    concluded: {},
    halfWritten: {},
    lockHeld: false,
  };
}

/** Whether its kubelet reports pods to the API. True for a master that only the etcd model has. */
export function kubeletReports({ nodes }: SimulatedCluster, name: string): boolean {
  const node = nodes[name];
  return (
    !node ||
    (node.kubeletActive && !node.hangs && (node.certificate === 'present' || node.runsAsAdmin === true))
  );
}
