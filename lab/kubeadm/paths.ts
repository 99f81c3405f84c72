import type { Platform } from '../../lib/lab-variants.ts';
import { etcdCredential, MANIFESTS } from '../cluster/node-files/paths.ts';
import { MASTERS } from '../settings.ts';

/** The master that runs `kubeadm init`. */
export const INIT_NODE = MASTERS[0];

/** kubeadm's file layout on a master. All paths are absolute. */
const KUBERNETES = '/etc/kubernetes';
export const ADMIN_CONF = `${KUBERNETES}/admin.conf`;
/** Exists only on the master that ran `kubeadm init`. */
export const SUPER_ADMIN_CONF = `${KUBERNETES}/super-admin.conf`;
/** The kubelet's kubeconfig. On OpenShift, this path is its configuration. */
export const KUBELET_CONF = `${KUBERNETES}/kubelet.conf`;
/** Exists only while a node joins. */
export const BOOTSTRAP_KUBELET_CONF = `${KUBERNETES}/bootstrap-kubelet.conf`;
export const ETCD_MANIFEST = `${MANIFESTS}/etcd.yaml`;
export const PATCHES = '/etc/kubernetes/patches';
export const AUDIT_POLICY = `${KUBERNETES}/audit-policy.yaml`;

interface Layout {
  pki: string;
  etcdData: string;
}

const DEFAULT_LAYOUT: Layout = { pki: `${KUBERNETES}/pki`, etcdData: '/var/lib/etcd' };
export const CUSTOM_LAYOUT: Layout = { pki: `${KUBERNETES}/ssl`, etcdData: '/data/etcd' };

/** A lab, or its recorded state. */
export interface Installation {
  customized?: boolean | undefined;
}

export function layoutOf({ customized }: Installation): Layout {
  return customized ? CUSTOM_LAYOUT : DEFAULT_LAYOUT;
}

/** The TLS files that etcdctl uses on a master of this lab. */
export function etcdCredentialOf(
  lab: Installation & { platform: Platform },
  node: string,
): ReturnType<typeof etcdCredential> {
  if (lab.platform !== 'kubeadm') return etcdCredential(node);
  const dir = `${layoutOf(lab).pki}/etcd`;
  return { ca: `${dir}/ca.crt`, cert: `${dir}/healthcheck-client.crt`, key: `${dir}/healthcheck-client.key` };
}
