import type { RunParameters } from '../../run/plan.ts';
import { isV6 } from '../etcd/addresses.ts';
import type { MasterEntry } from '../master-entry.ts';

/** How a kubeadm master is configured, according to its files or to a backup of them. */
export interface MasterSettings {
  /** The API server's version, such as `v1.34.3`. */
  version: string;
  images: string[];
  /** The address of the API server and etcd. */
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

/**
 * `open`: the port accepts connections, but presents no certificate. `this-cluster` and `other-cluster`: the port
 * presents a certificate that was signed by the CA of this cluster or of another one.
 */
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
  /** The machine's source address on the route to `MasterSettings.address`. Empty if there is no route. */
  sourceAddress: string;
  /** Signs that the machine already belongs to a cluster, or may hold etcd data. */
  state: string[];
  missingPrograms: string[];
  missingPaths: string[];
  /** Each entry names the image and the reason why it is missing. */
  missingImages: string[];
  versions: { kubeadm: string; kubelet: string };
  runtimeError?: string;
  /** Absent if the kubelet asks the runtime for it, or if the runtime does not report it. */
  cgroupDriver?: string;
  hasCgroupV1?: true;
  hasSwap: boolean;
  freeBytes: number;
  /** The machine's clock minus the worker's. */
  clockAheadMs: number;
  /** The errors of kubeadm's preflight checks. */
  preflight: { check: string; message: string }[];
  /** By `host:port`, as seen from the machine. */
  ports: Record<string, PortState>;
}

/** The machine in a plan. */
export interface PlannedMachine {
  /** The name of the Node. */
  name: string;
  id: string;
  /** The address that the API server and etcd use. */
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

/** The `secondAddress` field of a `PlannedMachine`. The preflight checks must have found exactly one such address. */
export function withSecondAddress(machine: NewMachine, settings: MasterSettings): { secondAddress?: string } {
  const [secondAddress] = secondAddresses(machine, settings);
  return settings.needsSecondAddress && secondAddress ? { secondAddress } : {};
}

/** Whether an item of `--node-ip` is a specific address, of another family than `address`. */
export function isSecondAddress(nodeIp: string, address: string): boolean {
  return !['', '::', '0.0.0.0'].includes(nodeIp) && isV6(nodeIp) !== isV6(address);
}

/** Adapts another master's `--node-ip` to this machine, by replacing the address of each IP family. */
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
