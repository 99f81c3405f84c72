import { join } from 'node:path';
import { canUseConda, ensureCondaBuild } from '../../lab/binaries/conda.ts';
import { cacheDirectory } from '../../lib/files.ts';
import type { CondaBuild } from '../../lib/install/conda.ts';
import { run, type RunOptions } from '../../lib/process.ts';
import { terminalProgress } from '../../lib/progress.ts';

const HELM: CondaBuild = {
  version: '4.2.0',
  build: 'h519d9b9_0',
  packages: { 'kubernetes-helm': '3ffe57d53a8e727ac8c896efad0c2cd334bda2aa9d79332a0b63beccbbff693b' },
  commands: ['helm'],
};

export const CHART = join(import.meta.dirname, '../../deploy/helm');

const ownHelm = process.env['CPR_HELM'];

/** Why Helm cannot run here. Also the `skip` option for tests that need it. */
export const withoutHelm =
  !ownHelm &&
  !(process.platform === 'linux' && canUseConda()) &&
  'Helm is installed with micromamba on x86-64 Linux. To use your own, set CPR_HELM=helm.';

/** Runs Helm, installing it first if it is missing. Resolves to stdout, and throws with Helm's own message. */
export async function helm(args: readonly string[], options: RunOptions = {}): Promise<string> {
  const { code, stdout, stderr } = await run(
    [ownHelm || (await ensureHelm(options.signal)), ...args],
    options,
  );
  if (code !== 0) throw new Error(`helm ${args[0]} failed:\n${stdout}${stderr}`);
  return stdout;
}

/** The manifests of a release named `cpr`. */
export function renderChart(values: object, ...flags: string[]): Promise<string> {
  return helm(['template', 'cpr', CHART, '--values=-', ...flags], { input: JSON.stringify(values) });
}

async function ensureHelm(signal: AbortSignal | undefined): Promise<string> {
  if (withoutHelm) throw new Error(withoutHelm);
  const directory = join(cacheDirectory(), 'bin', `helm-${HELM.version}-${HELM.build}`);
  await ensureCondaBuild(`Helm ${HELM.version}`, HELM, directory, { progress: terminalProgress(), signal });
  return join(directory, 'helm');
}
