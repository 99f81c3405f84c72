import type { Program } from './programs.ts';

/** What changed on a master since it last worked. Source: `activities/cluster/host/changes/`. */
export interface HostChanges {
  record: ConfigurationRecord;
  current: MachineFacts;
  /** Sorted by path. */
  files: FileChange[];
  /** Recent entries of the package log about Kubernetes, the runtime and the kernel, oldest first. */
  packages: PackageChange[];
  /** Why `files` may be incomplete. */
  incomplete?: string;
}

/** The last known good configuration, which scheduled health checks keep on the node. */
export type ConfigurationRecord =
  | { state: 'absent' }
  | { state: 'damaged'; why: string }
  | { state: 'present'; generation: string; at: string; facts: MachineFacts };

/** A field is absent if it could not be read. */
export interface MachineFacts {
  /** The version of each installed binary, and the image in each component's manifest. */
  versions: Partial<Record<Program | 'kubeadm', string>>;
  hostname?: string;
  /** The machine's addresses, except loopback and link-local ones. */
  addresses?: string[];
  /** The swap files and partitions in use. */
  swap?: string[];
}

/** `unit`: a unit file or drop-in, which systemd must reload. `credential`: a certificate, key or token file. */
export type FileRole =
  | 'manifest'
  | 'unit'
  | 'environment'
  | 'configuration'
  | 'kubeconfig'
  | 'credential'
  | 'encryption configuration';

export interface FileChange {
  path: string;
  /** Empty for a file in the manifests directory that defines no control plane component. */
  readBy: Program[];
  role: FileRole;
  /** `added` is only known from a record. Without a baseline, `modified` means that the file was written recently. */
  change: 'modified' | 'added' | 'removed';
  /** When the file was last written or moved into place, by the node's clock. Absent if it was removed. */
  at?: string;
  /** The hash of the current content, or `missing`, or `unknown` if the file is too large or unreadable. */
  sha256: string;
  isSymbolicLink: boolean;
  /** From the baseline to the current file, redacted. Each line starts with `-` or `+`. Absent if it is withheld. */
  diff?: string[];
  baseline?: Baseline;
  /** Why the baseline must not be restored, as a clause: `it would downgrade etcd`. */
  rollbackBlocker?: string;
}

export interface Baseline {
  origin: 'record' | 'kubeadm backup' | 'another master';
  /** `missing` if the file was added. */
  sha256: string;
  /** A regular file on this node with that hash, and the original's mode and owner. */
  copy?: string;
  /** The master that has the file, if the origin is another master. */
  node?: string;
  /** The version or image of the first program in `readBy` when it ran with this content. */
  ranWith?: string;
}

export interface PackageChange {
  name: string;
  at: string;
  /** Absent if the package was installed, or the log does not say. */
  from?: string;
  /** Absent if the package was removed. */
  to?: string;
}
