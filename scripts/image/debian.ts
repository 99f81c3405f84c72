import { mkdir, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { privateApt } from '../../lab/base/apt.ts';
import { EXCLUDED, SUITE } from '../../lab/base/recipe.ts';
import { mmdebstrap, withAdvice } from '../../lab/base/root.ts';
import { cacheDirectory } from '../../lib/files.ts';
import { buildOnce, keyOf } from '../../lib/install/cache.ts';
import { during, type Progress, type Step } from '../../lib/progress.ts';

/**
 * ssh and ssh-keygen for the worker, CA certificates, Node's libraries, an init process that reaps exited SSH
 * connections, and names for the user IDs that the cluster assigns.
 */
const PACKAGES = [
  'openssh-client',
  'ca-certificates',
  'libstdc++6',
  'libatomic1',
  'tini',
  'libnss-extrausers',
];
/** A fixed date, because accounts record their creation time. */
const SELECTION = { variant: 'essential', packages: PACKAGES, env: { SOURCE_DATE_EPOCH: '0' } } as const;
/** Unused at run time, or specific to the time and place of the build. */
const EMPTIED = ['dev', 'run', 'var/cache', 'var/log', 'var/lib/apt', 'etc/apt'];
const REMOVED = ['etc/hostname', 'etc/resolv.conf', 'var/lib/dpkg/status-old'];
/** Where `start.sh` writes the name of the user that it runs as. */
const USERS = { path: 'var/lib/extrausers/passwd', at: '/tmp/passwd' };
/** Increment when the steps below change. */
const LAYOUT = 'layout-1';

interface DebianOptions {
  progress: Progress;
  signal?: AbortSignal | undefined;
}

/** Rebuilt daily to pick up security fixes. */
export async function imageDebian({ progress, signal }: DebianOptions): Promise<string> {
  const directory = join(cacheDirectory(), 'worker-image');
  const today = new Date().toISOString().slice(0, 10);
  const name = `${SUITE}-${today}-${keyOf(LAYOUT, JSON.stringify([SELECTION, EXCLUDED, EMPTIED, REMOVED, USERS]))}`;
  const what = `the Debian ${SUITE} base system`;
  const build = async (root: string) => {
    await during(progress, `Installing ${what}`, (step) => install(root, step, signal), { usually: '1 min' });
    await removeOlder(directory, today);
  };
  return buildOnce(join(directory, name), build, { what, progress, signal, needs: 400_000_000 });
}

async function install(root: string, step: Step, signal?: AbortSignal): Promise<void> {
  // Next to the root, where the next build cleans up after an interrupted one.
  const work = `${root}.work`;
  try {
    step.update('reading the package lists');
    const apt = await privateApt(join(work, 'apt'), SUITE, signal);
    await apt.extract(join(work, 'tools'), ['mmdebstrap']);
    await mmdebstrap(root, work, apt.sources, step, signal, SELECTION);
    await configure(root);
  } catch (error) {
    throw withAdvice(error);
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

async function configure(root: string): Promise<void> {
  for (const dir of EMPTIED) {
    await rm(join(root, dir), { recursive: true });
    await mkdir(join(root, dir));
  }
  for (const file of REMOVED) await rm(join(root, file), { force: true });
  await symlink(USERS.at, join(root, USERS.path));
  await writeFile(
    join(root, 'etc/nsswitch.conf'),
    'passwd: files extrausers\ngroup: files\nhosts: files dns\n',
  );
}

async function removeOlder(directory: string, today: string): Promise<void> {
  const older = (await readdir(directory)).filter((name) => !name.includes(today));
  for (const name of older) await rm(join(directory, name), { recursive: true, force: true });
}
