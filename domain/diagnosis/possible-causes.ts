/** Lists of finding names that several findings share as possible causes. */

/** An etcd outage also takes down the API. */
export const withoutEtcd = ['MastersMoved', 'EtcdDataUnreadable', 'EtcdQuorumLost', 'EtcdNoLeader'];

/** Faults that prevent all kubelets from reporting node status to the API. */
export const cutOff = [
  'EtcdOutOfSpace',
  'WritesRefused',
  ...withoutEtcd,
  'ApiUnreachable',
  'ApiEndpointDown',
  'NodesLostTogether',
];

/** Rollouts that restart components on a master. */
export const restarts = ['MasterUpdating', 'EtcdRollOut', 'RevisionRollOut'];

/** Without a working kubelet, a static pod that exits is not restarted. */
export const withoutKubelet = ['KubeletStopped', 'KubeletHung', 'KubeletClientCredentialLost'];

/** Faults that take down a master or one of its components. */
export const nodeFaults = [
  ...restarts,
  'ClusterWasOff',
  'NodeUnreachable',
  ...withoutKubelet,
  'ContainerRuntimeHung',
  'KubeletCutOff',
  'KubeletAuthenticationFault',
  'AdminCredentialOnNode',
  'NodeNotReady',
  'EtcdSplit',
  'EtcdMemberAddressChanged',
  'EtcdMemberDataLost',
  'EtcdMemberDataCorrupt',
  'EtcdMemberCertificateBroken',
  'EtcdMemberManifestBroken',
  'EtcdMemberNotRejoined',
  'EtcdMemberUnhealthy',
  'ApiServerUnhealthy',
];
