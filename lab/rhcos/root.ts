import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PACKAGES } from '../base/recipe.ts';
import type { NodeFile } from '../node/files.ts';

/** What RHCOS's image provides. The files that OpenShift adds to it are in machine-config.ts. */

export const CRI_O_PACKAGES = [
  ...PACKAGES.filter((name) => name !== 'containerd'),
  'conmon',
  'skopeo',
  'docker-registry',
];

export const CRI_O_SOCKET = 'unix:///var/run/crio/crio.sock';

export function standIn(name: string): string {
  return readFileSync(join(import.meta.dirname, 'bin', `${name}.sh`), 'utf8');
}

/**
 * As on RHCOS, neither unit is enabled: the kubelet's unit requires one, and its dependencies want the other. KillMode
 * is the lab's own, because on cgroup v1, systemd still counts the containers' monitors as processes of the unit.
 */
const CRI_O_UNIT = `[Unit]
Description=Container Runtime Interface for OCI (CRI-O)
Before=kubelet.service

[Service]
Type=notify
EnvironmentFile=-/etc/sysconfig/crio
ExecStart=/usr/bin/crio $CRIO_CONFIG_OPTIONS
KillMode=process
TasksMax=infinity
TimeoutStartSec=0
TimeoutStopSec=90s
Restart=on-failure
RestartSec=10

[Install]
WantedBy=multi-user.target
`;

const WIPE_UNIT = `[Unit]
Description=CRI-O Auto Update Script
Before=crio.service

[Service]
Type=oneshot
ExecStart=/usr/bin/crio wipe
`;

export function imageFiles(): NodeFile[] {
  return [
    { path: 'usr/lib/systemd/system/crio.service', content: CRI_O_UNIT },
    { path: 'usr/lib/systemd/system/crio-wipe.service', content: WIPE_UNIT },
    { path: 'usr/bin/pinns', content: standIn('pinns'), mode: 0o755 },
    { path: 'usr/libexec/lab/runc', content: standIn('runc'), mode: 0o755 },
    { path: 'usr/libexec/lab/node-ip', content: standIn('node-ip'), mode: 0o755 },
    { path: 'etc/crictl.yaml', content: `runtime-endpoint: ${CRI_O_SOCKET}\n` },
  ];
}

/** The common recipe has containerd's files, and Debian enables the registry, which only `infra` runs. */
export const NOT_ON_RHCOS = [
  'etc/containerd',
  'etc/crictl.yaml',
  'etc/systemd/system/containerd.service.d',
  'etc/systemd/system/multi-user.target.wants/docker-registry.service',
];
