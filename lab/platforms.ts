/**
 * The platform around the control plane: OpenShift's layout alone (`none`), with OpenShift's objects and stand-in
 * operators, or a cluster that kubeadm installs. The etcd operator's quorum guard blocks all of its operations in 4.16,
 * and only new revisions on the main branch.
 */
export const PLATFORMS = ['none', '4.16', 'main', 'kubeadm'] as const;
export type Platform = (typeof PLATFORMS)[number];

export function hasOperators(platform: Platform): platform is '4.16' | 'main' {
  return platform === '4.16' || platform === 'main';
}

/** Only the kubeadm lab can have a single master. */
export const MASTER_COUNTS = [1, 3] as const;
export type MasterCount = (typeof MASTER_COUNTS)[number];

/** Only the kubeadm lab can run another version than the default. */
export const KUBERNETES_MINORS = ['1.29', '1.34', '1.37'] as const;
export type KubernetesMinor = (typeof KUBERNETES_MINORS)[number];
export const DEFAULT_KUBERNETES = '1.34';

/** The cluster-etcd-operator implementation. `none` runs no operator, so that a real one can take over. */
export const ETCD_OPERATORS = ['stand-in', 'none'] as const;
export type EtcdOperator = (typeof ETCD_OPERATORS)[number];
