import { readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { buildOnce, cacheDir, keyOf } from '../host/cache.ts';
import { during, type TaskOptions } from '../host/progress.ts';
import { thisMachine } from '../host/requirements.ts';
import { mustRun } from '../host/run.ts';
import { KUBERNETES_COMMANDS } from './ensure.ts';

/** conda-forge packages of one version and build, with the SHA-256 of each, and the commands to keep. */
interface CondaBuild {
  version: string;
  build: string;
  packages: Record<string, string>;
  commands: readonly string[];
}

const KUBERNETES: CondaBuild = {
  version: '1.34.3',
  build: 'h6950dcc_0',
  packages: {
    'kubernetes-client': '1d64241b9bc5bd6513094543b98e19ce80918b9df392cee6e001aebaafadcc8e',
    'kubernetes-node': 'd1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16',
    'kubernetes-server': '631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907',
  },
  commands: KUBERNETES_COMMANDS,
};

const SEAWEEDFS: CondaBuild = {
  version: '4.18',
  build: 'hfc2019e_0',
  packages: { seaweedfs: '9267bfd6eaa3b3c0fd8278f28cca98b8f63c8593b1ab02b309aad26043445288' },
  commands: ['weed'],
};

export const CONDA_KUBERNETES = `v${KUBERNETES.version}`;

export function condaDir(): string {
  return join(cacheDir(), 'bin', `kubernetes-${CONDA_KUBERNETES}-${KUBERNETES.build}-${keyOf(...KUBERNETES_COMMANDS)}`);
}

/** conda-forge has the server packages for x86-64 only. */
export function canUseConda(): boolean {
  return process.arch === 'x64' && thisMachine().has('micromamba');
}

/** Installs Kubernetes from conda-forge if it is missing, and returns the directory of its commands. */
export function ensureFromConda(options: TaskOptions): Promise<string> {
  return ensure(`Kubernetes ${CONDA_KUBERNETES}`, KUBERNETES, condaDir(), options);
}

/** Installs SeaweedFS, the S3 server for tests, if it is missing. Returns its command. */
export async function ensureSeaweedFs(options: TaskOptions): Promise<string> {
  const directory = join(cacheDir(), 'bin', `seaweedfs-${SEAWEEDFS.version}-${SEAWEEDFS.build}`);
  return join(await ensure(`SeaweedFS ${SEAWEEDFS.version}`, SEAWEEDFS, directory, options), 'weed');
}

function ensure(what: string, wanted: CondaBuild, directory: string, { progress, signal }: TaskOptions): Promise<string> {
  const build = (out: string) =>
    during(progress, `Installing ${what} from conda-forge`, () => install(wanted, out, signal), { usually: '20 s' });
  return buildOnce(directory, build, { what, progress, signal, needs: 1_500_000_000 });
}

async function install({ version, build, packages, commands }: CondaBuild, out: string, signal: AbortSignal | undefined): Promise<void> {
  // A private root prefix leaves the user's own environments and package cache alone.
  const root = join(out, 'mamba');
  const prefix = join(root, 'environment');
  const specs = Object.keys(packages).map((name) => `${name}=${version}=${build}`);
  const flags = ['--yes', '--quiet', '--no-deps', '--override-channels', '--channel', 'conda-forge'];
  try {
    await mustRun(['micromamba', 'create', '--root-prefix', root, '--prefix', prefix, ...flags, ...specs], {
      dieWithParent: true,
      signal,
    });
    for (const [name, expected] of Object.entries(packages)) {
      const record = await readFile(join(prefix, 'conda-meta', `${name}-${version}-${build}.json`), 'utf8');
      const { sha256 } = JSON.parse(record) as { sha256?: string };
      if (sha256 !== expected) throw new Error(`${name} has SHA-256 ${sha256}, expected ${expected}`);
    }
    for (const name of commands) await rename(join(prefix, 'bin', name), join(out, name));
  } finally {
    await rm(root, { recursive: true, force: true });
  }
}
