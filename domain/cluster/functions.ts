import type { ControlPlaneCertificate } from './host/host.ts';
import type { Reading } from './reading.ts';

/** Cluster-wide evidence for a diagnosis and for scripted runbooks. */
export interface ControlPlaneFunctions {
  scheduler: Reading<LeaderLease>;
  /** Only the aggregated APIs that are not available. */
  unavailableApis: Reading<UnavailableApi[]>;
  /** Recent Warning events, newest first. Only read if something is wrong. */
  events: Reading<WarningEvent[]>;
  /** Known only in an archive. */
  alerts?: Reading<Alert[]>;
  /** Set in an archive, and for custom runbooks. */
  certificates?: Reading<ControlPlaneCertificate[]>;
  /** Why `oc adm must-gather` could not run its collection pod. */
  gatherError?: Reading<string>;
}

export interface LeaderLease {
  leaseHolder: string;
  leaseRenewedAt: string;
  leaseDurationSeconds: number;
}

export interface UnavailableApi {
  /** `v1beta1.metrics.k8s.io` */
  name: string;
  message: string;
  since?: string;
}

export interface WarningEvent {
  /** `Pod openshift-etcd/etcd-master-0` */
  object: string;
  reason: string;
  message: string;
  count: number;
  lastAt: string;
}

export interface Alert {
  name: string;
  severity: string;
  /** The instance, node or pod that it is about; empty if none. */
  target: string;
}
