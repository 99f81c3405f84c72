import { crictlBuild, ensureBuilt, type EnsureOptions, etcdBuild, toolsBuild } from '../binaries/ensure.ts';
import {
  type ChooseSource,
  ensureKubernetes,
  fetchSources,
  type Kubernetes,
  sourceOfKubernetes,
} from '../binaries/kubernetes.ts';
import type { Progress } from '../host/progress.ts';
import { ensureCommands, LAB_COMMANDS } from '../host/requirements.ts';
import { together } from '../host/together.ts';
import type { Platform } from '../platforms.ts';
import { ensureImages } from './images.ts';
import { ensureBase, ensureDebian } from './root.ts';

/** What the lab needs, built or downloaded once; the lab only reads it. */
export interface Foundations {
  /**
   * Debian root that all nodes share as the lower layer of their overlays: systemd, sshd (key only, user `core`,
   * no key in it: each lab writes `/home/core/.ssh/authorized_keys` into its nodes' own layer), sudo, containerd,
   * runc, haproxy, CNI plugins in /usr/lib/cni; kubelet, kubectl and crictl in /usr/local/bin. No etcdctl, as on RHCOS.
   * Not enabled: kubelet (the lab brings the unit) and haproxy. No ssh host keys, no hostname, an empty machine-id.
   */
  baseRoot: string;
  /** Holds `pause.tar`, `etcd.tar` and `hyperkube.tar`: OCI archives for `ctr image import`, layers not compressed. */
  imagesDir: string;
  /** kube-apiserver, kube-controller-manager, kube-scheduler, kubelet, kubectl. */
  binDir: string;
  /** As in the images' tags and `kubectl version`: "v1.34.4". */
  kubernetesVersion: string;
  /** "3.5.16". */
  etcdVersion: string;
  /** Its name inside the archive; also containerd's sandbox image in the base. */
  pauseImage: string;
  /**
   * By digest, as a release names its images: `lab.local/etcd@sha256:…`. busybox, etcd, etcdctl, etcdutl and
   * etcd-readyz in /usr/bin; no entry point: the pod brings its script.
   */
  etcdImage: string;
  /** By digest. busybox, kube-apiserver, kube-controller-manager, kube-scheduler in /usr/bin. */
  hyperkubeImage: string;
}

export interface FoundationOptions {
  progress: Progress;
  signal?: AbortSignal | undefined;
  /** Asked when Kubernetes is missing, before any long work begins. Default: conda-forge, or a build. */
  chooseSource?: ChooseSource | undefined;
  /** `main` runs etcd 3.6; the others run Debian's etcd 3.5. */
  platform?: Platform | undefined;
}

interface Tools {
  toolsDir: string;
  crictlDir: string;
  etcdDir: string | undefined;
}

/** Makes what is missing; with everything there it takes milliseconds. Throws sentences that name the remedy. */
export async function ensureFoundations(options: FoundationOptions): Promise<Foundations> {
  const { progress, platform, chooseSource = (preferred) => preferred ?? 'build' } = options;
  await ensureCommands(LAB_COMMANDS, progress, options.signal);
  const source = await sourceOfKubernetes(chooseSource, options);
  let tools: Promise<Tools> | undefined;
  // Compiles while the rest is downloaded; a missing compiler or network shows in the first minute.
  const [debian, toolDirs, kubernetes] = await together<[string, Tools, Kubernetes]>(options.signal, [
    (signal) => ensureDebian({ progress, signal }),
    (signal) => {
      tools = ensureTools(platform, { progress, signal });
      return tools;
    },
    async (signal) => {
      if (source === 'build') {
        await fetchSources({ progress, signal });
        // Two builds at the same time would compile their common packages twice.
        await tools;
      }
      return ensureKubernetes(source, { progress, signal });
    },
  ]);
  const parts = { debian, binDir: kubernetes.dir, ...toolDirs, ...options };
  const baseRoot = await ensureBase(parts);
  const images = await ensureImages({ ...parts, kubernetesVersion: kubernetes.version });
  return { baseRoot, binDir: kubernetes.dir, kubernetesVersion: kubernetes.version, ...images };
}

async function ensureTools(platform: Platform | undefined, options: EnsureOptions): Promise<Tools> {
  return {
    crictlDir: await ensureBuilt(await crictlBuild(), options),
    toolsDir: await ensureBuilt(await toolsBuild(), options),
    etcdDir: platform === 'main' ? await ensureBuilt(await etcdBuild(), options) : undefined,
  };
}
