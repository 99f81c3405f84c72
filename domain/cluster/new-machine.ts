import type { RunParameters } from '../run/plan.ts';
import type { MasterEntry } from './master-entry.ts';

/** How a kubeadm master is configured, according to its files or to a backup of them. */
export interface MasterSettings {
  /** Of the API server: `v1.34.3`. */
  version: string;
  images: string[];
  /** The API server's and etcd's. */
  address: string;
  ports: { api: number; client: number; peer: number };
  directories: { data: string; wal: string; certificates: string };
  /** The cluster's API endpoint, as `host:port`. */
  endpoint: string;
  cgroupDriver: string;
  allowsSwap: boolean;
  runtimeEndpoint?: string;
  /** What the static pods and the kubelet need beyond the copied files. */
  requiredPaths: string[];
  /** The manifests that are not kubeadm's. */
  otherManifests: string[];
}

/** `open`: the port accepts connections, but presents no certificate. The last two say whose CA has signed it. */
export const portStates = [
  'closed',
  'unreachable',
  'unresolved',
  'open',
  'this-cluster',
  'other-cluster',
] as const;
export type PortState = (typeof portStates)[number];

/** A machine that is meant to become a master. */
export interface NewMachine {
  id: string;
  hostname: string;
  addresses: string[];
  /** The address from which it reaches the address in the settings. Empty without a route. */
  sourceAddress: string;
  /** What shows that it belongs to a cluster, or may hold etcd data. */
  state: string[];
  missingPrograms: string[];
  missingPaths: string[];
  /** Each with the reason. */
  missingImages: string[];
  versions: { kubeadm: string; kubelet: string };
  runtimeError?: string;
  /** Absent if the kubelet asks the runtime for it, or if the runtime does not report it. */
  cgroupDriver?: string;
  hasSwap: boolean;
  freeBytes: number;
  /** Compared with the worker's clock. */
  clockAheadMs: number;
  /** The errors of kubeadm's preflight checks. */
  preflight: { check: string; message: string }[];
  /** By `host:port`, as seen from the machine. */
  ports: Record<string, PortState>;
}

/** The machine in a plan. */
export interface PlannedMachine {
  /** The Node's. */
  name: string;
  id: string;
  /** For the API server and etcd. */
  address: string;
  /** How cpr reaches it. */
  entry: MasterEntry;
  directories: MasterSettings['directories'];
}

export interface MachineParameters extends RunParameters {
  machine: PlannedMachine;
}

/** The arguments that follow the node's name in every script that uses `blank-machine.sh`. */
export function machineArguments({ id, directories }: Pick<PlannedMachine, 'id' | 'directories'>): string[] {
  return [id, directories.data, directories.wal, directories.certificates];
}

export function hostAndPort(host: string, port: number): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** NaN if the text has no version. */
export function minorOf(version: string): number {
  return Number(/v1\.(\d+)\./.exec(version)?.[1]);
}
