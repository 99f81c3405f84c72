/** kubeadm's file layout on a master. All paths are absolute. */
export const KUBERNETES = '/etc/kubernetes';
export const PKI = `${KUBERNETES}/pki`;
export const ADMIN_CONF = `${KUBERNETES}/admin.conf`;
/** Exists only on the master that ran `kubeadm init`. */
export const SUPER_ADMIN_CONF = `${KUBERNETES}/super-admin.conf`;
export const AUDIT_POLICY = `${KUBERNETES}/audit-policy.yaml`;

/** The TLS files that etcdctl uses on a master. */
export const ETCD_CLIENT = {
  ca: `${PKI}/etcd/ca.crt`,
  cert: `${PKI}/etcd/healthcheck-client.crt`,
  key: `${PKI}/etcd/healthcheck-client.key`,
};
