import { cp, mkdir, rename, rm, stat, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { packImage } from '../../lab/base/oci.ts';
import { ensureCommands } from '../../lab/host/requirements.ts';
import { cacheDirectory } from '../../lib/files.ts';
import { isDiskFull, requireSpace } from '../../lib/install/disk.ts';
import { withLock } from '../../lib/locks.ts';
import { mustRun } from '../../lib/process.ts';
import { during, type Progress } from '../../lib/progress.ts';
import { buildArchive, unpackArchive } from '../archive/build.ts';
import { manifest } from '../archive/project.ts';
import { imageDebian } from './debian.ts';

export interface WorkerImage {
  /** The image, as a tar file. */
  file: string;
  /** "localhost/control-plane-recovery:0.3.0". */
  name: string;
  digest: string;
  bytes: number;
}

interface BuildOptions {
  /** The directory that the image is written to. */
  into: string;
  /** The archive of cpr for this machine, which the image contains. Default: built from this checkout. */
  program?: string | undefined;
  progress: Progress;
  signal?: AbortSignal | undefined;
}

const COMMANDS = [
  { command: 'apt-get', package: 'apt', why: "to download the image's Debian packages" },
  { command: 'perl', package: 'perl', why: 'for mmdebstrap, which builds the Debian base system' },
  { command: 'unshare', package: 'util-linux', why: 'to isolate the mounts of mmdebstrap' },
  { command: 'tar', package: 'tar', why: 'to pack the image' },
];

/** An ID that no host account uses. */
const USER = '65532:65532';

/** Where the inventory and its files are mounted. */
const CONFIG = 'etc/cpr';

/** Needs root, to install Debian packages, but no container engine. */
export async function buildWorkerImage({
  into,
  program,
  progress,
  signal,
}: BuildOptions): Promise<WorkerImage> {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) {
    throw new Error('Run this command as root on Linux, which is required to install Debian packages.');
  }
  await ensureCommands(COMMANDS, progress, signal);
  const { name: project, version, description, license } = await manifest();
  const name = `localhost/${project}:${version}`;
  const file = join(into, `${project}-${version}.tar`);
  const unfinished = `${file}.part`;
  const debian = await imageDebian({ progress, signal });
  const work = join(cacheDirectory(), 'worker-image.work');
  const rootfs = join(work, 'rootfs');
  const assemble = async () => {
    await rm(work, { recursive: true, force: true });
    await mkdir(work, { recursive: true });
    await mustRun(['cp', '--archive', '--link', debian, rootfs], { signal });
    await mkdir(join(rootfs, CONFIG));
    await cp(join(import.meta.dirname, 'start.sh'), join(rootfs, 'opt/start'));
    await symlink('/opt/cpr/bin/cpr', join(rootfs, 'usr/local/bin/cpr'));
    const archive = program ?? (await buildArchive({ into: work, progress, signal })).file;
    await unpackArchive(archive, join(rootfs, 'opt/cpr'), signal);
  };
  const pack = () =>
    packImage({
      name,
      rootfs,
      work: join(work, 'blobs'),
      out: unfinished,
      compress: true,
      writable: ['tmp'],
      user: USER,
      env: [
        'HOME=/tmp',
        `CPR_CONFIG=/${CONFIG}/clusters.yaml`,
        `TEMPORAL_CONFIG_FILE=/${CONFIG}/temporal.toml`,
      ],
      workingDir: `/${CONFIG}`,
      entrypoint: ['/usr/bin/tini', '--', '/opt/start'],
      cmd: ['worker'],
      labels: {
        'org.opencontainers.image.title': project,
        'org.opencontainers.image.description': description,
        'org.opencontainers.image.version': version,
        'org.opencontainers.image.licenses': license,
      },
      signal,
    });
  const what = "the worker's image";
  return withLock(work, { what, progress, signal }, async () => {
    await requireSpace(what, work, 1_500_000_000);
    try {
      await assemble();
      const digest = await during(progress, 'Packing the image', pack, { usually: '30 s' });
      await rename(unfinished, file);
      return { file, name, digest, bytes: (await stat(file)).size };
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      throw new Error(
        `The disk filled up while building ${what}. Free some space at ${into} and ${cacheDirectory()}, and run the same command again.`,
        { cause: error },
      );
    } finally {
      await rm(unfinished, { force: true });
      await rm(work, { recursive: true, force: true });
    }
  });
}
