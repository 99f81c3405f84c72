export const platformNames = ['openshift', 'kubeadm'] as const;
export type PlatformName = (typeof platformNames)[number];

/** Part of inventory entries, observations and plans. Omitted for OpenShift, so that stored ones keep their meaning. */
export interface OnPlatform {
  platformName?: PlatformName;
}

/** How one kind of control plane differs from another. Runbooks use these properties, never the name. */
export interface Platform {
  name: PlatformName;
  title: string;
  /** The command-line client, for advice. */
  cli: string;
  /** Operators roll out the static pods and report on them, in `operator.openshift.io` and `config.openshift.io`. */
  hasOperators: boolean;
  layout: Layout;
  members: MemberLifecycle;
  credentials: Credentials;
}

/** Default paths and names. Node scripts read the actual ones on the node: see `node-scripts/lib/platform.sh`. */
export interface Layout {
  etcdNamespace: string;
  /** A label selector for the etcd pods. */
  etcdSelector: string;
  etcdManifest: string;
  etcdImageHasShell: boolean;
  /** The account that every node has, if there is one. */
  sshUser?: string;
  apiServerManifestName: string;
  /** The name of a master's own admin kubeconfig. */
  adminKubeconfigName: string;
  /** The namespace of the scheduler's pods and Lease. */
  schedulerNamespace: string;
  kubeletKubeconfig: string;
  bootstrapKubeconfig: string;
  /** Names in the certificates that an API server presents on its own node, in order of preference. */
  localServerNames: readonly [string, ...string[]];
}

export interface MemberLifecycle {
  /** Who adds a new etcd member as a learner, starts it and promotes it. */
  addedBy: 'operator' | 'runbook';
  /**
   * Each API server uses only the etcd member on its own master, and the kubelet there may use only that API server.
   * A failed member then makes its Node NotReady and leaves the status of its pods outdated.
   */
  apiServerUsesLocalMember: boolean;
}

export interface Credentials {
  /** Who renews the certificates of etcd, the API server, the controller manager and the scheduler. */
  controlPlaneRenewedBy: 'operator' | 'runbook';
  /** A healthy node keeps a valid bootstrap kubeconfig. */
  keepsBootstrapKubeconfig: boolean;
  /** The kube-controller-manager approves kubelet client CSRs, so they do not normally wait. */
  approvesClientCsrs: boolean;
  /** Something approves kubelet serving CSRs. Otherwise they wait at every rotation, if the kubelets submit any. */
  approvesServingCsrs: boolean;
  /** The default lifetime of a kubelet certificate, in words. */
  kubeletCertificateLifetime: string;
  /** The certificate groups that are cluster-admin. */
  adminGroups: readonly string[];
}
