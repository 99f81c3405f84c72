import type { Lab } from '../handle.ts';
import {
  allAddressesChanged,
  etcdAddressChange,
  etcdAddressChangeFast,
  etcdAddressChangeMidRollout,
} from './etcd/address-change.ts';
import { etcdBadCertificate, etcdBadManifest } from './etcd/bad-files.ts';
import { etcdDataCorrupt, etcdDataLost } from './etcd/data.ts';
import { etcdFull, etcdFullOfObjects } from './etcd/full.ts';
import { etcdLearnerLeft, etcdMemberStopped, etcdNoSpace } from './etcd/obstacles.ts';
import { etcdAllCorrupt, etcdQuorumLost, powerCutOneDisk, powerCutTwoDisks } from './etcd/outage.ts';
import { etcdSplit } from './etcd/split.ts';
import type { Fault } from './fault.ts';
import { kubeadmFaults, kubeadmQuorumFaults } from './kubeadm/index.ts';
import { apiConnectionFrozen, apiUnreachableFaults } from './kubelet/api-unreachable.ts';
import {
  bootstrapAbsent,
  bootstrapRejected,
  bootstrapSecretMissing,
} from './kubelet/bootstrap-credential.ts';
import { allMastersExpired, allMastersOff, clusterOff, kubeletCertificates } from './kubelet/certificates.ts';
import {
  foreignCsr,
  nodesWithStaleRequests,
  rivalCsr,
  workerRequestPending,
} from './kubelet/foreign-csrs.ts';
import { kubeletAdminIdentity, kubeletAnonymous } from './kubelet/identity.ts';
import { kubeletRequestsPending, kubeletServingPending, signerStopped } from './kubelet/pending-csrs.ts';
import { kubeletBusy, kubeletMasked, kubeletStopped } from './kubelet/unit.ts';
import { apiEndpointDown, apiEndpointFlapping, endpointFlaky, endpointOnNode } from './node/endpoint.ts';
import { kubeletHung, nodeFrozen, nodeOff, runtimeHung, sshClosed } from './node/unresponsive.ts';
import { operatorReports } from './platform/operators.ts';
import { hostStates, machineStatusStuck, platformStates } from './platform/platform-objects.ts';
import { installerPodPending, metal3Stuck } from './platform/stuck-pods.ts';
import { randomEdit } from './random/random-edit.ts';
import { machineConfigDrift } from './rhcos/drift.ts';
import { rhcosOutages } from './rhcos/outages.ts';

export type { Fault } from './fault.ts';

/** The faults of the OpenShift-like labs. */
export const faults: readonly Fault[] = [
  kubeletAnonymous,
  kubeletStopped,
  kubeletMasked,
  kubeletHung,
  runtimeHung,
  apiConnectionFrozen,
  kubeletBusy,
  ...apiUnreachableFaults,
  ...kubeletCertificates,
  kubeletRequestsPending,
  kubeletServingPending,
  workerRequestPending,
  kubeletAdminIdentity,
  allMastersExpired,
  allMastersOff,
  clusterOff,
  nodesWithStaleRequests,
  bootstrapRejected,
  bootstrapAbsent,
  bootstrapSecretMissing,
  sshClosed,
  signerStopped,
  rivalCsr,
  foreignCsr,
  installerPodPending,
  metal3Stuck,
  endpointOnNode,
  endpointFlaky,
  apiEndpointDown,
  apiEndpointFlapping,
  etcdMemberStopped,
  etcdQuorumLost,
  etcdAllCorrupt,
  powerCutOneDisk,
  powerCutTwoDisks,
  etcdSplit,
  etcdAddressChange,
  etcdAddressChangeFast,
  etcdAddressChangeMidRollout,
  allAddressesChanged,
  etcdDataLost,
  etcdDataCorrupt,
  etcdBadCertificate,
  etcdBadManifest,
  etcdLearnerLeft,
  etcdNoSpace,
  etcdFull,
  etcdFullOfObjects,
  machineStatusStuck,
  ...platformStates,
  ...operatorReports,
  ...hostStates,
  nodeOff,
  nodeFrozen,
];

const rhcosFaults: readonly Fault[] = [...rhcosOutages, machineConfigDrift, randomEdit];

export type LabShape = Pick<Lab, 'platform' | 'masters'> & Partial<Pick<Lab, 'runtime'>>;

/** The faults of this lab. Without a lab: the faults of all labs, each name once. */
export function faultsOf(lab?: LabShape): readonly Fault[] {
  const kubeadm = [...kubeadmFaults, ...(lab?.masters.length === 1 ? [] : kubeadmQuorumFaults)];
  if (lab?.platform === 'kubeadm') return kubeadm;
  const openShift = lab && lab.runtime !== 'cri-o' ? faults : [...faults, ...rhcosFaults];
  if (lab) return openShift;
  return [...openShift, ...kubeadm.filter(({ name }) => !openShift.some((fault) => fault.name === name))];
}

/** The faults of this lab that always have the same symptom. */
export function predictableFaultsOf(lab: LabShape): readonly Fault[] {
  return faultsOf(lab).filter((fault) => fault !== randomEdit);
}

/** Why a known fault cannot be injected into this node of this lab, or undefined if it can. */
export function whyNotApplicable(lab: LabShape, name: string, node: string): string | undefined {
  const isNamed = (fault: Fault) => fault.name === name;
  const fault = faultsOf(lab).find(isNamed);
  if (fault) return (fault.onlyOn ?? node) === node ? undefined : `${name} applies only to ${fault.onlyOn}.`;
  if (lab.platform !== 'kubeadm' && rhcosFaults.some(isNamed))
    return `${name} needs a lab with --runtime cri-o.`;
  if (lab.platform !== 'kubeadm') return `${name} applies only to the kubeadm lab.`;
  return kubeadmQuorumFaults.some(isNamed)
    ? `${name} needs three masters, and this lab has one.`
    : `${name} applies only to the OpenShift-like labs.`;
}

/**
 * Throws an error that lists all faults if the name is unknown. The result runs the implementation for the lab that it
 * is given, and throws if that lab has none.
 */
export function faultNamed(name: string): Fault {
  const named = (lab?: LabShape) => faultsOf(lab).find((candidate) => candidate.name === name);
  const fault = named();
  if (!fault) {
    const names = faultsOf().map((known) => known.name);
    throw new Error(`Unknown fault ${name}. Available faults: ${names.join(', ')}.`);
  }
  const forLab =
    (action: 'break' | 'healByForce'): Fault['break'] =>
    async (lab, node, options) => {
      const why = whyNotApplicable(lab, name, node);
      if (why !== undefined) throw new Error(why);
      await named(lab)?.[action](lab, node, options);
    };
  return { ...fault, break: forLab('break'), healByForce: forLab('healByForce') };
}
