import { chmod, cp, mkdir, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { basename, dirname, join, matchesGlob } from 'node:path';
import { cacheDirectory } from '../../lib/files.ts';
import { buildOnce, keyOf } from '../../lib/install/cache.ts';
import type { Platform, Runtime } from '../../lib/lab-variants.ts';
import { mustRun } from '../../lib/process.ts';
import { during, type Step, type TaskOptions } from '../../lib/progress.ts';
import { aptProxies } from '../host/proxies.ts';
import { writeTree } from '../node/files.ts';
import { CRI_O_PACKAGES, imageFiles, NOT_ON_RHCOS } from '../rhcos/root.ts';
import { privateApt } from './apt.ts';
import * as recipe from './recipe.ts';

const DEBIAN_BYTES = 1_200_000_000;

/** The base root without lab binaries, so that a new Kubernetes version does not download Debian again. */
export async function ensureDebian(
  { progress, signal }: TaskOptions,
  runtime: Runtime = 'containerd',
): Promise<string> {
  const packages = runtime === 'cri-o' ? CRI_O_PACKAGES : undefined;
  const key = keyOf(JSON.stringify(recipe), ...(packages ?? []));
  const target = join(cacheDirectory(), 'debian', `${recipe.SUITE}-${key}`);
  const what = `the nodes' Debian ${recipe.SUITE} root`;
  const build = (root: string) =>
    during(
      progress,
      `Building ${what}`,
      (step) => buildDebian(root, packages ?? recipe.PACKAGES, step, signal),
      {
        usually: '1 min',
      },
    );
  return buildOnce(target, build, { what, progress, signal, needs: DEBIAN_BYTES });
}

/**
 * Debian with kubelet, kubectl and crictl, and with kubeadm or CRI-O if the lab uses them. Unchanged files are hard links
 * to the Debian root.
 */
export async function ensureBase(
  options: TaskOptions & {
    debian: string;
    binDir: string;
    crictlDir: string;
    crioDir?: string | undefined;
    platform?: Platform | undefined;
  },
): Promise<string> {
  const { debian, binDir, crictlDir, crioDir, progress, signal } = options;
  const kubeadm = options.platform === 'kubeadm' ? ['kubeadm'] : [];
  // Upstream's packages install into /usr/bin.
  const bin = options.platform === 'kubeadm' || crioDir ? 'usr/bin' : 'usr/local/bin';
  const rhcos = crioDir ? [basename(crioDir), JSON.stringify(imageFiles())] : [];
  const key = keyOf(basename(debian), basename(binDir), basename(crictlDir), ...kubeadm, ...rhcos);
  const target = join(cacheDirectory(), 'base', `${recipe.SUITE}-${key}`);
  const commands = [
    ...['kubelet', 'kubectl', ...kubeadm].map((name) => join(binDir, name)),
    join(crictlDir, 'crictl'),
  ];
  const build = async (root: string) => {
    await mustRun(['cp', '--archive', '--link', debian, root], { signal });
    // Real masters have the etcd binaries only in the container image, so node scripts must not find them on the host.
    await removeMatching(root, '/usr/bin/etcd*');
    for (const command of commands) await cp(command, join(root, bin, basename(command)));
    if (crioDir) await makeLikeRhcos(root, crioDir);
  };
  const what = "the nodes' root with kubelet and tools";
  const assemble = (root: string) => during(progress, `Assembling ${what}`, () => build(root));
  return buildOnce(target, assemble, { what, progress, signal, needs: 300_000_000 });
}

async function makeLikeRhcos(root: string, crioDir: string): Promise<void> {
  for (const path of NOT_ON_RHCOS) await rm(join(root, path), { recursive: true, force: true });
  await cp(join(crioDir, 'crio'), join(root, 'usr/bin/crio'));
  writeTree(root, imageFiles());
}

async function buildDebian(
  root: string,
  packages: readonly string[],
  step: Step,
  signal?: AbortSignal,
): Promise<void> {
  // Next to the root, so that the next build cleans up after an interrupted build.
  const work = `${root}.work`;
  try {
    step.update('reading the package lists');
    const apt = await privateApt(join(work, 'apt'), recipe.SUITE, signal);
    step.update('fetching mmdebstrap');
    await apt.extract(join(work, 'tools'), ['mmdebstrap']);
    await mmdebstrap(root, work, apt.sources, step, signal, { variant: 'minbase', packages });
    step.update('configuring');
    await configure(root, signal);
  } catch (error) {
    throw withAdvice(error);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

/** Packages to install and installation options. */
interface PackageSelection {
  variant: 'minbase' | 'essential';
  packages: readonly string[];
  env?: NodeJS.ProcessEnv;
}

/** Expects mmdebstrap in `work`/tools. */
export async function mmdebstrap(
  root: string,
  work: string,
  sources: string,
  step: Step,
  signal: AbortSignal | undefined,
  { variant, packages, env }: PackageSelection,
): Promise<void> {
  const tools = join(work, 'tools', 'usr', 'bin');
  const exclude = recipe.EXCLUDED.map((path) => `--dpkgopt=path-exclude=${path}`);
  // Run in namespaces that are destroyed with this process. Otherwise the mounts in the root (/dev, /proc) could
  // remain, and deleting an interrupted root would delete host files.
  const contained = 'unshare --mount --pid --fork --kill-child --mount-proc'.split(' ');
  const command = [
    join(tools, 'mmdebstrap'),
    '--mode=root',
    `--variant=${variant}`,
    '--skip=check/qemu',
    '--verbose',
  ];
  const wanted = [`--include=${packages.join(',')}`, ...exclude];
  await mustRun([...contained, ...command, ...wanted, recipe.SUITE, root, sources], {
    dieWithParent: true,
    env: { ...aptProxies(), ...env, TMPDIR: work, PATH: `${tools}:${process.env['PATH']}` },
    signal,
    onLine: (line) => {
      const detail = packageProgress(line);
      if (detail) step.update(detail);
    },
  });
}

/** Extracts progress from a line of dpkg or apt output, if it has any. */
export function packageProgress(line: string): string | undefined {
  const downloading = /^Get:(\d+) \S+ \S+ \S+ (\S+) /.exec(line);
  if (downloading) return `downloading package ${downloading[1]}: ${downloading[2]}`;
  const unpacking = /^(Unpacking|Setting up) (\S+?)(:\S+)? /.exec(line);
  return unpacking
    ? `${unpacking[1] === 'Unpacking' ? 'unpacking' : 'setting up'} ${unpacking[2]}`
    : undefined;
}

async function configure(root: string, signal?: AbortSignal): Promise<void> {
  await mustRun(['chroot', root, 'useradd', '--create-home', '--shell', '/bin/bash', recipe.LOGIN_USER], {
    signal,
  });
  // No password. sshd would treat "!" as a locked account.
  await mustRun(['chroot', root, 'usermod', '--password', '*', recipe.LOGIN_USER], { signal });
  for (const pattern of recipe.REMOVED) await removeMatching(root, pattern);
  for (const dir of recipe.DIRECTORIES) await mkdir(join(root, dir), { recursive: true });
  for (const [path, { content, mode }] of Object.entries(recipe.FILES)) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await writeFile(join(root, path), content);
    await chmod(join(root, path), mode ?? 0o644);
  }
  for (const [path, to] of Object.entries(recipe.LINKS)) {
    await rm(join(root, path), { force: true });
    await symlink(to, join(root, path));
  }
}

async function removeMatching(root: string, pattern: string): Promise<void> {
  const dir = join(root, dirname(pattern));
  const names = await readdir(dir).catch(() => []);
  for (const name of names)
    if (matchesGlob(name, basename(pattern))) await rm(join(dir, name), { force: true });
}

/** Adds troubleshooting advice to common errors. */
export function withAdvice(error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  if (/NO_PUBKEY|not signed/.test(error.message)) {
    return new Error(
      `${error.message}\nThis machine does not have the signing keys for Debian ${recipe.SUITE}: ` +
        'install a current debian-archive-keyring with apt-get, then run the same command again.',
      { cause: error },
    );
  }
  if (/Could not resolve|Failed to fetch|Unable to connect|Temporary failure/.test(error.message)) {
    return new Error(
      `${error.message}\nThe Debian mirror is unreachable. It is configured in this machine's apt sources (/etc/apt). ` +
        'Check the sources, the network, and HTTP_PROXY if you use a proxy, then run the same command again.',
      { cause: error },
    );
  }
  return error;
}
