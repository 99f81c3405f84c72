import { defaultDataDirectory, etcdNamespace } from '../cluster/etcd/names.ts';
import { bootstrapPath, kubeconfigPath } from '../cluster/kubelet/names.ts';
import type { Platform } from './platform.ts';

export const openshift: Platform = {
  name: 'openshift',
  title: 'OpenShift',
  cli: 'oc',
  describeRelease: (release) => release,
  extraChecks: ['operators'],
  canBeRebuilt: false,
  kubeletStartsRuntime: true,
  // etcd and the API server wait until their ports have no connections, including closed ones.
  startupFactor: 3,
  layout: {
    etcdNamespace,
    etcdSelector: 'app=etcd',
    etcdManifest: '/etc/kubernetes/manifests/etcd-pod.yaml',
    etcdImageHasShell: true,
    fixedDataDirectory: defaultDataDirectory,
    identifyingObject: `/api/v1/namespaces/${etcdNamespace}`,
    sshUser: 'core',
    apiServerManifestName: 'kube-apiserver-pod.yaml',
    adminKubeconfigName: 'localhost-recovery.kubeconfig',
    schedulerNamespace: 'openshift-kube-scheduler',
    kubeletKubeconfig: kubeconfigPath,
    bootstrapKubeconfig: bootstrapPath,
    // The second certificate is valid for ten years.
    localServerNames: ['localhost', 'localhost-recovery'],
  },
  members: {
    startsWithoutData: false,
    promotesLearners: true,
    manualRepairs: [],
    apiServerUsesLocalMember: false,
  },
  credentials: {
    controlPlaneRenewedBy: 'operator',
    keepsBootstrapKubeconfig: true,
    approvesServingCsrs: true,
    kubeletCertificateLifetime: '30 days',
    adminGroups: ['system:masters'],
  },
  advice: {
    defragmentationRisk:
      'Up to OpenShift 4.19, the liveness probe restarts a member whose defragmentation takes more than 150 s',
    raiseQuota: (quotaBytes) =>
      quotaBytes >= 32 * 1024 ** 3
        ? 'The quota is already the largest that OpenShift supports.'
        : 'OpenShift can raise the quota up to 32 GiB (backendQuotaGiB in etcds/cluster, behind a feature gate), but cannot lower it again.',
    onKeptData: (directory) =>
      directory.startsWith('/var/lib/etcd/')
        ? ' Move it out of /var/lib/etcd before you run cluster-restore.sh, which would either refuse to run or delete it.'
        : '',
    onChangedFiles:
      "Operators own these files. Revert the MachineConfig or the operator's resource that changed them, or undo a manual edit.",
    afterTotalLoss: 'A restore needs one of the original masters. Without one, reinstall the cluster.',
    onChangedHostname:
      'Otherwise set its name again, and correct DHCP or reverse DNS, from which RHCOS takes it. Do not approve CSRs for the new name, which would register a second Node.',
    onQuarantinedManifest: 'move it back to /etc/kubernetes/manifests before deleting anything',
    nodeShell: 'oc debug node/NAME -- chroot /host',
    gatherCommands: (master) => ({
      nodes: 'oc adm inspect nodes',
      members: `oc rsh -n ${etcdNamespace} etcd-${master} etcdctl endpoint status --cluster -w table`,
      metrics: 'oc adm must-gather -- gather_metrics',
    }),
  },
};
