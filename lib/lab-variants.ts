// Outside lab/, because the CLI lists these choices in its help without loading the lab.

/**
 * The platform around the control plane: OpenShift's layout alone (`none`), with OpenShift's objects and stand-in
 * operators, or a cluster that kubeadm installs. The etcd operator's quorum guard blocks all of its operations in 4.16,
 * and only new revisions on the main branch.
 */
export const PLATFORMS = ['none', '4.16', 'main', 'kubeadm'] as const;
export type Platform = (typeof PLATFORMS)[number];

export function hasOperators(platform: Platform): platform is '4.16' | 'main' {
  return platform === '4.16' || platform === 'main';
}

/** With CRI-O, the nodes of an OpenShift lab also have RHCOS's units and files, and pull their images from a registry. */
export const RUNTIMES = ['containerd', 'cri-o'] as const;
export type Runtime = (typeof RUNTIMES)[number];

/** Only the kubeadm lab can have five masters. */
export const MASTER_COUNTS = [1, 3, 5] as const;
export type MasterCount = (typeof MASTER_COUNTS)[number];

/** Only the kubeadm lab can run another version than the default. */
export const KUBERNETES_MINORS = ['1.29', '1.34', '1.37'] as const;
export type KubernetesMinor = (typeof KUBERNETES_MINORS)[number];
export const DEFAULT_KUBERNETES = '1.34';

/** The cluster-etcd-operator implementation. `none` runs no operator, so that a real one can take over. */
export const ETCD_OPERATORS = ['stand-in', 'none'] as const;
export type EtcdOperator = (typeof ETCD_OPERATORS)[number];

/** Which cluster a lab runs. Each default is that of the running lab, if there is one. */
export interface LabVariant {
  /** Default: `none`. */
  platform?: Platform | undefined;
  /** Default: containerd. */
  runtime?: Runtime | undefined;
  /** Default: three. */
  masters?: MasterCount | undefined;
  kubernetes?: KubernetesMinor | undefined;
  /** A single master that departs from kubeadm's defaults. */
  customized?: boolean | undefined;
  /** Also installs kubeadm's add-ons, CoreDNS and kube-proxy. */
  addons?: boolean | undefined;
  /** Adds a worker node, including to a running lab. */
  worker?: boolean | undefined;
}

/** Why no such lab exists, and the command for the closest one. Undefined if it exists. */
export function whyUnsupported(variant: LabVariant): { what: string; next: string } | undefined {
  const { platform, masters, kubernetes = DEFAULT_KUBERNETES, customized, addons, worker } = variant;
  const isDefaultVersion = kubernetes === DEFAULT_KUBERNETES;
  if (customized && ((masters ?? 1) > 1 || worker || !isDefaultVersion))
    return refusal(
      '--customized',
      `installs Kubernetes ${DEFAULT_KUBERNETES} on one master, without a worker node.`,
    );
  if (addons && !isDefaultVersion) return refusal('--addons', `requires Kubernetes ${DEFAULT_KUBERNETES}.`);
  return platform === 'kubeadm' ? whyOnlyOpenShift(variant) : whyOnlyKubeadm(variant);
}

function whyOnlyOpenShift({ runtime }: LabVariant): { what: string; next: string } | undefined {
  if (runtime !== 'cri-o') return undefined;
  return {
    what: '--runtime cri-o is not available with --platform kubeadm.',
    next: 'Run `cpr lab up --platform main --runtime cri-o`.',
  };
}

function whyOnlyKubeadm(variant: LabVariant): { what: string; next: string } | undefined {
  const { masters, kubernetes = DEFAULT_KUBERNETES, customized, addons } = variant;
  if (customized) return refusal('--customized', 'requires --platform kubeadm.');
  if (addons) return refusal('--addons', 'requires --platform kubeadm.');
  if (masters === 5)
    return refusal(
      `--masters ${masters}`,
      'requires --platform kubeadm: the OpenShift-like labs have one or three masters.',
    );
  return kubernetes === DEFAULT_KUBERNETES
    ? undefined
    : refusal(`--kubernetes ${kubernetes}`, 'requires --platform kubeadm.');
}

function refusal(option: string, reason: string): { what: string; next: string } {
  return { what: `${option} ${reason}`, next: `Run \`cpr lab up --platform kubeadm ${option}\`.` };
}
