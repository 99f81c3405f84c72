/** Lists of finding names that several findings share as possible causes. */

/** An etcd outage also takes down the API. Expired certificates take down both. */
export const etcdOutages = [
  'ControlPlaneCertificatesExpired',
  'MastersMoved',
  'EtcdStartedEmpty',
  'EtcdDataUnreadable',
  'EtcdQuorumLost',
  'EtcdNoLeader',
];

/** Faults that prevent all kubelets from reporting node status to the API. */
export const apiOutages = [
  'EtcdOutOfSpace',
  'EtcdDataInconsistent',
  'WritesRefused',
  ...etcdOutages,
  'ApiUnreachable',
  'ApiEndpointDown',
  'NodesLostTogether',
  'AdmissionFailing',
  'ApiRequestsFailing',
];

/** Rollouts that restart components on a master. */
export const restarts = ['MasterUpdating', 'EtcdRollOut', 'RevisionRollOut'];

/** Without a working kubelet, a static pod that exits is not restarted. */
export const kubeletOutages = [
  'KubeletCrashLooping',
  'KubeletStopped',
  'KubeletHung',
  'KubeletClientCredentialLost',
];

export const hostFaults = ['DiskFull', 'DiskReadOnly', 'NodeUnderPressure'];

export const runtimeOutages = ['ContainerRuntimeFailing', 'ContainerRuntimeHung'];

/** Faults that keep a static pod from starting. */
export const startFailures = [
  ...hostFaults,
  ...runtimeOutages,
  'KubeletCrashLooping',
  'KubeletStopped',
  'StaticPodMisconfigured',
];

/** The faults that EtcdRecovery repairs. */
export const etcdMemberFaults = [
  'EtcdMemberAddressChanged',
  'EtcdMemberDataLost',
  'EtcdMemberDataCorrupt',
  'EtcdMemberCertificateBroken',
  'EtcdMemberManifestBroken',
  'EtcdMemberNotRejoined',
] as const;

/** Faults that take down a master or one of its components. */
export const nodeFaults = [
  ...restarts,
  ...hostFaults,
  'ClockSkew',
  'ClusterWasOff',
  'ControlPlaneCertificateInvalid',
  'NodeUnreachable',
  'NodeDeleted',
  ...kubeletOutages,
  ...runtimeOutages,
  'KubeletCutOff',
  'KubeletAuthenticationFault',
  'AdminCredentialOnNode',
  'NodeNotReady',
  'ConnectionFailing',
  'EtcdSplit',
  ...etcdMemberFaults,
  'EtcdMemberUnhealthy',
  'ApiServerUnhealthy',
];

/** Every fault that an operator or a running component can report as an error of its own. */
export const deeperFaults = [...apiOutages, ...nodeFaults, 'SignerDown', 'SchedulerDown', 'StaticPodFailing'];
