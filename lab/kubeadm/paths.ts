import { etcdCredential, MANIFESTS } from '../cluster/node-files/paths.ts';
import type { Platform } from '../platforms.ts';
import { MASTERS } from '../settings.ts';

/** The master that runs `kubeadm init`. */
export const INIT_NODE = MASTERS[0];

/** kubeadm's file layout on a master. All paths are absolute. */
const KUBERNETES = '/etc/kubernetes';
export const PKI = `${KUBERNETES}/pki`;
export const ADMIN_CONF = `${KUBERNETES}/admin.conf`;
/** Exists only on the master that ran `kubeadm init`. */
export const SUPER_ADMIN_CONF = `${KUBERNETES}/super-admin.conf`;
/** The kubelet's kubeconfig. On OpenShift, this path is its configuration. */
export const KUBELET_CONF = `${KUBERNETES}/kubelet.conf`;
/** Exists only while a node joins. */
export const BOOTSTRAP_KUBELET_CONF = `${KUBERNETES}/bootstrap-kubelet.conf`;
export const ETCD_MANIFEST = `${MANIFESTS}/etcd.yaml`;
export const AUDIT_POLICY = `${KUBERNETES}/audit-policy.yaml`;

const ETCD_CLIENT = {
  ca: `${PKI}/etcd/ca.crt`,
  cert: `${PKI}/etcd/healthcheck-client.crt`,
  key: `${PKI}/etcd/healthcheck-client.key`,
};

/** The TLS files that etcdctl uses on a master of this platform. */
export function etcdCredentialOf(platform: Platform, node: string): ReturnType<typeof etcdCredential> {
  return platform === 'kubeadm' ? ETCD_CLIENT : etcdCredential(node);
}
