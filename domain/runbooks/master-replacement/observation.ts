import type { EtcdMaster, EtcdObservation } from '../../cluster/etcd/observation.ts';
import type { MasterSettings, NewMachine } from '../../cluster/host/new-machine.ts';
import type { MasterEntry } from '../../cluster/master-entry.ts';
import { type Reading, valueOf } from '../../cluster/reading.ts';
import type { DecisionInput } from '../../run/runbook.ts';
import type { ProvisionObservation } from './openshift/observation.ts';

export interface ReplacementObservation extends EtcdObservation {
  /** Absent if no master was named and none is blank, or if the inventory lacks the named one. */
  old?: OldMaster;
  /** Only on kubeadm. */
  join?: JoinObservation;
  /** Only on OpenShift. */
  provision?: ProvisionObservation;
  /** A rescue has no inventory, and no worker that keeps running. */
  isRescue: boolean;
}

export interface OldMaster {
  name: string;
  entry: MasterEntry;
  nodeUid: Reading<{ uid?: string }>;
}

export interface JoinObservation {
  source: Reading<JoinSource>;
  /** Unknown if `source` is unknown. */
  candidate: Reading<Candidate | UnconfirmedKey>;
}

/** The master whose files and settings the new one gets. */
export interface JoinSource {
  node: string;
  settings: MasterSettings;
  /** The files to copy. */
  shared: string[];
  /** The hash of the shared files and the manifests. */
  sha256: string;
  /** Whether its Node has the control plane taint. */
  isTainted: boolean;
  /** Why kubeadm cannot safely add a master to this cluster. */
  obstacle?: string;
}

export interface Candidate {
  name: string;
  entry: MasterEntry;
  machine: NewMachine;
  /** Another Node already has this machine's name. */
  isNameTaken: boolean;
  /** The state of this machine's ports, as probed from the source master. */
  inbound: NewMachine['ports'];
}

export interface UnconfirmedKey {
  address: string;
  fingerprint: string;
  /** Prints the fingerprint on the machine. */
  command: string;
}

/** The machine responds, and has neither etcd's manifest nor its data. */
export function hasNoEtcd({ host }: EtcdMaster): boolean {
  const { manifest, data } = valueOf(host) ?? {};
  return manifest?.state === 'missing' && (data?.state === 'missing' || data?.state === 'empty');
}

export type ReplacementDecision = DecisionInput<ReplacementObservation>;
