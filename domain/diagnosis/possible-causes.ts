/** Lists of finding names that several findings share as possible causes. */

/** An etcd outage also takes down the API. */
export const etcdOutages = ['MastersMoved', 'EtcdDataUnreadable', 'EtcdQuorumLost', 'EtcdNoLeader'];

/** Faults that prevent all kubelets from reporting node status to the API. */
export const apiOutages = [
  'EtcdOutOfSpace',
  'WritesRefused',
  ...etcdOutages,
  'ApiUnreachable',
  'ApiEndpointDown',
  'NodesLostTogether',
];

/** Rollouts that restart components on a master. */
export const restarts = ['MasterUpdating', 'EtcdRollOut', 'RevisionRollOut'];

/** Without a working kubelet, a static pod that exits is not restarted. */
export const kubeletOutages = ['KubeletStopped', 'KubeletHung', 'KubeletClientCredentialLost'];

/** Faults that take down a master or one of its components. */
export const nodeFaults = [
  ...restarts,
  'ClusterWasOff',
  'NodeUnreachable',
  ...kubeletOutages,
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
