import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { replaceFileSync } from '../lib/atomic-file.ts';
import {
  type EtcdOperator,
  hasOperators,
  type MasterCount,
  type Platform,
  type Runtime,
} from '../lib/lab-variants.ts';
import { run, type RunOptions, type RunResult } from '../lib/process.ts';
import type { Foundations } from './base/foundations.ts';
import { type Api, apiUrl, openApi } from './cluster/api/client.ts';
import { type ClusterPki, openPki, pairOf, SERVER_CA } from './cluster/certificates/cluster-pki.ts';
import { hostKubeconfig } from './cluster/node-files/kubeconfig.ts';
import { scaled } from './host/wait.ts';
import { etcdCredentialOf } from './kubeadm/paths.ts';
import { currentAddress } from './node/address.ts';
import { isConnected } from './node/network.ts';
import { initPid, inNode } from './node/node.ts';
import { ssh } from './node/ssh.ts';
import { isPlatformRunning } from './platform/process.ts';
import {
  endpointNode,
  INFRA,
  inventoryPath,
  labSettings,
  type LabSettings,
  MASTERS,
  MORE_MASTERS,
  NODES,
  WORKER,
} from './settings.ts';

/** A running control plane on this machine. */
export interface Lab {
  /** Also the name of the cluster in its inventory. */
  name: string;
  dir: string;
  settings: LabSettings;
  /** Path of the `clusters.yaml` that points cpr at this lab, using cpr's own identity. */
  inventory: string;
  masters: readonly string[];
  /** One after `cpr lab up --worker`, otherwise none. */
  workers: readonly string[];
  /** The platform selected with `cpr lab up --platform`. */
  platform: Platform;
  runtime: Runtime;
  /** Which etcd operator implementation runs. */
  etcdOperator: EtcdOperator;
  /** "v1.34.4". */
  kubernetesVersion: string;
  /** Installed with `cpr lab up --customized`. */
  customized: boolean;
  /** Runs CoreDNS and kube-proxy. */
  addons: boolean;
  apiUrl: string;
  /** As a member of system:masters. */
  api: Api;
  pki: ClusterPki;
  /** The node's current address, which a fault may have changed. */
  address(node: string): string;
  /** Runs as root inside the node, without SSH. Throws if the node is down, but not on a non-zero exit code. */
  sh(node: string, argv: readonly string[], options?: RunOptions): Promise<RunResult>;
  /** Runs as `core` over SSH. Exit code 255 means that ssh itself failed. */
  ssh(node: string, argv: readonly string[], options?: RunOptions): Promise<RunResult>;
  /** Runs as system:admin through the endpoint. Resolves to stdout, and throws on a non-zero exit code. */
  kubectl(args: readonly string[], options?: RunOptions): Promise<string>;
  /** Uses the node's certificates, and queries the node's member unless `args` specifies other endpoints. */
  etcdctl(node: string, args: readonly string[], options?: RunOptions): Promise<string>;
  /** Running containers of a master, by pod and name. */
  containers(node: string): Promise<Container[]>;
}

export interface Container {
  id: string;
  name: string;
  namespace: string;
  pod: string;
  /** How often the kubelet has restarted it: CRI's attempt. */
  restarts: number;
}

/** Contents of `lab.json`. */
export interface LabState {
  phase: 'starting' | 'up';
  /** The lab has a worker node that has been Ready at least once. */
  worker?: boolean;
  /** Default: three. */
  masters?: MasterCount;
  customized?: boolean;
  /** The size of each master's own disk, if it has one. */
  diskBytes?: number | undefined;
  startedAt: string;
  platform: Platform;
  etcdOperator: EtcdOperator;
  foundations: Foundations;
}

/**
 * Returns the running lab, or undefined if it is down, starting or partially started. A lab still counts as running
 * if a fault has powered off a node.
 */
export async function openLab(settings: LabSettings = labSettings()): Promise<Lab | undefined> {
  const state = readState(settings);
  return state && isUp(settings, state) ? labOf(settings, state) : undefined;
}

/** A single master may be powered off by a fault. Its network namespace remains then, but not after a host reboot. */
function isUp(settings: LabSettings, state: LabState): boolean {
  if (state.phase !== 'up') return false;
  if (state.masters === 1) return isConnected(settings, MASTERS[0]);
  return NODES.some((node) => initPid(settings, node) !== undefined);
}

export interface LabStatus {
  state: 'down' | 'half up' | 'up';
  /** One line per node: running or not. */
  nodes: { name: string; address: string; running: boolean }[];
  /** Absent without a platform. `running`: whether the stand-in operator process is running, if there is one. */
  platform?: { name: string; running?: boolean };
}

export async function labStatus(settings: LabSettings = labSettings()): Promise<LabStatus> {
  const state = readState(settings);
  const nodes = [...nodesOf(state), ...workersOf(state)].map((name) => ({
    name,
    address: currentAddress(settings, name),
    running: initPid(settings, name) !== undefined,
  }));
  const up = state !== undefined && isUp(settings, state);
  if (up && state.platform === 'kubeadm') return { state: 'up', nodes, platform: { name: state.platform } };
  if (up && hasOperators(state.platform)) {
    return { state: 'up', nodes, platform: { name: state.platform, running: isPlatformRunning(settings) } };
  }
  if (up) return { state: 'up', nodes };
  return { state: existsSync(settings.dir) ? 'half up' : 'down', nodes };
}

export function stateFile(settings: LabSettings): string {
  return join(settings.dir, 'lab.json');
}

export function mastersOf(state: LabState | undefined): string[] {
  return [...MASTERS, ...MORE_MASTERS].slice(0, state?.masters ?? MASTERS.length);
}

/** The masters and their load balancer, if they have one. */
export function nodesOf(state: LabState | undefined): string[] {
  const masters = mastersOf(state);
  return [...new Set([...masters, endpointOf(state)])];
}

function endpointOf(state: LabState | undefined): string {
  return state?.platform === 'kubeadm' ? endpointNode(mastersOf(state), state.customized) : INFRA;
}

function workersOf(state: LabState | undefined): string[] {
  return state?.worker ? [WORKER] : [];
}

export function writeState(settings: LabSettings, state: LabState): void {
  replaceFileSync(stateFile(settings), `${JSON.stringify(state, null, 2)}\n`);
}

export function readState(settings: LabSettings): LabState | undefined {
  const file = stateFile(settings);
  if (!existsSync(file)) return undefined;
  const recorded = JSON.parse(readFileSync(file, 'utf8')) as Omit<LabState, 'platform' | 'etcdOperator'>;
  // Older versions recorded neither.
  return { platform: 'none', etcdOperator: 'stand-in', ...recorded };
}

/** Needs only the lab's files, not a running lab. */
export function labOf(settings: LabSettings, state: LabState): Lab {
  const { foundations, platform, etcdOperator, customized = false } = state;
  const pki = openPki(settings);
  const masters = mastersOf(state);
  const endpoint = endpointOf(state);
  const sh: Lab['sh'] = (node, argv, options) => inNode(settings, node, argv, options);
  return {
    name: settings.name,
    dir: settings.dir,
    settings,
    inventory: inventoryPath(settings),
    masters,
    workers: workersOf(state),
    platform,
    runtime: foundations.runtime ?? 'containerd',
    etcdOperator,
    kubernetesVersion: foundations.kubernetesVersion,
    customized,
    addons: foundations.corednsVersion !== undefined,
    apiUrl: apiUrl(settings, endpoint),
    api: openApi(settings, pki.read(SERVER_CA), pairOf(pki, 'admin'), { endpoint }),
    pki,
    address: (node) => currentAddress(settings, node),
    sh,
    ssh: (node, argv, options) => ssh(settings, node, argv, options),
    kubectl: (args, options) => kubectl(settings, foundations, args, options),
    etcdctl: (node, args, options) => etcdctl(sh, node, etcdCredentialOf(state, node), args, options),
    containers: (node) => containers(sh, node),
  };
}

export function adminKubeconfig(settings: LabSettings): string {
  return join(settings.dir, 'admin.kubeconfig');
}

export function writeAdminKubeconfig(lab: Lab): void {
  const admin = hostKubeconfig(lab, 'system:admin', pairOf(lab.pki, 'admin'));
  writeFileSync(adminKubeconfig(lab.settings), admin, { mode: 0o600 });
}

async function kubectl(
  settings: LabSettings,
  { binDir }: Foundations,
  args: readonly string[],
  options: RunOptions = {},
): Promise<string> {
  const command = [
    join(binDir, 'kubectl'),
    '--kubeconfig',
    adminKubeconfig(settings),
    `--request-timeout=${scaled(20)}s`,
  ];
  return outputOf(await run([...command, ...args], options), `kubectl ${args.join(' ')}`);
}

async function etcdctl(
  sh: Lab['sh'],
  node: string,
  { ca, cert, key }: ReturnType<typeof etcdCredentialOf>,
  args: readonly string[],
  options: RunOptions = {},
): Promise<string> {
  const env = { ETCDCTL_CACERT: ca, ETCDCTL_CERT: cert, ETCDCTL_KEY: key };
  // etcdctl rejects an endpoint that is set both as a flag and as a variable.
  const named = args.some((arg) => arg.startsWith('--endpoints'));
  const endpoints = named ? [] : ['--endpoints=https://localhost:2379'];
  const argv = [
    'etcdctl',
    `--dial-timeout=${scaled(2)}s`,
    `--command-timeout=${scaled(10)}s`,
    ...endpoints,
    ...args,
  ];
  return outputOf(await sh(node, argv, { ...options, env }), `etcdctl ${args.join(' ')} on ${node}`);
}

interface CriContainer {
  id: string;
  metadata: { name: string; attempt: number };
  labels: Record<string, string>;
}

async function containers(sh: Lab['sh'], node: string): Promise<Container[]> {
  const output = outputOf(
    await sh(node, ['crictl', '--timeout=60s', 'ps', '-o', 'json']),
    `crictl ps on ${node}`,
  );
  const list = (JSON.parse(output) as { containers: CriContainer[] }).containers;
  const found = list.map(({ id, metadata, labels }) => ({
    id,
    name: metadata.name,
    namespace: labels['io.kubernetes.pod.namespace'] ?? '',
    pod: labels['io.kubernetes.pod.name'] ?? '',
    restarts: metadata.attempt,
  }));
  return found.toSorted((left, right) =>
    `${left.pod} ${left.name}`.localeCompare(`${right.pod} ${right.name}`),
  );
}

function outputOf({ code, stdout, stderr }: RunResult, what: string): string {
  if (code === 0) return stdout;
  throw new Error(`${what} exited with code ${code}: ${(stderr.trim() || stdout.trim()).slice(-2000)}`);
}
