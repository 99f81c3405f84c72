import { etcdNamespace } from '../cluster/etcd/names.ts';
import { bootstrapPath, kubeconfigPath } from '../cluster/kubelet/names.ts';
import type { Platform } from './platform.ts';

export const openshift: Platform = {
  name: 'openshift',
  title: 'OpenShift',
  cli: 'oc',
  hasOperators: true,
  layout: {
    etcdNamespace,
    etcdSelector: 'app=etcd',
    etcdManifest: '/etc/kubernetes/manifests/etcd-pod.yaml',
    etcdImageHasShell: true,
    sshUser: 'core',
    apiServerManifestName: 'kube-apiserver-pod.yaml',
    adminKubeconfigName: 'localhost-recovery.kubeconfig',
    schedulerNamespace: 'openshift-kube-scheduler',
    kubeletKubeconfig: kubeconfigPath,
    bootstrapKubeconfig: bootstrapPath,
    // The second certificate is valid for ten years.
    localServerNames: ['localhost', 'localhost-recovery'],
  },
  members: { addedBy: 'operator', apiServerUsesLocalMember: false },
  credentials: {
    controlPlaneRenewedBy: 'operator',
    keepsBootstrapKubeconfig: true,
    approvesClientCsrs: false,
    approvesServingCsrs: true,
    kubeletCertificateLifetime: '30 days',
    adminGroups: ['system:masters'],
  },
};
