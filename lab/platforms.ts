/**
 * The platform around the control plane: none, or OpenShift's objects with stand-in operators. The etcd operator's
 * quorum guard blocks all of its operations in 4.16, and only new revisions on the main branch.
 */
export const PLATFORMS = ['none', '4.16', 'main'] as const;
export type Platform = (typeof PLATFORMS)[number];

/** The cluster-etcd-operator implementation. `none` runs no operator, so that a real one can take over. */
export const ETCD_OPERATORS = ['stand-in', 'none'] as const;
export type EtcdOperator = (typeof ETCD_OPERATORS)[number];
