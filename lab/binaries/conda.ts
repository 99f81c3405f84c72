import { join } from 'node:path';
import { cacheDirectory, exists } from '../../lib/files.ts';
import { buildOnce, keyOf } from '../../lib/install/cache.ts';
import { during, type TaskOptions } from '../../lib/progress.ts';
import { thisMachine } from '../host/requirements.ts';
import { type CondaBuild, installFromConda } from '../../lib/install/conda.ts';
import { KUBERNETES_COMMANDS } from './ensure.ts';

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

const KUBERNETES_1_29: CondaBuild = {
  version: '1.29.4',
  build: 'hca7a7c1_0',
  packages: {
    'kubernetes-client': 'ca4a46621883ace084fc4ce3ccc36850f15f0e860b1e997f04aa88b3aeb664c9',
    'kubernetes-node': '1b2c35e8f021cb8aa0f98c54456645bb42dd646ad32a060bf58ab0fb7942db6b',
    'kubernetes-server': '5faca8d0481bde579f00d1fda0b4a97e0b33f36526a9ea1188a75a0fbfe381d3',
  },
  commands: KUBERNETES_COMMANDS,
};

export const CONDA_KUBERNETES = `v${KUBERNETES.version}`;

export function condaDir({ version, build }: CondaBuild = KUBERNETES): string {
  return join(cacheDirectory(), 'bin', `kubernetes-v${version}-${build}-${keyOf(...KUBERNETES_COMMANDS)}`);
}

/** conda-forge has the server packages for x86-64 only. */
export function canUseConda(): boolean {
  return process.arch === 'x64' && thisMachine().has('micromamba');
}

/** Installs Kubernetes from conda-forge if it is missing, and returns the directory of its commands. */
export function ensureFromConda(options: TaskOptions): Promise<string> {
  return ensureCondaBuild(`Kubernetes ${CONDA_KUBERNETES}`, KUBERNETES, condaDir(), options);
}

/** conda-forge is the lab's only source of this version. */
export async function ensureOldestKubernetes(options: TaskOptions): Promise<{ dir: string; version: string }> {
  const version = `v${KUBERNETES_1_29.version}`;
  const dir = condaDir(KUBERNETES_1_29);
  if (!canUseConda() && !(await exists(dir)))
    throw new Error(`Kubernetes ${version} comes from conda-forge, for x86-64 only. Put micromamba on the PATH, or choose another version.`);
  await ensureCondaBuild(`Kubernetes ${version}`, KUBERNETES_1_29, dir, options);
  return { dir, version };
}

/** conda-forge is the lab's only source of kube-proxy. */
export async function ensureKubeProxy(options: TaskOptions): Promise<string> {
  const dir = join(cacheDirectory(), 'bin', `kube-proxy-${CONDA_KUBERNETES}-${KUBERNETES.build}`);
  if (!canUseConda() && !(await exists(dir)))
    throw new Error('kube-proxy comes from conda-forge, for x86-64 only. Put micromamba on the PATH, or omit --addons.');
  const packages = { 'kubernetes-node': KUBERNETES.packages['kubernetes-node']! };
  return ensureCondaBuild('kube-proxy', { ...KUBERNETES, packages, commands: ['kube-proxy'] }, dir, options);
}

export function ensureCondaBuild(what: string, wanted: CondaBuild, directory: string, { progress, signal }: TaskOptions): Promise<string> {
  const build = (out: string) =>
    during(progress, `Installing ${what} from conda-forge`, () => installFromConda(wanted, out, { signal }), { usually: '20 s' });
  return buildOnce(directory, build, { what, progress, signal, needs: 1_500_000_000 });
}
