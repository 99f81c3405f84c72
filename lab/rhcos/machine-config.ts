import { PAUSE_IMAGE } from '../base/recipe.ts';
import { kubeletConfig } from '../cluster/node-files/kubelet.ts';
import { cgroupDriver, hierarchies } from '../node/cgroups.ts';
import type { NodeFile } from '../node/files.ts';
import { renderedConfig } from '../platform/objects/machines.ts';
import { REGISTRIES_CONF } from './registry.ts';
import { CRI_O_SOCKET, standIn } from './root.ts';
import { type IgnitionUnit, UNITS } from './units.ts';

/** The files and units that OpenShift's machine-config daemon manages, and its own record of them. */

export const CURRENT_CONFIG = '/etc/machine-config-daemon/currentconfig';
export const NETWORK_DIRECTORY = 'etc/kubernetes/cni/net.d';
const UNIT_DIRECTORY = 'etc/systemd/system';

interface ManagedFile {
  path: string;
  content: string;
  mode?: number;
}

export function machineConfigFiles(pool: 'master' | 'worker'): NodeFile[] {
  const files = managedFiles();
  return [
    ...files.map(({ path, content, mode = 0o644 }) => ({ path: path.slice(1), content, mode })),
    ...UNITS.flatMap(filesOfUnit),
    { path: CURRENT_CONFIG.slice(1), content: JSON.stringify(renderedMachineConfig(pool, files)) },
  ];
}

function managedFiles(): ManagedFile[] {
  const driver = cgroupDriver(hierarchies());
  return [
    { path: '/etc/kubernetes/kubelet.conf', content: kubeletConfig(driver, CRI_O_SOCKET) },
    { path: '/etc/crio/crio.conf.d/00-default', content: crioConfig(driver) },
    { path: '/etc/containers/registries.conf', content: REGISTRIES_CONF },
    {
      path: '/etc/containers/policy.json',
      content: '{\n  "default": [{ "type": "insecureAcceptAnything" }]\n}\n',
    },
    { path: '/etc/containers/storage.conf', content: STORAGE_CONF },
    { path: '/etc/node-sizing-enabled.env', content: 'SYSTEM_RESERVED_MEMORY=100Mi\n' },
    {
      path: '/etc/systemd/system/kubelet.service.d/20-logging.conf',
      content: '[Service]\nEnvironment="KUBELET_LOG_LEVEL=2"\n',
    },
    { path: '/var/lib/kubelet/config.json', content: '{"auths":{}}\n', mode: 0o600 },
    { path: '/usr/local/bin/configure-ovs.sh', content: standIn('configure-ovs'), mode: 0o755 },
    script('/usr/local/bin/kubenswrapper', 'exec "$@"'),
    script('/usr/local/bin/mco-hostname', 'while [[ $(hostname) == localhost* ]]; do sleep 1; done'),
    script(
      '/usr/local/sbin/dynamic-system-reserved-calc.sh',
      'echo "SYSTEM_RESERVED_MEMORY=$1" >/etc/node-sizing.env',
    ),
  ];
}

function script(path: string, command: string): ManagedFile {
  return { path, content: `#!/bin/bash\n${command}\n`, mode: 0o755 };
}

const STORAGE_CONF = `[storage]
driver = "overlay"
runroot = "/run/containers/storage"
graphroot = "/var/lib/containers/storage"
`;

/** OpenShift uses crun, which refuses a host with both cgroup versions. */
function crioConfig(driver: string): string {
  return `[crio]
internal_wipe = true
internal_repair = true

[crio.runtime]
conmon_cgroup = "pod"
default_runtime = "runc"
log_level = "info"
cgroup_manager = "${driver}"
drop_infra_ctr = true

[crio.runtime.runtimes.runc]
runtime_path = "/usr/libexec/lab/runc"
runtime_root = "/run/runc"

[crio.image]
global_auth_file = "/var/lib/kubelet/config.json"
pause_image = "${PAUSE_IMAGE}"
pause_command = "/pause"

[crio.network]
network_dir = "/${NETWORK_DIRECTORY}/"
plugin_dirs = ["/usr/lib/cni"]
`;
}

/** The daemon does not write a drop-in that is empty. */
function filesOfUnit({ name, enabled, contents, dropins = [] }: IgnitionUnit): NodeFile[] {
  const files: NodeFile[] = dropins
    .filter((dropin) => dropin.contents !== '')
    .map((dropin) => ({ path: `${UNIT_DIRECTORY}/${name}.d/${dropin.name}`, content: dropin.contents }));
  if (contents === undefined) return files;
  files.push({ path: `${UNIT_DIRECTORY}/${name}`, content: contents });
  const [, kind, target] = /^(Wanted|Required)By=(.+)/m.exec(contents) ?? [];
  const directory = `${UNIT_DIRECTORY}/${target}.${kind === 'Wanted' ? 'wants' : 'requires'}`;
  if (enabled) files.push({ path: `${directory}/${name}`, link: `/${UNIT_DIRECTORY}/${name}` });
  return files;
}

function renderedMachineConfig(pool: string, files: ManagedFile[]): object {
  const config = {
    ignition: { version: '3.5.0' },
    storage: {
      files: files.map(({ path, content, mode = 0o644 }) => ({
        contents: { compression: '', source: `data:,${encodeURIComponent(content)}` },
        mode,
        overwrite: true,
        path,
      })),
    },
    systemd: { units: UNITS },
  };
  return {
    kind: 'MachineConfig',
    apiVersion: 'machineconfiguration.openshift.io/v1',
    metadata: { name: renderedConfig(pool) },
    spec: { config, kernelArguments: [], extensions: [], fips: false, kernelType: 'default' },
  };
}
