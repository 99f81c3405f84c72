import { readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { buildOnce, cacheDir, keyOf } from '../host/cache.ts';
import { during, type TaskOptions } from '../host/progress.ts';
import { thisMachine } from '../host/requirements.ts';
import { mustRun } from '../host/run.ts';
import { KUBERNETES_COMMANDS } from './ensure.ts';

const VERSION = '1.34.3';
const BUILD = 'h6950dcc_0';
/** SHA-256 of each package. */
const PACKAGES = {
  'kubernetes-client': '1d64241b9bc5bd6513094543b98e19ce80918b9df392cee6e001aebaafadcc8e',
  'kubernetes-node': 'd1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16',
  'kubernetes-server': '631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907',
};

export const CONDA_KUBERNETES = `v${VERSION}`;

export function condaDir(): string {
  return join(cacheDir(), 'bin', `kubernetes-${CONDA_KUBERNETES}-${BUILD}-${keyOf(...KUBERNETES_COMMANDS)}`);
}

/** conda-forge has the server package for x86-64 only. */
export function canUseConda(): boolean {
  return process.arch === 'x64' && thisMachine().has('micromamba');
}

/** Installs Kubernetes from conda-forge if it is missing, and returns the directory of its commands. */
export function ensureFromConda({ progress, signal }: TaskOptions): Promise<string> {
  const what = `Kubernetes ${CONDA_KUBERNETES}`;
  const build = (out: string) =>
    during(progress, `Installing ${what} from conda-forge`, () => install(out, signal), { usually: '20 s' });
  return buildOnce(condaDir(), build, { what, progress, signal, needs: 1_500_000_000 });
}

async function install(out: string, signal: AbortSignal | undefined): Promise<void> {
  // A private root prefix leaves the user's own environments and package cache alone.
  const root = join(out, 'mamba');
  const prefix = join(root, 'environment');
  const specs = Object.keys(PACKAGES).map((name) => `${name}=${VERSION}=${BUILD}`);
  const flags = ['--yes', '--quiet', '--no-deps', '--override-channels', '--channel', 'conda-forge'];
  try {
    await mustRun(['micromamba', 'create', '--root-prefix', root, '--prefix', prefix, ...flags, ...specs], {
      dieWithParent: true,
      signal,
    });
    for (const [name, expected] of Object.entries(PACKAGES)) {
      const record = await readFile(join(prefix, 'conda-meta', `${name}-${VERSION}-${BUILD}.json`), 'utf8');
      const { sha256 } = JSON.parse(record) as { sha256?: string };
      if (sha256 !== expected) throw new Error(`${name} has SHA-256 ${sha256}, expected ${expected}`);
    }
    for (const name of KUBERNETES_COMMANDS) await rename(join(prefix, 'bin', name), join(out, name));
  } finally {
    await rm(root, { recursive: true, force: true });
  }
}
