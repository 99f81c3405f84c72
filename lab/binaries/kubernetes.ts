import { exists } from '../../lib/files.ts';
import { messageOf } from '../../domain/text.ts';
import { during, type Step, type TaskOptions } from '../../lib/progress.ts';
import type { KubernetesMinor } from '../../lib/lab-variants.ts';
import { canUseConda, CONDA_KUBERNETES, condaDir, ensureFromConda, ensureOldestKubernetes } from './conda.ts';
import { ensureBuilt, fetchModules } from '../../lib/install/go.ts';
import { kubernetesBuild, kubernetesVersion } from './ensure.ts';
import { ensureRelease, releaseDir } from './release.ts';
import { ensureGo } from '../../lib/install/go-toolchain.ts';

/** Source of the Kubernetes binaries: a build from Go modules, the official release, or conda-forge. */
export type Source = 'build' | 'download' | 'conda';

/** Called only if Kubernetes is not cached. `preferred` applies unless the user specified another source. */
export type ChooseSource = (preferred?: Source) => Source | Promise<Source>;

/** The Kubernetes binaries. */
export interface Kubernetes {
  dir: string;
  /** "v1.34.4". */
  version: string;
}

/** Calls `choose` only if Kubernetes is not cached, and again if the conda-forge installation fails. */
export async function sourceOfKubernetes(choose: ChooseSource, options: TaskOptions): Promise<Source> {
  if (await exists((await kubernetesBuild()).dir)) return 'build';
  if (await exists(releaseDir(await kubernetesVersion()))) return 'download';
  if (await exists(condaDir())) return 'conda';
  const source = await choose(canUseConda() ? 'conda' : undefined);
  try {
    if (source === 'conda') await ensureFromConda(options);
    return source;
  } catch (error) {
    options.signal?.throwIfAborted();
    options.progress.say(`Continuing without conda-forge: ${messageOf(error)}`);
    return choose();
  }
}

/** `source` applies to the default version. The others have one source each. */
export async function ensureKubernetes(minor: KubernetesMinor, source: Source | undefined, options: TaskOptions): Promise<Kubernetes> {
  if (minor === '1.29') return ensureOldestKubernetes(options);
  if (source === 'conda') return { dir: await ensureFromConda(options), version: CONDA_KUBERNETES };
  const version = await kubernetesVersion(minor);
  const dir =
    source === 'download'
      ? await ensureRelease(version, options)
      : await ensureBuilt(await kubernetesBuild(minor), options);
  return { dir, version };
}

/** Downloads the sources ahead of a build. */
export async function fetchSources({ progress, signal }: TaskOptions): Promise<void> {
  const build = await kubernetesBuild();
  if (await exists(build.dir)) return;
  await ensureGo(build, { progress, signal });
  const fetch = (step: Step) => fetchModules(build, step, signal);
  await during(progress, `Fetching the sources of ${build.what}`, fetch, { usually: '20 s' });
}
