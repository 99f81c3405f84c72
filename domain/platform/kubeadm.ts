import type { Platform } from './platform.ts';

export const kubeadm: Platform = {
  name: 'kubeadm',
  title: 'kubeadm',
  cli: 'kubectl',
  hasOperators: false,
  layout: {
    etcdNamespace: 'kube-system',
    etcdSelector: 'component=etcd,tier=control-plane',
    etcdManifest: '/etc/kubernetes/manifests/etcd.yaml',
    etcdImageHasShell: false,
    apiServerManifestName: 'kube-apiserver.yaml',
    adminKubeconfigName: 'admin.conf',
    schedulerNamespace: 'kube-system',
    kubeletKubeconfig: '/etc/kubernetes/kubelet.conf',
    bootstrapKubeconfig: '/etc/kubernetes/bootstrap-kubelet.conf',
    localServerNames: ['kubernetes.default.svc'],
  },
  members: { addedBy: 'runbook', apiServerUsesLocalMember: true },
  credentials: {
    controlPlaneRenewedBy: 'runbook',
    keepsBootstrapKubeconfig: false,
    approvesClientCsrs: true,
    approvesServingCsrs: false,
    kubeletCertificateLifetime: 'one year',
    adminGroups: ['system:masters', 'kubeadm:cluster-admins'],
  },
};
