import { minorOf } from '../../cluster/host/new-machine.ts';
import type { MasterObservation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { configurationOf } from '../configuration/units.ts';

/**
 * Obsolete kubelet flags that can remain after an upgrade, keyed by a minor version that no longer has them. Any other
 * unknown flag may be misspelled, and must be corrected instead of removed.
 */
const removedBy: Record<number, string[]> = {
  22: [
    'allow-privileged',
    'cadvisor-port',
    'enable-cadvisor-json-endpoints',
    'redirect-container-streaming',
    'require-kubeconfig',
  ],
  24: [
    'cni-bin-dir',
    'cni-cache-dir',
    'cni-conf-dir',
    'docker-endpoint',
    'dynamic-config-dir',
    'experimental-check-node-capabilities-before-mount',
    'experimental-dockershim-root-directory',
    'image-pull-progress-deadline',
    'network-plugin',
    'network-plugin-mtu',
    'non-masquerade-cidr',
  ],
  26: [
    'add-dir-header',
    'alsologtostderr',
    'experimental-kernel-memcg-notification',
    'log-backtrace-at',
    'log-dir',
    'log-file',
    'log-file-max-size',
    'logtostderr',
    'one-output',
    'skip-headers',
    'skip-log-headers',
    'stderrthreshold',
  ],
  27: ['container-runtime', 'master-service-namespace'],
  31: [
    'azure-container-registry-config',
    'iptables-drop-bit',
    'iptables-masquerade-bit',
    'keep-terminated-pod-volumes',
  ],
  34: ['cloud-config', 'register-schedulable'],
  35: ['pod-infra-container-image'],
};

/** Undefined if Kubernetes has not removed this flag. The kubelet reads underscores as dashes. */
export function removalOf(flag: string): number | undefined {
  const name = flag.slice(2).replaceAll('_', '-');
  const [minor] = Object.entries(removedBy).find(([, names]) => names.includes(name)) ?? [];
  return minor === undefined ? undefined : Number(minor);
}

/**
 * Lists the rejected flag, and every other flag that this kubelet version no longer has, with the files that set them.
 */
export function removedFlagsOn(
  master: MasterObservation,
  rejected: string,
): { flag: string; file: string }[] {
  const minor = minorOf(valueOf(master.host)?.changes?.current.versions.kubelet ?? '');
  const { flags = [] } = configurationOf(master)!.kubelet;
  return flags.filter(({ flag }) => flag === rejected || (removalOf(flag) ?? Infinity) <= minor);
}
