import type { ClientCsr } from '../../domain/cluster/observation.ts';
import type { OnPlatform } from '../../domain/platform/platform.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import type { RepairScriptInput } from '../../domain/run/scripted/outage.ts';
import { masters } from './observations/control-plane.ts';
import type { SimulatedRollout } from './observations/rollout.ts';

/**
 * One control plane as plain data: the state of its nodes and API, and the effect of every action. Tests can modify it
 * at any time, and it can be saved to a file for the next worker.
 */
export interface SimulatedCluster extends OnPlatform {
  name: string;
  /** The worker's SHA-256 of each node script. An action approved with scripts that the worker lacks does nothing. */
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
  /** Defaults to one healthy worker node that is never modified. */
  workers?: Record<string, SimulatedNode>;
  /** The `etcds/cluster` object, which a temporary override may change. */
  etcdObject: unknown;
  /** Absent unless a revision of the API server has been stuck. */
  rollout?: SimulatedRollout;
  /** Every change that an action made, in order, such as `restart master-1`. */
  effects: string[];
  /** Connections are not refused, but time out. */
  timesOut?: true;
  failingStep?: FailingStep;
}

/** The effects of node scripts, by name. */
export type SimulatedScripts = Record<
  string,
  (cluster: SimulatedCluster, input: RepairScriptInput) => ActivityResult
>;

export interface FailingStep {
  /** Its number in the plan, from 1, or its ID. */
  step: number | string;
  /** How many more attempts fail. */
  times: number;
}

export interface SimulatedNode {
  sshReachable: boolean;
  etcdHealthy: boolean;
  apiServerHealthy: boolean;
  kubeletActive: boolean;
  /** The component that is running but unresponsive. */
  hangs?: 'kubelet' | 'runtime';
  /** ISO 8601. */
  startedAt: string;
  starts: number;
  certificate: 'present' | 'missing';
  bootstrap: BootstrapOnNode;
  mirrorPodsSince?: string;
  /** An older, still valid kubelet certificate is on the node. */
  kept?: true;
  /** The public key hash of a key that a run generated. */
  key?: string;
  /** Where a run or a person installed a cluster-admin credential. */
  lent?: 'bootstrap' | 'kubeconfig';
  /** The kubelet works, but as cluster-admin. */
  runsAsAdmin?: true;
  /** By run ID: the bootstrap kubeconfig in its backup. */
  backups: Record<string, BootstrapOnNode>;
  /** Restarts by runs, as `<run>/<attempt>`. */
  restarts: string[];
  /** By run ID: the outcome. */
  concluded: Record<string, string>;
  /** By run ID: partial files from a killed script. */
  halfWritten: Record<string, string[]>;
  lockHeld: boolean;
  /** The node's serving CSRs, oldest first. Absent if it already has a serving certificate. */
  servingRequests?: ClientCsr[];
  /** Only on a kubeadm master. */
  pki?: SimulatedPki;
  /** Why the kubelet is down: swap is on, its configuration was edited, or its unit is disabled. */
  misconfigured?: { fault: 'swap' | 'edit' | 'disabled'; isRepaired: boolean };
  /** How far a run has come on a reinstalled master. */
  blank?: { hasNode: boolean; hasFiles: boolean; hasData?: boolean; isRenewed?: boolean };
  /** A kubeadm master's new address, and the scripts of AddressChange that have run. */
  moved?: { from: string; to: string; done: string[] };
}

/** When the certificates expire, in milliseconds since the epoch. */
export interface SimulatedPki {
  endsMs: number;
  kubeletEndsMs: number;
  caEndsMs: number;
  /** The components have started since the last renewal. */
  isLoaded: boolean;
  /** What runs have done, as `<run>/<action>`. */
  done: string[];
}

export interface BootstrapOnNode {
  sha256: string;
  kind: 'durable' | 'rejected' | 'temporary' | 'admin';
  /** The run that wrote the file. */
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

/** The kubelet-anonymous incident: no certificate, a rejected bootstrap credential, mirror pods gone. */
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

/** Whether the node's kubelet reports pods to the API. True for a master that exists only in the etcd model. */
export function kubeletReports({ nodes }: SimulatedCluster, name: string): boolean {
  const node = nodes[name];
  return (
    !node ||
    (node.kubeletActive && !node.hangs && (node.certificate === 'present' || node.runsAsAdmin === true))
  );
}
