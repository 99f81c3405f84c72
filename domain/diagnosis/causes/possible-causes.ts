import { type FindingCode, findingCodes, findings } from '../finding.ts';
import { etcdMemberFaults } from '../findings/etcd/member.ts';
import { dependenciesOnMasters, type Part, withDependencies } from './parts.ts';

const expired = 'ControlPlaneCertificatesExpired';
const invalid = 'ControlPlaneCertificateInvalid';
const rollouts: FindingCode[] = ['MasterUpdating', 'EtcdRollOut', 'RevisionRollOut'];
/**
 * These findings explain a member fault, so that no member repair is proposed. A member that formed a separate cluster
 * only appears to have been removed, and no runbook repairs a machine with an unknown host key.
 */
const hidesMember: FindingCode[] = ['EtcdSplit', 'HostKeyRejected'];
/** These keep the kubelet from replacing a static pod. */
const blocksPodUpdates: FindingCode[] = ['KubeletClientCredentialLost', 'NodeNotReady'];

/** The causes that do not follow from the graph in `parts.ts`. Add a row only if a recorded outage needs it. */
const specialCauses: Partial<Record<FindingCode, FindingCode[]>> = {
  // Reaching the masters.
  ClusterUnreachable: ['HostKeyRejected'],
  NodeUnreachable: [
    'ClusterUnreachable',
    'HostKeyRejected',
    'MastersMoved',
    'EtcdMemberAddressChanged',
    'MasterUpdating',
    'ContainerRuntimeFailing',
  ],
  ConnectionFailing: [expired, 'MastersMoved', 'KubeletHung', ...rollouts, ...etcdMemberFaults],
  ApiEndpointDown: [expired, 'EndpointPodFailing'],
  ApiUnreachable: ['ClusterUnreachable', 'EndpointPodFailing'],

  // Certificates.
  [expired]: ['ClockSkew'],
  [invalid]: ['ClockSkew', 'ClusterWasOff', 'EtcdMemberCertificateBroken'],
  ClusterWasOff: [expired],
  CertificateRequestsWaiting: ['EtcdOutOfSpace', 'WritesRefused', 'ClusterWasOff'],
  KubeletCertificateEnding: [expired, 'ClusterWasOff', 'CertificateRequestsWaiting', 'SignerDown'],
  KubeletClientCredentialLost: [expired, 'ClusterWasOff', 'UnitBlocked'],
  KubeletAuthenticationFault: [expired, 'ClusterWasOff', 'UnitBlocked'],

  // Kubelets and runtimes.
  UnitBlocked: ['MasterUpdating'],
  ContainerRuntimeHung: ['UnitBlocked', 'ContainerRuntimeFailing'],
  KubeletStopped: [
    expired,
    'MasterUpdating',
    'UnitBlocked',
    'ContainerRuntimeFailing',
    'KubeletCrashLooping',
  ],
  MachineAddressStale: ['NodeAddressMisselected'],
  KubeletCutOff: ['MasterUpdating', 'EndpointPodFailing'],
  StaticPodMisconfigured: [invalid],
  PodLogsUnavailable: ['CertificateRequestsWaiting', 'KubeletCertificateEnding'],
  WorkersNotReady: ['ClusterWasOff'],

  // etcd.
  EtcdAddressesUnreached: ['MastersMoved'],
  EtcdDataUnreadable: ['MasterReset'],
  // A renamed machine refuses every inspection of its etcd member, so its name must be repaired before a restore.
  EtcdQuorumLost: ['NodeNameChanged'],
  EtcdNoLeader: ['EtcdDiskSlow', 'ConnectionFailing'],
  EtcdMemberAddressChanged: ['EtcdSplit', 'MastersMoved'],
  EtcdMemberDataLost: hidesMember,
  EtcdMemberDataCorrupt: hidesMember,
  EtcdMemberCertificateBroken: [...hidesMember, expired],
  EtcdMemberManifestBroken: hidesMember,
  EtcdMemberNotRejoined: hidesMember,
  EtcdMemberUnhealthy: [
    'EtcdOutOfSpace',
    'EtcdDataInconsistent',
    'EtcdDiskSlow',
    'EtcdAddressesUnreached',
    ...blocksPodUpdates,
  ],
  BackupOverdue: ['BackupFailed'],

  // The API, and what uses it.
  ApiServerUnhealthy: blocksPodUpdates,
  ApiRequestsFailing: ['ClockSkew', invalid, 'EtcdSplit', 'ServiceAccountKeysDiffer', ...rollouts],
  WritesRefused: ['EtcdDataInconsistent', 'AdmissionFailing'],
  NodesLostTogether: ['AdmissionFailing'],
  AdmissionFailing: ['EtcdOutOfSpace'],
  ConversionWebhookFailing: ['NodesLostTogether'],
  AggregatedApiUnavailable: ['NodesLostTogether'],
  SignerDown: [invalid, 'RenewedCertificatesNotLoaded'],
  SchedulerDown: [invalid, 'RenewedCertificatesNotLoaded'],
  RightsMissing: ['DefaultPermissionsMissing'],
  ComponentErrors: ['AggregatedApiUnavailable'],
  UpdateStuck: ['SignerDown', 'SchedulerDown', 'ConfigurationStuck'],
  OperatorDegraded: ['EtcdMemberWithoutNode', 'ConfigurationStuck', 'UpdateStuck'],

  // Archives.
  NodeStatusStale: [invalid, 'EtcdOutOfSpace', 'ClusterWasOff'],
  GatherFailed: [
    invalid,
    'NodeStatusStale',
    'ClusterWasOff',
    'PodLogsUnavailable',
    'SignerDown',
    'SchedulerDown',
  ],
};

/** The findings that explain this one, if they are on the same node or cluster-wide. */
export function possibleCausesOf(code: FindingCode): FindingCode[] {
  const { symptomOf, breaks } = findings[code];
  const derived = symptomOf ? findingsThatBreak(withDependencies(symptomOf)) : [];
  // If two findings break the same part, only the one that is listed first in `finding.ts` can cause the other.
  const isDeeper = (other: FindingCode) =>
    findings[other].breaks !== breaks || findingCodes.indexOf(other) < findingCodes.indexOf(code);
  return [...derived.filter(isDeeper), ...(specialCauses[code] ?? [])];
}

/** The findings that explain this cluster-wide one, if they are on enough masters. */
export function possibleCausesOnMastersOf(code: FindingCode): FindingCode[] {
  const { symptomOf } = findings[code];
  return [...possibleCausesOf(code), ...findingsThatBreak(symptomOf ? dependenciesOnMasters(symptomOf) : [])];
}

function findingsThatBreak(parts: Part[]): FindingCode[] {
  return findingCodes.filter((code) => parts.some((part) => findings[code].breaks === part));
}
