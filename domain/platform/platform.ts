export const platformNames = ['openshift', 'kubeadm'] as const;
export type PlatformName = (typeof platformNames)[number];

/** Part of inventory entries, observations and plans. Omitted for OpenShift, so that stored ones keep their meaning. */
export interface OnPlatform {
  platformName?: PlatformName;
}

/** How one kind of control plane differs from another. What only one runbook needs is in its `platforms.ts`. */
export interface Platform {
  name: PlatformName;
  title: string;
  /** The command-line client, for advice. */
  cli: string;
  describeRelease: (release: string) => string;
  /** The minor versions that the lab has run, unless the runbooks check the platform's own release. */
  testedKubernetes?: { oldest: number; newest: number };
  /** Checks of a diagnosis for components that not every platform has. */
  extraChecks: readonly 'operators'[];
  /** ControlPlaneRebuild can make a new control plane from a backup alone. */
  canBeRebuilt: boolean;
  /** The runtime's unit is normally disabled, because the kubelet's unit requires it. */
  kubeletStartsRuntime: boolean;
  /** How many times longer than kubeadm's its static pods take to start. */
  startupFactor: number;
  layout: Layout;
  members: MemberLifecycle;
  credentials: Credentials;
  advice: Advice;
}

/** Default paths and names. Node scripts read the actual ones on the node. */
export interface Layout {
  etcdNamespace: string;
  /** A label selector for the etcd pods. */
  etcdSelector: string;
  etcdManifest: string;
  etcdImageHasShell: boolean;
  /** The etcd data directory, if it cannot be configured. */
  fixedDataDirectory?: string;
  /** An API path that identifies the platform if its mirror pods are missing or edited. Only administrators can read it. */
  identifyingObject: string;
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
  /** etcd starts even without data, and may then form a second cluster. It must stay stopped until it is added. */
  startsWithoutData: boolean;
  /** A learner becomes a voter without cpr. */
  promotesLearners: boolean;
  /**
   * Faults that need a manual repair. A new member would have them too, because nothing on the platform rewrites the
   * files.
   */
  manualRepairs: readonly ('address-changed' | 'certificate' | 'manifest')[];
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
  /** Something approves kubelet serving CSRs. Otherwise they wait at every rotation, if the kubelets submit any. */
  approvesServingCsrs: boolean;
  /** The default lifetime of a kubelet certificate, in words. */
  kubeletCertificateLifetime: string;
  /** The certificate groups that are cluster-admin. */
  adminGroups: readonly string[];
}

/** The risks are part of plans, so rewording one invalidates the approvals of open runs. */
export interface Advice {
  defragmentationRisk: string;
  raiseQuota: (quotaBytes: number) => string;
  /** A sentence to append if the platform's own tools would destroy this directory. */
  onKeptData: (directory: string) => string;
  onQuarantinedManifest: string;
  onChangedHostname: string;
  /** What to do if no master is left. */
  afterTotalLoss: string;
  /** Set if a master's configuration files must not be edited there. */
  onChangedFiles?: string;
  /** Stops a member that has formed its own cluster, so that EtcdRecovery can replace it. */
  stopSplitMember?: string[];
  /** Opens a shell on a node without SSH, using an image that the cluster is sure to have. */
  nodeShell?: string;
  gatherCommands: (master: string) => Record<'nodes' | 'members' | 'metrics', string>;
}
