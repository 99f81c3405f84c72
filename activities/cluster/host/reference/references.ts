import { posix } from 'node:path';
import type { Reference } from '../../../../domain/cluster/host/differences.ts';
import { type Component, isComponent, type Program } from '../../../../domain/cluster/host/programs.ts';
import type { NodeFile } from '../changes/report.ts';
import type { KubeadmConfig } from './kubeadm-config.ts';
import { nearestValidPolicy } from './nearest-policy.ts';
import { packagedUnit, withContainerdDefaults, withLocalSandboxImage } from './packaged-files.ts';
import { isAuditPolicy, manifestOf, type Settings, type TrackedFile } from './settings.ts';
import { lastWorkingPod, type WorkingPod } from './stored-objects.ts';
import { asUpgraded, withLostSettings } from './working-pod.ts';

/** Everything that a master's files are compared with. */
export interface Sources {
  settings: Settings;
  /** Undefined if kubeadm could not be run. */
  config: KubeadmConfig | undefined;
  /** kubeadm's output, by file name. */
  generated: Map<string, string>;
  /** Of the paths that the manifests' flags name, those that do not exist. */
  missing: Set<string>;
  /** A healthy master's version of a file, with this master's name and address. */
  onOtherMaster: (file: NodeFile) => string | undefined;
  hasOtherMasters: boolean;
}

export interface FileReference {
  origin: Reference;
  text: string;
  /** kubeadm's own text, before the last working pod's settings were added. */
  generated?: string;
  pod?: WorkingPod;
}

export const kubeletConfig = '/var/lib/kubelet/config.yaml';
export const containerdConfig = '/etc/containerd/config.toml';

/** The most trusted reference for a file that is not secret. */
export function referenceFor(file: TrackedFile, sources: Sources): FileReference | undefined {
  const { settings, onOtherMaster } = sources;
  const reference =
    from('record', recordedText(file, settings)) ??
    fromKubeadm(file, sources) ??
    // A master's network configuration has its own subnet.
    from('another master', file.path.startsWith('/etc/cni/') ? undefined : onOtherMaster(file)) ??
    from('package', file.role === 'unit' ? packagedUnit(file, settings) : undefined) ??
    from(
      'nearest valid file',
      isAuditPolicy(file, settings) ? nearestValidPolicy(file.text ?? '') : undefined,
    ) ??
    from('defaults', defaultText(file, settings));
  return reference && { ...reference, text: reference.text.replaceAll(forcesNewCluster, '') };
}

/**
 * The last working pod or another master may have this flag from a manual restore. A member that starts with it leaves
 * its cluster, so no repair may add it.
 */
const forcesNewCluster = /^ *- ["']?--?force-new-cluster\b.*\n/gm;

function from(origin: Reference, text: string | undefined): FileReference | undefined {
  return text === undefined ? undefined : { origin, text };
}

function recordedText({ path }: TrackedFile, { changes, contents }: Settings): string | undefined {
  const { baseline, rollbackBlocker } = changes.files.find((one) => one.path === path) ?? {};
  if (baseline?.origin !== 'record' || rollbackBlocker !== undefined) return undefined;
  return contents.get(baseline.copy ?? '')?.text;
}

const kubeletFiles = new Set([kubeletConfig, '/var/lib/kubelet/kubeadm-flags.env']);

function fromKubeadm(file: TrackedFile, sources: Sources): FileReference | undefined {
  const component = file.role === 'manifest' ? file.readBy.find(isComponent) : undefined;
  if (component) return manifestReference(component, file.text ?? '', sources);
  const origin = sources.settings.kubeletConfiguration === undefined ? 'defaults' : 'installer';
  return kubeletFiles.has(file.path)
    ? from(origin, sources.generated.get(posix.basename(file.path)))
    : undefined;
}

function manifestReference(
  component: Component,
  current: string,
  sources: Sources,
): FileReference | undefined {
  const { settings, config, generated } = sources;
  const text = generated.get(`${component}.yaml`);
  if (text === undefined) return undefined;
  const origin = config?.isGuessed ? 'defaults' : 'installer';
  const pod = lastWorkingPod(settings.objects, component);
  // If neither the current nor the generated manifest has the pod's image, the pod is from before an upgrade.
  if (pod && (current === '' || `${current}${text}`.includes(pod.image)))
    return { origin, text: withLostSettings(text, pod, current), generated: text, pod };
  if (pod) return { origin, text: withLostSettings(text, asUpgraded(pod, text), current), generated: text };
  return { origin, text: current === '' && sources.hasOtherMasters ? asJoinedMember(text) : text };
}

/**
 * Marks etcd's manifest as that of a joining member. With the first master's manifest, a member that lost its data
 * would start a second cluster.
 */
function asJoinedMember(manifest: string): string {
  return manifest.replace(/^( *- --initial-cluster)=.*\n/m, '$&$1-state=existing\n');
}

/** Returns a file's default content. It is empty for a drop-in or an environment file that no installer writes. */
function defaultText(
  { path, role, text = '' }: TrackedFile,
  { runtime, images }: Settings,
): string | undefined {
  if (path === containerdConfig)
    return text && runtime.defaults
      ? withContainerdDefaults(text, withLocalSandboxImage(runtime.defaults, text, images))
      : undefined;
  const isOptional = role === 'environment' || (role === 'unit' && path.endsWith('.conf'));
  return isOptional
    ? (text.match(/^(\[(Unit|Service|Install|Manager)\]\s*?$|KUBELET_EXTRA_ARGS=)/gm) ?? []).join('\n')
    : undefined;
}

/** Returns the files that the programs need. A missing file is included only at its expected path. */
export function filesToCompare({ settings, config }: Sources): TrackedFile[] {
  const { files, unchanged } = settings;
  const existing = files.filter(({ sha256 }) => sha256 !== 'missing');
  const hasFile = (name: string) => existing.some(({ path }) => posix.basename(path) === name);
  const isKubespray = hasFile('kubelet.env');
  // A member that was stopped on purpose may have no data, or older data, and must not simply be started again.
  const shouldRunEtcd = config?.hasLocalEtcd && !settings.isEtcdStopped;
  const isNeeded = ({ path, role, readBy: [program] }: TrackedFile) => {
    const name = posix.basename(path);
    if (role === 'manifest')
      return manifestOf(settings, program!)?.path === path && (program !== 'etcd' || shouldRunEtcd);
    if (role === 'environment') return name === 'kubeadm-flags.env';
    return role !== 'unit' || isUnitNeeded(path, program);
  };
  const isUnitNeeded = (path: string, program: Program | undefined) => {
    // A runtime that responds was started by a unit of another name.
    if (program === 'runtime' && settings.images !== undefined) return false;
    const name = posix.basename(path);
    const hasOwnFlags = existing.some((one) => one.role === 'unit' && one.text?.includes('--kubeconfig'));
    return !hasFile(name) && !path.startsWith('/etc/') && !(name === '10-kubeadm.conf' && hasOwnFlags);
  };
  return files.filter(
    (file) =>
      file.readBy.length > 0 &&
      !unchanged.has(file.path) &&
      !(isKubespray && kubeletFiles.has(file.path)) &&
      (file.sha256 !== 'missing' || isNeeded(file)),
  );
}
