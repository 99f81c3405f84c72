import { cp, mkdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { buildOnce, cacheDir, keyOf } from '../host/cache.ts';
import { during, type TaskOptions } from '../host/progress.ts';
import { mustRun } from '../host/run.ts';
import { packImage } from './oci.ts';
import { PAUSE_IMAGE } from './recipe.ts';

export interface Images {
  imagesDir: string;
  etcdVersion: string;
  pauseImage: string;
  etcdImage: string;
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
}

/** Increment when the image layout changes. The cache key already covers the binaries. */
const LAYOUT = 'layout-3';
const CONTROL_PLANE = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];
/** Maps each command to its name in a Go build. */
const ETCD = { etcd: 'server', etcdctl: 'etcdctl', etcdutl: 'etcdutl' };

/** Packs the three image archives from local binaries, because the lab has no registry. */
export async function ensureImages(options: ImagesOptions): Promise<Images> {
  const { debian, binDir, toolsDir, etcdDir = '', kubernetesVersion, progress, signal } = options;
  const target = join(
    cacheDir(),
    'images',
    `${kubernetesVersion}-${keyOf(LAYOUT, ...[debian, binDir, toolsDir, etcdDir].map((dir) => basename(dir)))}`,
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
    pauseImage: PAUSE_IMAGE,
    etcdImage: await byDigest('etcd'),
    hyperkubeImage: await byDigest('hyperkube'),
  };
}

async function pack(
  dir: string,
  { debian, binDir, toolsDir, etcdDir, kubernetesVersion, signal }: ImagesOptions,
): Promise<void> {
  const rootfs = join(dir, 'rootfs');
  const work = join(dir, 'work');
  const build = async (name: string, file: string, fill: () => Promise<void>, entrypoint?: string) => {
    await mkdir(rootfs, { recursive: true });
    await fill();
    const start = entrypoint ? { entrypoint: [entrypoint] } : { cmd: ['/bin/sh'] };
    const out = join(dir, `${file}.tar`);
    const digest = await packImage({ name, rootfs, work, out, signal, ...start });
    const byDigest = `${name.replace(/:[^/]*$/, '')}@${digest}`;
    await writeFile(join(dir, `${file}.names`), `${name} ${byDigest}\n`);
    await rm(rootfs, { recursive: true });
  };
  await build(PAUSE_IMAGE, 'pause', () => cp(join(toolsDir, 'pause'), join(rootfs, 'pause')), '/pause');
  await build(`lab.local/hyperkube:${kubernetesVersion}`, 'hyperkube', async () => {
    await addBusybox(debian, rootfs, signal);
    await addLibc(debian, rootfs, signal);
    for (const name of CONTROL_PLANE) await cp(join(binDir, name), join(rootfs, 'usr/bin', name));
  });
  // Also kept next to the archives for the lab's faults and checks.
  const etcdBin = join(dir, 'bin');
  for (const [name, built] of Object.entries(ETCD))
    await cp(etcdDir ? join(etcdDir, built) : join(debian, 'usr/bin', name), join(etcdBin, name));
  const etcd = etcdDir ? [join(etcdBin, 'etcd')] : ['chroot', debian, 'etcd'];
  const [etcdVersion = ''] =
    /\d+\.\d+\.\d+/.exec((await mustRun([...etcd, '--version'], { signal })).stdout) ?? [];
  await build(`lab.local/etcd:${etcdVersion}`, 'etcd', async () => {
    await addBusybox(debian, rootfs, signal);
    await addLibc(debian, rootfs, signal);
    await cp(etcdBin, join(rootfs, 'usr/bin'), { recursive: true });
    await cp(join(toolsDir, 'etcd-readyz'), join(rootfs, 'usr/bin/etcd-readyz'));
  });
  await writeFile(join(dir, 'etcd.version'), `${etcdVersion}\n`);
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

/** Debian's etcd needs libc, and conda-forge's Kubernetes needs its loader. */
async function addLibc(debian: string, rootfs: string, signal?: AbortSignal): Promise<void> {
  const { stdout } = await mustRun(['chroot', debian, 'ldd', '/usr/bin/etcd'], { signal });
  for (const file of stdout.match(/\/\S+/g) ?? []) {
    await mkdir(dirname(join(rootfs, file)), { recursive: true });
    await cp(join(debian, file), join(rootfs, file), { dereference: true });
  }
}
