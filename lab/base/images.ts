import { cp, mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { cacheDirectory } from '../../lib/files.ts';
import { buildOnce, keyOf } from '../../lib/install/cache.ts';
import type { Platform } from '../../lib/lab-variants.ts';
import { mustRun } from '../../lib/process.ts';
import { during, type TaskOptions } from '../../lib/progress.ts';
import type { Addons } from '../binaries/addons.ts';
import { releaseOf } from '../kubeadm/releases.ts';
import { packImage } from './oci.ts';
import { PAUSE_IMAGE } from './recipe.ts';

export interface Images {
  /** Contains an uncompressed OCI archive of each image, such as `pause.tar`, for `ctr image import`. */
  imagesDir: string;
  /** "3.5.16". */
  etcdVersion: string;
  /** Image name in the archive. Also containerd's sandbox image. */
  pauseImage: string;
  /**
   * Referenced by digest, as in an OpenShift release: `lab.local/etcd@sha256:…`. Has busybox, etcd, etcdctl, etcdutl
   * and etcd-readyz in /usr/bin. No entry point: the pod supplies its own script. For kubeadm, it has only the
   * commands of the official image.
   */
  etcdImage: string;
  /**
   * Referenced by digest. Has busybox, kube-apiserver, kube-controller-manager and kube-scheduler in /usr/bin. kubeadm
   * has an image for each of them; this is the API server's.
   */
  hyperkubeImage: string;
}

interface ImagesOptions extends TaskOptions {
  /** The Debian root, which provides busybox, etcd 3.5 and shared libraries. */
  debian: string;
  binDir: string;
  /** Provides pause and etcd-readyz. */
  toolsDir: string;
  /** An etcd build to use instead of Debian's. */
  etcdDir: string | undefined;
  kubernetesVersion: string;
  platform?: Platform | undefined;
  addons?: Addons | undefined;
}

/** Increment when the image layout changes. The cache key already covers the binaries. */
const LAYOUT = 'layout-3';
/** The prefix of all image names. Only a lab with CRI-O has a registry of this name. */
export const REGISTRY = 'lab.local';
export const CONTROL_PLANE = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];
/** Maps each command to its name in a Go build. */
const ETCD = { etcd: 'server', etcdctl: 'etcdctl', etcdutl: 'etcdutl' };

/** Packs the image archives from local binaries, because the lab reaches no public registry. */
export async function ensureImages(options: ImagesOptions): Promise<Images> {
  const { debian, binDir, toolsDir, etcdDir = '', kubernetesVersion, progress, signal } = options;
  const addonDirs = options.addons ? [options.addons.corednsDir, options.addons.kubeProxyDir] : [];
  const isKubeadm = options.platform === 'kubeadm';
  const target = join(
    cacheDirectory(),
    'images',
    `${kubernetesVersion}-${isKubeadm ? 'kubeadm-' : ''}${keyOf(LAYOUT, ...[debian, binDir, toolsDir, etcdDir, ...addonDirs].map((dir) => basename(dir)))}`,
  );
  const what = "the lab's container images";
  await buildOnce(
    target,
    (dir) => during(progress, `Packing ${what}`, () => pack(dir, options), { usually: '5 s' }),
    { what, progress, signal, needs: 1_200_000_000 },
  );
  const read = async (file: string) => (await readFile(join(target, file), 'utf8')).trim();
  const byDigest = async (image: string) => (await read(`${image}.names`)).split(' ')[1] ?? '';
  return {
    imagesDir: target,
    etcdVersion: await read('etcd.version'),
    pauseImage: pauseImageOf(options),
    etcdImage: await byDigest('etcd'),
    hyperkubeImage: await byDigest(isKubeadm ? 'kube-apiserver' : 'hyperkube'),
  };
}

/** An image to pack into `file`.tar. */
interface Image {
  name: string;
  file: string;
  fill: (rootfs: string) => Promise<void>;
  entrypoint?: string;
}

/** The directory with the etcd commands, and their version. */
interface Etcd {
  bin: string;
  version: string;
}

async function pack(dir: string, options: ImagesOptions): Promise<void> {
  const rootfs = join(dir, 'rootfs');
  const work = join(dir, 'work');
  // Also kept next to the archives for the lab's faults and checks.
  const etcd = await copyEtcd(join(dir, 'bin'), options);
  const layout = options.platform === 'kubeadm' ? kubeadmImages : openShiftImages;
  const pause: Image = {
    name: pauseImageOf(options),
    file: 'pause',
    fill: (root) => cp(join(options.toolsDir, 'pause'), join(root, 'pause')),
    entrypoint: '/pause',
  };
  for (const { name, file, fill, entrypoint } of [pause, ...layout(options, etcd), ...addonImages(options)]) {
    await mkdir(rootfs, { recursive: true });
    await fill(rootfs);
    const start = entrypoint ? { entrypoint: [entrypoint] } : { cmd: ['/bin/sh'] };
    const out = join(dir, `${file}.tar`);
    const digest = await packImage({ name, rootfs, work, out, signal: options.signal, ...start });
    const byDigest = `${name.replace(/:[^/]*$/, '')}@${digest}`;
    await writeFile(join(dir, `${file}.names`), `${name} ${byDigest}\n`);
    await rm(rootfs, { recursive: true });
  }
  await writeFile(join(dir, 'etcd.version'), `${etcd.version}\n`);
}

function pauseImageOf(options: ImagesOptions): string {
  return options.platform === 'kubeadm' ? `${REGISTRY}/pause:${releaseOf(options).pauseTag}` : PAUSE_IMAGE;
}

async function copyEtcd(bin: string, { debian, etcdDir, signal }: ImagesOptions): Promise<Etcd> {
  for (const [name, built] of Object.entries(ETCD))
    await cp(etcdDir ? join(etcdDir, built) : join(debian, 'usr/bin', name), join(bin, name));
  const etcd = etcdDir ? [join(bin, 'etcd')] : ['chroot', debian, 'etcd'];
  const [version = ''] =
    /\d+\.\d+\.\d+/.exec((await mustRun([...etcd, '--version'], { signal })).stdout) ?? [];
  return { bin, version };
}

function openShiftImages(
  { debian, binDir, toolsDir, kubernetesVersion, signal }: ImagesOptions,
  etcd: Etcd,
): Image[] {
  const hyperkube = async (rootfs: string) => {
    await addBusybox(debian, rootfs, signal);
    await addLibraries(debian, rootfs, signal);
    for (const name of CONTROL_PLANE) await cp(join(binDir, name), join(rootfs, 'usr/bin', name));
  };
  const etcdWithShell = async (rootfs: string) => {
    await addBusybox(debian, rootfs, signal);
    await addLibraries(debian, rootfs, signal);
    await cp(etcd.bin, join(rootfs, 'usr/bin'), { recursive: true });
    await cp(join(toolsDir, 'etcd-readyz'), join(rootfs, 'usr/bin/etcd-readyz'));
  };
  return [
    { name: `${REGISTRY}/hyperkube:${kubernetesVersion}`, file: 'hyperkube', fill: hyperkube },
    { name: `${REGISTRY}/etcd:${etcd.version}`, file: 'etcd', fill: etcdWithShell },
  ];
}

/** Like the images on registry.k8s.io, with the names that kubeadm expects and no other commands. */
function kubeadmImages({ debian, binDir, kubernetesVersion, signal }: ImagesOptions, etcd: Etcd): Image[] {
  const components = CONTROL_PLANE.map((name) => ({
    name: `${REGISTRY}/${name}:${kubernetesVersion}`,
    file: name,
    entrypoint: `/usr/local/bin/${name}`,
    fill: async (rootfs: string) => {
      await addLibraries(debian, rootfs, signal);
      await cp(join(binDir, name), join(rootfs, 'usr/local/bin', name));
    },
  }));
  const fill = async (rootfs: string) => {
    await cp(etcd.bin, join(rootfs, 'usr/local/bin'), { recursive: true });
    if (!etcd.version.startsWith('3.5.')) return;
    // The official 3.5 images have a shell without utilities, and no etcdutl.
    await rm(join(rootfs, 'usr/local/bin/etcdutl'));
    await cp(join(debian, 'usr/bin/dash'), join(rootfs, 'bin/sh'));
    await addLibraries(debian, rootfs, signal);
  };
  const name = `${REGISTRY}/etcd:${etcd.version}-0`;
  return [...components, { name, file: 'etcd', entrypoint: '/usr/local/bin/etcd', fill }];
}

function addonImages({ addons, debian, kubernetesVersion, signal }: ImagesOptions): Image[] {
  if (!addons) return [];
  const kubeProxy = async (rootfs: string) => {
    await cp(join(addons.kubeProxyDir, 'kube-proxy'), join(rootfs, 'usr/local/bin/kube-proxy'));
    // kube-proxy runs iptables, which loads its extensions from this directory.
    const extensions = '/usr/lib/x86_64-linux-gnu/xtables';
    await cp(join(debian, extensions), join(rootfs, extensions), { recursive: true, verbatimSymlinks: true });
    await cp(join(debian, 'usr/sbin/xtables-nft-multi'), join(rootfs, 'usr/sbin/iptables'));
    for (const name of ['iptables-save', 'iptables-restore'])
      await symlink('iptables', join(rootfs, 'usr/sbin', name));
    await addLibraries(debian, rootfs, signal, [
      '/usr/sbin/xtables-nft-multi',
      `${extensions}/libxt_statistic.so`,
    ]);
  };
  return [
    { name: `${REGISTRY}/kube-proxy:${kubernetesVersion}`, file: 'kube-proxy', fill: kubeProxy },
    {
      name: `${REGISTRY}/coredns:${addons.corednsVersion}`,
      file: 'coredns',
      entrypoint: '/coredns',
      fill: (rootfs) => cp(join(addons.corednsDir, 'coredns'), join(rootfs, 'coredns')),
    },
  ];
}

/** Adds a shell and common commands for pod scripts and debugging. */
async function addBusybox(debian: string, rootfs: string, signal?: AbortSignal): Promise<void> {
  for (const dir of ['bin', 'etc', 'tmp', 'root', 'usr/bin'])
    await mkdir(join(rootfs, dir), { recursive: true });
  await cp(join(debian, 'usr/bin/busybox'), join(rootfs, 'bin/busybox'));
  const { stdout } = await mustRun(['chroot', debian, 'busybox', '--list'], { signal });
  for (const applet of stdout.trim().split('\n')) {
    if (applet !== 'busybox') await symlink('busybox', join(rootfs, 'bin', applet));
  }
  await writeFile(join(rootfs, 'etc/passwd'), 'root:x:0:0:root:/root:/bin/sh\n');
  await writeFile(join(rootfs, 'etc/group'), 'root:x:0:\n');
}

/** By default libc: Debian's etcd needs it, and conda-forge's Kubernetes needs its loader. */
async function addLibraries(
  debian: string,
  rootfs: string,
  signal: AbortSignal | undefined,
  programs = ['/usr/bin/etcd'],
): Promise<void> {
  const { stdout } = await mustRun(['chroot', debian, 'ldd', ...programs], { signal });
  for (const file of stdout.match(/(?<=[ \t])\/\S+/g) ?? []) {
    await mkdir(dirname(join(rootfs, file)), { recursive: true });
    await cp(join(debian, file), join(rootfs, file), { dereference: true });
  }
}
