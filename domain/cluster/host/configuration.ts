import type { Component, Program } from './programs.ts';

/**
 * The settings that can explain why a program on a master does not start. A field is absent if it could not be read.
 * Source: `activities/shell/lib/control-plane/host-configuration.sh`.
 */
export interface HostConfiguration {
  /** The addresses of the network interfaces, except loopback and link-local ones. */
  addresses?: string[];
  /** The same addresses, with their interfaces. */
  interfaces?: { name: string; address: string; prefixLength: number }[];
  /** The network adapters without an address. */
  idleInterfaces?: string[];
  /** The name that the kubelet uses when it starts. */
  nodeName?: string;
  listeners?: Listener[];
  /** The swap files and partitions in use. */
  swap?: string[];
  kubelet: UnitSettings & {
    /** The flags in the unit, its drop-ins and its environment files. */
    flags?: { flag: string; file: string }[];
    staticPodPath?: string;
    /** From `--node-ip`. */
    nodeIps?: string[];
  };
  runtime: UnitSettings & { isCriDisabled?: boolean };
  /** Which of the kubelet's kubeconfig, its certificate and etcd's data do not exist. */
  missingState: string[];
  /** Whether the kubelet's kubeconfig, its certificate or etcd's data exists. */
  hasState: boolean;
  manifestDirectory: string;
  /** The kubelet reads every file in the directory, whatever its extension, unless the name starts with a dot. */
  manifests: ManifestFile[];
  /** By path, for the files that a repair may change: a SHA-256, `missing` or `link`. */
  files?: Record<string, string>;
}

export interface UnitSettings {
  /** As in `systemctl is-enabled`: `enabled`, `disabled`, `masked`, `not-found`. */
  unitFile?: string;
  configFile?: string;
  cgroupDriver?: string;
}

interface Listener {
  port: number;
  /** The process name, which the kernel shortens to 15 characters. */
  process: string;
  pid: number;
}

export interface ManifestFile {
  path: string;
  /** The pod that it defines, if that is a control plane component. */
  component?: Component;
  /** Why the file does not define a pod, worded to follow the file's name: `is empty`. */
  error?: string;
  /** Absent if cpr does not understand how the manifest starts the component. */
  settings?: PodSettings;
}

/** The settings of a static pod. Flag values are included only if they cannot be secret. */
export interface PodSettings {
  image: string;
  flags: string[];
  /**
   * The flags whose value is a path. `hostPath` is set only if a volume maps the path to a different one on the host.
   * `exists` says whether the file exists on the host.
   */
  paths: {
    flag: string;
    path: string;
    hostPath?: string | undefined;
    isMounted: boolean;
    exists?: boolean | undefined;
  }[];
  /** The IP addresses that etcd binds to, except loopback and wildcard ones. */
  bindAddresses: string[];
  etcdServers: string[];
  probes: { probe: string; port: number }[];
  memoryLimit?: string;
}

/** Why a program cannot start or keep running, in the terms that a repair needs. */
export type Misconfiguration =
  | UnitMisconfiguration
  | (PodMisconfiguration & { component: Component })
  | { kind: 'address-changed'; file: string; from: string; to: string }
  | { kind: 'peer-url-stale'; memberId: string; listed: string[]; configured: string[] };

export type UnitMisconfiguration =
  | { kind: 'unit-stopped' | 'unit-disabled' | 'unit-masked' | 'storage-damaged'; unit: string }
  | { kind: 'swap-enabled'; devices: string[] }
  | { kind: 'unit-flag-rejected'; unit: string; flag: string; file: string }
  | { kind: 'unit-gate-unknown'; unit: string; gate: string }
  | { kind: 'resolv-conf-missing'; unit: string; file: string; path: string }
  | { kind: 'node-name-changed'; unit: string; name: string; hostname: string }
  | { kind: 'endpoint-unresolved'; unit: string; name: string; port: number }
  | {
      kind: 'unit-config-invalid' | 'cri-disabled' | 'checkpoint-rejected' | 'server-changed';
      unit: string;
      file: string;
    }
  | { kind: 'cgroup-driver-mismatch'; unit: string; file: string; kubelet: string; runtime: string }
  | { kind: 'static-pod-path'; file: string; path: string; expected: string };

/** `file` is the manifest. */
export type PodMisconfiguration = { file: string } & (
  | { kind: 'manifest-duplicated'; copies: string[] }
  | { kind: 'manifest-invalid'; error: string }
  | { kind: 'manifest-missing' | 'settings-rejected' | 'encryption-key-missing' }
  | { kind: 'gate-unknown'; gate: string }
  /** `path` is set if the error does not name the flag, but only the file that the flag points to. */
  | { kind: 'flag-rejected'; flag: string; path?: string }
  | {
      kind: 'path-not-mounted' | 'path-missing' | 'etcd-certificate-rejected' | 'etcd-not-trusted';
      hostPath?: string;
      flag: string;
      path: string;
    }
  | { kind: 'image-unavailable'; image: string }
  | { kind: 'memory-limit'; limit: string }
  | { kind: 'probe-port'; probe: string; port: number }
  | ({ kind: 'port-in-use' } & Listener)
  | { kind: 'etcd-endpoint'; servers: string[]; port: number }
);

/** A program that fails on a master for a reason of its own. */
export interface ProgramFault {
  program: Program;
  misconfiguration?: Misconfiguration;
  /** The IDs of the differences that its repair reverts. */
  reverts?: string[];
  /** No error confirms that those differences are the cause. */
  isGuess?: true;
}
