import { readFile, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { mustRun } from '../process.ts';

/** conda-forge packages of one version and build, with the SHA-256 of each, and the commands to keep. */
export interface CondaBuild {
  version: string;
  build: string;
  packages: Record<string, string>;
  commands: readonly string[];
}

/** Puts the commands of the build into `out`. */
export async function installFromConda(
  { version, build, packages, commands }: CondaBuild,
  out: string,
  { signal, env = {} }: { signal?: AbortSignal | undefined; env?: NodeJS.ProcessEnv | undefined },
): Promise<void> {
  // A private root prefix leaves the user's own environments and package cache alone.
  const root = join(out, 'mamba');
  const prefix = join(root, 'environment');
  const specs = Object.keys(packages).map((name) => `${name}=${version}=${build}`);
  const flags = ['--yes', '--quiet', '--no-deps', '--override-channels', '--channel', 'conda-forge'];
  try {
    await mustRun(['micromamba', 'create', '--root-prefix', root, '--prefix', prefix, ...flags, ...specs], {
      dieWithParent: true,
      signal,
      env,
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
