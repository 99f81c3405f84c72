import { posix } from 'node:path';
import { editsBetween, isTypo, keyOf } from './edits.ts';
import type { Settings, TrackedFile } from './settings.ts';

/** References for the files that packages install. A package database has their hashes, but not their content. */

/** The settings of the upstream packages: kubernetes/release and containerd/containerd. */
function unitTexts(kubelet: string, containerd: string, environment: string): Record<string, string[]> {
  const install = ['[Install]', 'WantedBy=multi-user.target'];
  return {
    'kubelet.service': [
      '[Unit]',
      'Description=kubelet: The Kubernetes Node Agent',
      'Documentation=https://kubernetes.io/docs/',
      'Wants=network-online.target',
      'After=network-online.target',
      '[Service]',
      `ExecStart=${kubelet}`,
      'Restart=always',
      'StartLimitInterval=0',
      'RestartSec=10',
      ...install,
    ],
    '10-kubeadm.conf': [
      '[Service]',
      'Environment="KUBELET_KUBECONFIG_ARGS=--bootstrap-kubeconfig=/etc/kubernetes/bootstrap-kubelet.conf --kubeconfig=/etc/kubernetes/kubelet.conf"',
      'Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"',
      'EnvironmentFile=-/var/lib/kubelet/kubeadm-flags.env',
      `EnvironmentFile=-${environment}`,
      'ExecStart=',
      `ExecStart=${kubelet} $KUBELET_KUBECONFIG_ARGS $KUBELET_CONFIG_ARGS $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS`,
    ],
    'containerd.service': [
      '[Unit]',
      'Description=containerd container runtime',
      'Documentation=https://containerd.io',
      'After=network.target local-fs.target dbus.service',
      '[Service]',
      'ExecStartPre=-/sbin/modprobe overlay',
      `ExecStart=${containerd}`,
      'Type=notify',
      'Delegate=yes',
      'KillMode=process',
      'Restart=always',
      'RestartSec=5',
      'LimitNPROC=infinity',
      'LimitCORE=infinity',
      'TasksMax=infinity',
      'OOMScoreAdjust=-999',
      ...install,
    ],
  };
}

/** Undefined if the file is not a package's unit, or another installer has written its own. */
export function packagedUnit({ path, text = '' }: TrackedFile, settings: Settings): string | undefined {
  const isRedHat = text.includes('/etc/sysconfig/') || settings.contents.has('/etc/sysconfig/kubelet');
  const lines = unitTexts(
    programPath('kubelet', text, settings),
    programPath('containerd', text, settings),
    isRedHat ? '/etc/sysconfig/kubelet' : '/etc/default/kubelet',
  )[posix.basename(path)];
  if (!lines) return undefined;
  const reference = `${lines.join('\n')}\n`;
  const foreign = editsBetween(text, reference).filter(({ found }) => found.length > 0);
  return foreign.length <= lines.length / 2 ? reference : undefined;
}

function programPath(name: string, unit: string, { programs }: Settings): string {
  const paths = programs.flatMap((line) => (line.endsWith(`/${name}`) ? line.split(' ').slice(1) : []));
  return paths.find((path) => unit.includes(`=${path}`)) ?? paths[0] ?? `/usr/bin/${name}`;
}

const sandboxImage = /(?<=^\s*sandbox(_image)? = ["'])[^"']+/m;

/** Any pause image will do, and the default one is no help on a node that cannot pull it. */
export function withLocalSandboxImage(
  defaults: string,
  current: string,
  images: string[] | undefined,
): string {
  const [configured] = sandboxImage.exec(current) ?? [];
  if (!images || !configured) return defaults;
  const local = images.includes(configured) ? configured : images.find((one) => /\/pause:[\w.-]+$/.test(one));
  return defaults.replace(sandboxImage, () => local ?? configured);
}

/** The current file with containerd's default for each setting, and with misspelled names corrected. */
export function withContainerdDefaults(current: string, defaults: string): string {
  const tables = new Map<string, string[]>([['', []]]);
  let lines = tables.get('');
  for (const line of defaults.split('\n').map(normalized)) {
    if (line.startsWith('[')) tables.set(line, (lines = []));
    else if (line !== '') lines?.push(line);
  }
  lines = tables.get('');
  return current.replaceAll(/^([ \t]*)([^\s#].*)/gm, (written, indent: string, text: string) => {
    const line = normalized(text);
    const table = tables.has(line) ? line : [...tables.keys()].find((name) => name && isTypo(line, name));
    if (table === undefined && !line.startsWith('['))
      return lines ? indent + defaultFor(text, lines) : written;
    lines = table === undefined ? undefined : tables.get(table);
    return table === undefined || table === line ? written : indent + table;
  });
}

function defaultFor(text: string, defaults: string[]): string {
  const line = normalized(text);
  if (defaults.includes(line)) return text;
  const key = keyOf(line);
  const similar = defaults.find((one) => isTypo(key, keyOf(one)));
  return defaults.find((one) => keyOf(one) === key) ?? (similar ? text.replace(key, keyOf(similar)) : '');
}

function normalized(line: string): string {
  return line
    .replace(/\s#.*/, '')
    .trim()
    .replaceAll("'", '"')
    .replace(/\s*=\s*/, ' = ');
}
