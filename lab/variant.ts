import { DEFAULT_KUBERNETES, type KubernetesMinor, type MasterCount, type Platform } from './platforms.ts';

/** Which cluster a lab runs. Each default is that of the running lab, if there is one. */
export interface LabVariant {
  /** Default: `none`. */
  platform?: Platform | undefined;
  /** Default: three. */
  masters?: MasterCount | undefined;
  kubernetes?: KubernetesMinor | undefined;
  /** A single master that departs from kubeadm's defaults. */
  customized?: boolean | undefined;
  /** Adds a worker node, including to a running lab. */
  worker?: boolean | undefined;
}

/** Why no such lab exists, and the command for the closest one. Undefined if it exists. */
export function whyUnsupported(variant: LabVariant): { what: string; next: string } | undefined {
  const { platform, masters, kubernetes = DEFAULT_KUBERNETES, customized, worker } = variant;
  const isDefaultVersion = kubernetes === DEFAULT_KUBERNETES;
  if (customized && (masters === 3 || worker || !isDefaultVersion))
    return refusal(
      '--customized',
      `installs Kubernetes ${DEFAULT_KUBERNETES} on one master, without a worker node.`,
    );
  if (platform === 'kubeadm') return undefined;
  if (customized) return refusal('--customized', 'requires --platform kubeadm.');
  if (masters === 1)
    return refusal('--masters 1', 'requires --platform kubeadm: the OpenShift-like labs have three masters.');
  return isDefaultVersion ? undefined : refusal(`--kubernetes ${kubernetes}`, 'requires --platform kubeadm.');
}

function refusal(option: string, reason: string): { what: string; next: string } {
  return { what: `${option} ${reason}`, next: `Run \`cpr lab up --platform kubeadm ${option}\`.` };
}
