import { join } from 'node:path';
import { unpackDownload } from '../../lib/install/archive.ts';
import { buildOnce, keyOf } from '../../lib/install/cache.ts';
import { cacheDirectory } from '../../lib/files.ts';
import { isDiskFull } from '../../lib/install/disk.ts';
import type { PinnedFile } from '../../lib/install/download.ts';
import { during, type TaskOptions } from '../../lib/progress.ts';
import { KUBERNETES_COMMANDS } from './ensure.ts';

/** The official server archives by `process.arch`, with the SHA-512 from the release changelog. */
const SERVERS = {
  version: 'v1.34.4',
  x64: {
    arch: 'amd64',
    sha512:
      '65c75e81e3ea488f6d42b493cad64d7577ddfa1e5372037a1c841ac069039997d359b5b2f2d44e7665bf04c48ed0065cf9d4c9801b1e63bb6a1b099ef00d4863',
  },
  arm64: {
    arch: 'arm64',
    sha512:
      'a1fad7060ed67b5634f32f3256a295179dd887dab5c82b8550c2eb62c69df34cfbb311c8f93e7608d558eba32b9e2ddc23976db39e512fd747cc6bf9b4c1765f',
  },
} as const;

const OFFICIAL = 'https://dl.k8s.io';
/** The archive and the commands unpacked from it. */
const BYTES = 900_000_000;

/** Cache directory for the downloaded binaries of `version`. */
export function releaseDir(version: string): string {
  return join(cacheDirectory(), 'bin', `kubernetes-${version}-release-${keyOf(...KUBERNETES_COMMANDS)}`);
}

/** The archive for this machine, from the official server or `CPR_KUBERNETES_MIRROR`. */
export function releaseArchive(
  version: string,
  env: NodeJS.ProcessEnv = process.env,
  processor: string = process.arch,
): PinnedFile {
  const server = processor === 'x64' || processor === 'arm64' ? SERVERS[processor] : undefined;
  if (version !== SERVERS.version || !server) {
    throw new Error(
      `Cannot download Kubernetes ${version} for ${processor}: no checksum is known. Build it with --build.`,
    );
  }
  const mirror = (env['CPR_KUBERNETES_MIRROR'] || OFFICIAL).replace(/\/+$/, '');
  if (!URL.canParse(mirror) || !/^https?:/.test(mirror)) {
    throw new Error(`CPR_KUBERNETES_MIRROR: expected a URL such as ${OFFICIAL}, got ${mirror}.`);
  }
  return {
    url: `${mirror}/${version}/kubernetes-server-linux-${server.arch}.tar.gz`,
    digest: `sha512:${server.sha512}`,
  };
}

/** Downloads the release if it is missing, and returns its directory. */
export async function ensureRelease(
  version: string,
  { progress, signal }: TaskOptions,
  archive: PinnedFile = releaseArchive(version),
): Promise<string> {
  const what = `Kubernetes ${version}`;
  const members = KUBERNETES_COMMANDS.map((name) => `kubernetes/server/bin/${name}`);
  const fetch = (out: string) =>
    during(
      progress,
      `Downloading ${what}`,
      (step) =>
        unpackDownload(archive, members, out, { step, signal }).catch((error: Error) => {
          if (signal?.aborted || isDiskFull(error)) throw error;
          throw new Error(`${error.message} Or build it with --build.`, { cause: error });
        }),
      { usually: '1 min' },
    );
  return buildOnce(releaseDir(version), fetch, { what, progress, signal, needs: BYTES });
}
