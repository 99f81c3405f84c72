/** A health check allows a minute for each of its three observations, and needs all three if etcd has lost quorum. */
export const DIAGNOSIS_MINUTES = 3;
