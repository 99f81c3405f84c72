import { stoppedManifest } from '../cluster/etcd/names.ts';
import type { Platform } from './platform.ts';

const etcdManifest = '/etc/kubernetes/manifests/etcd.yaml';

export const kubeadm: Platform = {
  name: 'kubeadm',
  title: 'kubeadm',
  cli: 'kubectl',
  describeRelease: (release) => `${release} (kubeadm)`,
  testedKubernetes: { oldest: 29, newest: 37 },
  extraChecks: [],
  canBeRebuilt: true,
  kubeletStartsRuntime: false,
  startupFactor: 1,
  layout: {
    etcdNamespace: 'kube-system',
    etcdSelector: 'component=etcd,tier=control-plane',
    etcdManifest,
    etcdImageHasShell: false,
    identifyingObject: '/api/v1/namespaces/kube-system/configmaps/kubeadm-config',
    apiServerManifestName: 'kube-apiserver.yaml',
    adminKubeconfigName: 'admin.conf',
    schedulerNamespace: 'kube-system',
    kubeletKubeconfig: '/etc/kubernetes/kubelet.conf',
    bootstrapKubeconfig: '/etc/kubernetes/bootstrap-kubelet.conf',
    localServerNames: ['kubernetes.default.svc'],
  },
  members: {
    startsWithoutData: true,
    promotesLearners: false,
    manualRepairs: ['address-changed', 'certificate', 'manifest'],
    apiServerUsesLocalMember: true,
  },
  credentials: {
    controlPlaneRenewedBy: 'runbook',
    keepsBootstrapKubeconfig: false,
    approvesServingCsrs: false,
    kubeletCertificateLifetime: 'one year',
    adminGroups: ['system:masters', 'kubeadm:cluster-admins'],
  },
  advice: {
    defragmentationRisk: 'The liveness probe may restart a member whose defragmentation takes more than 80 s',
    raiseQuota: () =>
      'The quota can be raised (--quota-backend-bytes in the etcd manifest, the same on every member, one master at a time); etcd advises against more than 8 GiB.',
    onKeptData: () => '',
    afterTotalLoss:
      'Rebuild the control plane from a backup with `cpr rescue HOST --from BACKUP --backup-key FILE`.',
    onChangedHostname: 'If its hostname or --hostname-override has changed, change it back.',
    onQuarantinedManifest:
      'leave it there and run `cpr recover`, because without its data it can start a second cluster',
    stopSplitMember: [
      `sudo mkdir -p ${stoppedManifest.replace(/\/[^/]*$/, '')}`,
      `sudo mv ${etcdManifest} ${stoppedManifest}`,
    ],
    gatherCommands: (master) => ({
      nodes: 'kubectl get nodes -o wide',
      members: `ssh ${master} sudo crictl ps -a --name etcd`,
      metrics: `ssh ${master} curl -s 127.0.0.1:2381/metrics | grep etcd_disk`,
    }),
  },
};
