import type { RunParameters } from '../../run/plan.ts';
import { isV6 } from '../etcd/addresses.ts';
import type { MasterEntry } from '../master-entry.ts';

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
  /** The kubelet does not start on cgroup v1. */
  needsCgroupV2?: true;
  /** The kubelet's `--node-ip` also has an address of the other IP family. */
  needsSecondAddress?: true;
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
  hasCgroupV1?: true;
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
  /** The kubelet's address of the other IP family, in a dual-stack cluster. */
  secondAddress?: string;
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

/** The machine's addresses of the IP family that the control plane does not use. */
export function secondAddresses({ addresses }: NewMachine, settings: MasterSettings): string[] {
  return addresses.filter((one) => isV6(one) !== isV6(settings.address));
}

/** For a `PlannedMachine`, after the preflight has found exactly one. */
export function withSecondAddress(machine: NewMachine, settings: MasterSettings): { secondAddress?: string } {
  const [secondAddress] = secondAddresses(machine, settings);
  return settings.needsSecondAddress && secondAddress ? { secondAddress } : {};
}

/** Whether an item of `--node-ip` is a specific address, of another family than `address`. */
export function isSecondAddress(nodeIp: string, address: string): boolean {
  return !['', '::', '0.0.0.0'].includes(nodeIp) && isV6(nodeIp) !== isV6(address);
}

/** Another master's `--node-ip`, with this machine's address of each family. */
export function nodeIpFor(
  old: string,
  { address, secondAddress = address }: Pick<PlannedMachine, 'address' | 'secondAddress'>,
): string {
  return old
    .split(',')
    .map((one) => (isSecondAddress(one, address) ? secondAddress : address))
    .join();
}

export function hostAndPort(host: string, port: number): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** NaN if the text has no version. */
export function minorOf(version: string): number {
  return Number(/v1\.(\d+)\./.exec(version)?.[1]);
}
