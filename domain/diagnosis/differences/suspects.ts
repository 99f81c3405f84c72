import { components, type Program } from '../../cluster/host/programs.ts';
import type { MasterObservation, Observation } from '../../cluster/observation.ts';
import { isReset } from '../configuration/machine.ts';
import { isStorageError } from '../configuration/runtime-state.ts';
import type { Finding, FindingCode } from '../finding.ts';
import { faultsIn } from '../repairs/faults.ts';

type Table = Partial<Record<FindingCode, readonly Program[]>>;

/** Findings that say what fails, but not why. Any difference may explain them. */
const symptoms: Table = {
  ContainerRuntimeFailing: ['runtime'],
  KubeletCrashLooping: ['kubelet'],
  KubeletCutOff: ['kubelet'],
  NodeNotReady: ['kubelet', 'runtime'],
  MirrorPodMissing: ['kubelet', ...components],
  PodLogsUnavailable: ['kubelet', 'kube-apiserver'],
  EtcdQuorumLost: ['etcd'],
  EtcdNoLeader: ['etcd'],
  EtcdMemberUnhealthy: ['etcd'],
  ApiServerUnhealthy: ['kube-apiserver'],
  ApiRequestsFailing: ['kube-apiserver'],
  ApiUnreachable: ['kube-apiserver'],
  WritesRefused: ['kube-apiserver'],
  NodesLostTogether: ['kube-apiserver'],
  SignerDown: ['kube-controller-manager'],
  SchedulerDown: ['kube-scheduler'],
  StaticPodFailing: components,
  StaticPodMisconfigured: ['kubelet'],
  ComponentErrors: components,
};

/** Findings with an explanation of their own. Only a difference that is certain to be a fault replaces it. */
const explained: Table = {
  UnitBlocked: ['kubelet', 'runtime'],
  ConfigurationStuck: ['kubelet', 'runtime'],
  ContainerRuntimeHung: ['runtime'],
  KubeletStopped: ['kubelet'],
  KubeletHung: ['kubelet'],
  KubeletClientCredentialLost: ['kubelet'],
  KubeletAuthenticationFault: ['kubelet'],
  EtcdStartedEmpty: ['etcd'],
  EtcdSplit: ['etcd'],
  EtcdDataUnreadable: ['etcd'],
  EtcdMemberDataLost: ['etcd'],
  EtcdMemberManifestBroken: ['etcd'],
  EtcdMemberCertificateBroken: ['etcd'],
  EtcdMemberAddressChanged: ['etcd'],
  EtcdPeerUrlStale: ['etcd'],
  MastersMoved: ['etcd'],
  ConnectionFailing: ['etcd', 'kube-apiserver', 'kubelet'],
  ApiEndpointDown: ['kube-apiserver'],
  AdmissionFailing: ['kube-apiserver'],
  PodsDenied: ['kube-apiserver'],
  ServiceAccountKeysDiffer: ['kube-apiserver'],
  ControlPlaneCertificateInvalid: [...components, 'kubelet'],
};

/** The programs on this master whose configuration may explain a cause. Empty if it has nothing to do with one. */
export function suspectsOf(cause: Finding, master: MasterObservation): readonly Program[] {
  const listed = symptoms[cause.code] ?? explained[cause.code];
  if (!listed || cause.endsByItself || (cause.node ?? master.name) !== master.name) return [];
  // A master that was reset lacks every file, and must join again whichever of them is restored.
  if (isReset(master)) return [];
  if (cause.code === 'ConfigurationStuck' && cause.node === undefined) return [];
  const blamed = cause.misconfiguration ? faultsIn(cause, master).map(({ program }) => program) : [];
  if (blamed.length > 0) return blamed;
  return cause.program ? [cause.program] : listed;
}

/** These misconfigurations identify one file or process, so another difference is unlikely to be the reason. */
const specificKinds = new Set(['path-missing', 'port-in-use', 'encryption-key-missing', 'swap-enabled']);

export function isExplained({ code, misconfiguration, errors = [] }: Finding): boolean {
  if (code === 'ContainerRuntimeFailing' && errors.some(({ fact }) => isStorageError(fact))) return true;
  return code in explained || specificKinds.has(misconfiguration?.kind ?? '');
}

export function mastersToCompare(observation: Observation, causes: Finding[]): MasterObservation[] {
  // kubeadm changes the files during an upgrade.
  if (observation.installation?.isUpgrading) return [];
  return observation.masters.filter(
    (master) => master.host?.known && causes.some((cause) => suspectsOf(cause, master).length > 0),
  );
}
