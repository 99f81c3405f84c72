import { KUBERNETES_MINORS, type KubernetesMinor } from '../../lib/lab-variants.ts';

/** What differs between the kubeadm versions that the lab runs. */
interface KubeadmRelease {
  configApi: 'v1beta3' | 'v1beta4';
  etcd: '3.5' | '3.6' | '3.7';
  pauseTag: string;
  /** The phase of `kubeadm join` that adds an etcd member. */
  etcdJoinPhase: readonly string[];
  ignorePreflightErrors?: readonly string[];
}

export const RELEASES: Record<KubernetesMinor, KubeadmRelease> = {
  '1.29': {
    configApi: 'v1beta3',
    etcd: '3.5',
    pauseTag: '3.9',
    etcdJoinPhase: ['control-plane-join', 'etcd'],
    // Loading br_netfilter would change the host's own bridges.
    ignorePreflightErrors: ['FileContent--proc-sys-net-bridge-bridge-nf-call-iptables'],
  },
  '1.34': { configApi: 'v1beta4', etcd: '3.6', pauseTag: '3.10.1', etcdJoinPhase: ['etcd-join'] },
  '1.37': {
    configApi: 'v1beta4',
    etcd: '3.7',
    pauseTag: '3.10.2',
    etcdJoinPhase: ['etcd-join'],
    // Since 1.35, this check rejects a host with cgroup v1.
    ignorePreflightErrors: ['SystemVerification'],
  },
};

/** "v1.34.3" -> "1.34". */
export function minorOf(version: string): KubernetesMinor {
  const minor = KUBERNETES_MINORS.find((known) => version.startsWith(`v${known}.`));
  if (minor === undefined) throw new Error(`The lab does not support Kubernetes ${version}.`);
  return minor;
}

export function releaseOf({ kubernetesVersion }: { kubernetesVersion: string }): KubeadmRelease {
  return RELEASES[minorOf(kubernetesVersion)];
}
