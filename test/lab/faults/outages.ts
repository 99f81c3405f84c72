import { isApiServerReady } from '../../../lab/faults/shared/node-health.ts';
import { powerOff, switchOn } from '../../../lab/faults/shared/power.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import type { Lab } from '../../../lab/lab.ts';

/** A change on a kubeadm master that takes the control plane down at the next boot. */
export interface Outage {
  inject: string;
  /** Matches the diagnosis. */
  cause: RegExp;
  /** The repair as an administrator would script it. */
  manually: string;
}

const manifests = '/etc/kubernetes/manifests';
export const apiManifest = `${manifests}/kube-apiserver.yaml`;
const flags = '/var/lib/kubelet/kubeadm-flags.env';
const containerd = '/etc/containerd/config.toml';

/** Keeps the original in /var/tmp. */
export const edit = (file: string, script: string) =>
  `cp ${file} /var/tmp/original; sed '${script}' /var/tmp/original >${file}`;

/**
 * Real swap is host-wide. So the node's swapon and swapoff are replaced with scripts that cover /proc/swaps in its mount
 * namespace, and a unit does at boot what systemd skips in a container.
 */
const imitateSwap = String.raw`rm /usr/sbin/swap{on,off}
  printf 'Filename\tType\tSize\tUsed\tPriority\n/swap.img\tfile\t2097148\t0\t-2\n' >/etc/swaps
  printf '#!/bin/sh\nmount --bind /etc/swaps /proc/swaps\n' >/usr/sbin/swapon
  printf '#!/bin/sh\numount /proc/swaps\n' >/usr/sbin/swapoff
  chmod +x /usr/sbin/swap{on,off}
  printf '%s\n' [Unit] Before=kubelet.service [Service] Type=oneshot 'ExecCondition=grep -q ^/swap.img /etc/fstab' \
    ExecStart=swapon [Install] WantedBy=multi-user.target >/etc/systemd/system/imitated-swap.service
  systemctl enable imitated-swap
  sed -i /^failSwapOn/d /var/lib/kubelet/config.yaml`;

/** ConfigurationRepair needs no record for these. */
export const correctedOutages = {
  'a disabled kubelet': {
    inject: 'systemctl disable kubelet',
    cause: /kubelet\.service is disabled/,
    manually: 'systemctl enable --now kubelet',
  },
  'swap that came back': {
    inject: `${imitateSwap}; echo '/swap.img none swap sw 0 0' >>/etc/fstab`,
    cause: /Swap is enabled .*\/swap\.img/,
    manually: 'umount /proc/swaps; sed -i /swap.img/d /etc/fstab; systemctl restart kubelet',
  },
  'a removed kubelet flag': {
    inject: edit(flags, 's/ARGS="/&--container-runtime=remote /'),
    cause: /--container-runtime, which is set in \S+kubeadm-flags\.env/,
    manually: `cp /var/tmp/original ${flags}; systemctl restart kubelet`,
  },
  'a disabled CRI plugin': {
    // The rest of the file stays, because containerd's defaults cannot run pods in the lab.
    inject: edit(containerd, '/^disabled_plugins/d; 1a disabled_plugins = ["io.containerd.grpc.v1.cri"]'),
    cause: /disabled_plugins/,
    manually: `cp /var/tmp/original ${containerd}; systemctl restart containerd kubelet`,
  },
  'a stray copy of a manifest': {
    inject: `sed 's/plugins=NodeRestriction/&,PodSecurityPolicy/' ${apiManifest} >${apiManifest}.bak`,
    cause: /yaml\.bak define the same pod/,
    manually: `rm ${apiManifest}.bak; systemctl restart kubelet`,
  },
} satisfies Record<string, Outage>;

/** ConfigurationRollback repairs these, if the configuration was recorded. */
export const rolledBackOutages = {
  'a file outside the volumes': {
    inject: `cp /etc/kubernetes/audit-policy.yaml /etc/audit.yaml; ${edit(apiManifest, 's#policy-file=.*#policy-file=/etc/audit.yaml#')}`,
    cause: /no volume/,
    manually: `cp /var/tmp/original ${apiManifest}; systemctl restart kubelet`,
  },
  "containerd's packaged configuration": {
    inject: edit(containerd, '1!d;c disabled_plugins = ["cri"]'),
    cause: /disabled_plugins/,
    manually: `cp /var/tmp/original ${containerd}; systemctl restart containerd kubelet`,
  },
  'a misspelled flag of etcd': {
    inject: edit(`${manifests}/etcd.yaml`, 's/--snapshot-count/--snapshot-cont/'),
    cause: /--snapshot-cont, which is set in/,
    manually: `cp /var/tmp/original ${manifests}/etcd.yaml; systemctl restart kubelet`,
  },
} satisfies Record<string, Outage>;

/** Returns once the masters have booted, whether or not their kubelets run. */
export async function reboot(lab: Lab, nodes: readonly string[] = lab.masters): Promise<void> {
  await powerOff(lab, nodes);
  for (const node of nodes) await switchOn(lab, node);
  for (const node of nodes) {
    const hasBooted = async () =>
      (await lab.ssh(node, ['systemctl', 'is-active', 'multi-user.target'])).code === 0 || 'not yet';
    await waitUntil(`${node} has booted`, hasBooted, { withinMs: 120_000 });
  }
}

export async function untilApiServersReady(lab: Lab): Promise<void> {
  for (const node of lab.masters)
    await waitUntil(`the API server on ${node} is ready`, () => isApiServerReady(lab, node), {
      withinMs: 240_000,
      everyMs: 250,
    });
}
