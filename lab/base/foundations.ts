import { ensureBuilt } from '../../lib/install/go.ts';
import {
  DEFAULT_KUBERNETES,
  type KubernetesMinor,
  type Platform,
  type Runtime,
} from '../../lib/lab-variants.ts';
import type { TaskOptions } from '../../lib/progress.ts';
import { ensureAddons } from '../binaries/addons.ts';
import { crictlBuild, crioBuild, etcdBuild, toolsBuild } from '../binaries/ensure.ts';
import {
  type ChooseSource,
  ensureKubernetes,
  fetchSources,
  type Kubernetes,
  sourceOfKubernetes,
} from '../binaries/kubernetes.ts';
import { ensureCommands, LAB_COMMANDS, thisMachine, unsupportedHostReason } from '../host/requirements.ts';
import { together } from '../host/together.ts';
import { RELEASES } from '../kubeadm/releases.ts';
import { ensureImages, type Images } from './images.ts';
import { ensureBase, ensureDebian } from './root.ts';

/** Artifacts that are built or downloaded once. The lab only reads them. */
export interface Foundations extends Images {
  /**
   * Debian root that all nodes share as their lower overlay layer: systemd, sshd (key authentication only, user `core`;
   * each lab writes `/home/core/.ssh/authorized_keys` to the node's upper layer), sudo, containerd, runc, haproxy, CNI
   * plugins in /usr/lib/cni, and kubelet, kubectl and crictl in /usr/local/bin. No etcdctl, as on RHCOS. The kubelet
   * (the lab installs its unit) and haproxy are not enabled. No SSH host keys, no hostname, and an empty machine-id.
   */
  baseRoot: string;
  /** kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, kubectl, kubeadm. */
  binDir: string;
  /** As in the images' tags and `kubectl version`: "v1.34.4". */
  kubernetesVersion: string;
  /** Present if the images include CoreDNS and kube-proxy. */
  corednsVersion?: string;
  /** Absent for containerd. */
  runtime?: 'cri-o';
}

export interface FoundationOptions extends TaskOptions {
  /** Called if Kubernetes is not cached, before any slow work starts. Default: conda-forge, or a build. */
  chooseSource?: ChooseSource | undefined;
  /** `main` and `kubeadm` run the etcd of their Kubernetes version; the others run Debian's etcd 3.5. */
  platform?: Platform | undefined;
  kubernetes?: KubernetesMinor | undefined;
  addons?: boolean | undefined;
  runtime?: Runtime | undefined;
}

interface Tools {
  toolsDir: string;
  crictlDir: string;
  crioDir: string | undefined;
  etcdDir: string | undefined;
}

/** Builds missing artifacts; takes milliseconds if all are cached. Error messages include the fix. */
export async function ensureFoundations(options: FoundationOptions): Promise<Foundations> {
  const { progress, chooseSource = (preferred) => preferred ?? 'build' } = options;
  await ensureCommands(LAB_COMMANDS, progress, options.signal);
  // Some of the checks need those commands.
  const unsupported = unsupportedHostReason(thisMachine());
  if (unsupported) throw new Error(unsupported);
  const minor = options.kubernetes ?? DEFAULT_KUBERNETES;
  const source = minor === DEFAULT_KUBERNETES ? await sourceOfKubernetes(chooseSource, options) : undefined;
  let tools: Promise<Tools> | undefined;
  // Compile during the downloads, so that a missing compiler or network is reported in the first minute.
  const [debian, toolDirs, kubernetes] = await together<[string, Tools, Kubernetes]>(options.signal, [
    (signal) => ensureDebian({ progress, signal }, options.runtime),
    (signal) => {
      tools = ensureTools(options, minor, { progress, signal });
      return tools;
    },
    async (signal) => {
      if (source === 'build') {
        await fetchSources({ progress, signal });
        // Concurrent builds would compile their shared packages twice.
        await tools;
      }
      return ensureKubernetes(minor, source, { progress, signal });
    },
  ]);
  const parts = { debian, binDir: kubernetes.dir, ...toolDirs, ...options };
  const baseRoot = await ensureBase(parts);
  const addons = options.addons ? await ensureAddons(options) : undefined;
  const images = await ensureImages({ ...parts, addons, kubernetesVersion: kubernetes.version });
  return {
    baseRoot,
    binDir: kubernetes.dir,
    kubernetesVersion: kubernetes.version,
    ...images,
    ...(toolDirs.crioDir && { runtime: 'cri-o' }),
    ...(addons && { corednsVersion: addons.corednsVersion }),
  };
}

async function ensureTools(
  { platform, runtime }: FoundationOptions,
  minor: KubernetesMinor,
  options: TaskOptions,
): Promise<Tools> {
  const etcd = platform === 'main' || platform === 'kubeadm' ? RELEASES[minor].etcd : '3.5';
  return {
    crictlDir: await ensureBuilt(await crictlBuild(), options),
    crioDir: runtime === 'cri-o' ? await ensureBuilt(await crioBuild(), options) : undefined,
    toolsDir: await ensureBuilt(await toolsBuild(), options),
    etcdDir: etcd === '3.5' ? undefined : await ensureBuilt(await etcdBuild(etcd), options),
  };
}
