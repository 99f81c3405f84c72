import type { Health } from '../health.ts';
import type { KubeletUnit } from '../kubelet/evidence.ts';
import type { HostChanges } from './changes.ts';
import type { HostConfiguration } from './configuration.ts';
import type { Component } from './programs.ts';

/** A master's resources, units and probe results. Source: `activities/cluster/scripts/observe-host.sh`. */
export interface HostState {
  /** The node's clock minus the cpr worker's. A range, because the time spent in transit is unknown. */
  clockAheadMs: { min: number; max: number };
  fileSystems: FileSystem[];
  /** A file system did not respond, or the location of etcd's data is unknown. */
  hasUnmeasuredDisk?: true;
  memory?: { totalBytes: number; availableBytes: number };
  /** The Node's pressure conditions that are True, such as `DiskPressure`. */
  pressure: string[];
  /** The Node could not be read, so `pressure` is empty. */
  hasUnknownPressure?: true;
  /** `etcd`: only if it runs under systemd. */
  units: { kubelet: HostUnit; runtime: HostUnit; etcd?: HostUnit };
  /** The health endpoints of the controller manager and the scheduler. */
  health: Partial<Record<Component, Health>>;
  /** The failing checks of the API server's `/readyz`. */
  failingReadyChecks: string[];
  /** A read of the Node through the local API server. Absent without a usable kubelet certificate or a response. */
  localRead?: Health;
  /** A write through the local API server that changes nothing. Absent if the Node could not be read. */
  write?: WriteProbe;
  /** The subjects to which the local API server denies an essential permission. Absent if there are none. */
  unauthorized?: Subject[];
  /**
   * The role of each port, from this master's manifests. Older scripts omit it, and `controlPlanePorts` then applies.
   */
  ports?: Record<number, PortRole>;
  /** The control plane ports that are open on this master. */
  listening: number[];
  /** The control plane ports that the firewall closes. Only read if no other master was probed. */
  blockedPorts?: BlockedPort[];
  /** Connections to the other masters. Empty if the local etcd member did not list them. */
  connections: Connection[];
  /** Dry-run pod creations through the local API server. Empty if the kubelet has no usable certificate. */
  admission: AdmissionProbe[];
  certificates: ControlPlaneCertificate[];
  /** Fingerprints of the keys that verify service account tokens. Only on kubeadm, and only if all were read. */
  serviceAccountKeys?: string[];
  /** etcd's `--initial-advertise-peer-urls`, where the manifest has that flag. */
  peerUrls?: string[];
  /** Only read if a unit, a container or a probe has failed. */
  configuration?: HostConfiguration;
  /** Read together with `configuration`, and if the Node is not Ready. */
  changes?: HostChanges;
  /** Why the last attempt to record the configuration failed. */
  recordError?: string;
}

export interface FileSystem {
  /** The directories on this file system that the control plane needs. */
  paths: string[];
  totalBytes: number;
  freeBytes: number;
  /** Zero if the file system allocates inodes dynamically. */
  totalInodes: number;
  freeInodes: number;
  /** Those of `paths` that are not writable. */
  readOnly: string[];
  /** The largest files, or the directories with the most files. Only read if space or inodes are low. */
  largest?: string;
  /** Files that are safe to lose, oldest first. Only read if space is low. */
  removable?: RemovableFile[];
}

/** A rotated log, an archived journal, a core dump, a downloaded package or a dangling image. */
export interface RemovableFile {
  /** For an image, `sha256:` and its ID. */
  path: string;
  bytes: number;
}

export interface HostUnit extends KubeletUnit {
  name: string;
  /** Failed exits in the last five minutes. Only counted if the unit is down or has just started. */
  recentFailures: number;
  /** The last exit status, as systemd logs it: `status=1/FAILURE`. */
  lastExit?: string;
  /** The log line that explains that exit. */
  error?: string;
}

export type PortRole = 'etcd client' | 'etcd peer' | 'API server' | 'kubelet';

/** The default ports and their roles. */
export const controlPlanePorts: Record<number, PortRole> = {
  2379: 'etcd client',
  2380: 'etcd peer',
  6443: 'API server',
  10250: 'kubelet',
};

export interface BlockedPort {
  port: number;
  /** The rule that closes the port, as `iptables -S` prints it. */
  rule: string;
  /** True if the port is closed to the master itself, and false if it is closed to all other hosts. */
  isLocal: boolean;
}

export interface Connection {
  to: string;
  port: number;
  /** Absent if the connection works. `stalled`: TCP connected, but no response arrived. */
  failure?: { kind: 'refused' | 'unreachable' | 'tls' | 'stalled'; error: string };
}

export const subjects = ['scheduler', 'controllers', 'administrators'] as const;
export type Subject = (typeof subjects)[number];

export interface WriteProbe {
  /** `failed`: etcd rejected the write. `denied`: admission rejected it. `unknown`: the request reached neither. */
  outcome: 'works' | 'failed' | 'denied' | 'timed out' | 'unknown';
  message: string;
}

export interface AdmissionProbe {
  namespace: string;
  /** `denied`: admission works, and rejected the pod. `unknown`: the request did not get as far as admission. */
  outcome: 'admitted' | 'denied' | 'failed' | 'timed out' | 'unknown';
  /** The API server's error. */
  message: string;
}

export interface ControlPlaneCertificate {
  /** The file, or the Secret in an archive. */
  name: string;
  /** Absent if the file contains no certificate. */
  validity?: { notBefore: string; notAfter: string };
  /** Its name in `kubeadm certs renew`, a CA's name, or `kubelet`. This and the next two are set only on kubeadm. */
  role?: string;
  /** ISO 8601, by the node's clock. */
  modifiedAt?: string;
  /** `local CA`: the CA for its role, whose key is on the node. */
  signedBy?: 'local CA' | 'CA without key' | 'another CA';
}
