import { chmod, copyFile, mkdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { messageOf } from '../../../domain/text.ts';
import { exists } from '../../../lib/files.ts';
import { unpack, unpackDownload } from '../../../lib/install/archive.ts';
import { buildOnce, digestOf } from '../../../lib/install/cache.ts';
import type { PinnedFile } from '../../../lib/install/download.ts';
import { mustRun, run } from '../../../lib/process.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { setupFailed, setupRefused } from '../error.ts';
import { type Report, type Step, upToDate, writeStep } from '../step.ts';
import { makePublicDirectory } from './files.ts';

export const TEMPORAL_VERSION = '1.32.0';
/** From schema/postgresql/v12/version.go of that release. */
export const SCHEMAS = [
  { database: 'temporal', name: 'postgresql/v12/temporal', version: '1.19' },
  { database: 'temporal_visibility', name: 'postgresql/v12/visibility', version: '1.14' },
] as const;
export const TEMPORAL_RELEASE: PinnedFile = {
  url: `https://github.com/temporalio/temporal/releases/download/v${TEMPORAL_VERSION}/temporal_${TEMPORAL_VERSION}_linux_amd64.tar.gz`,
  digest: 'sha256:ca1ccbb1d1545b68eb4523de463c51ffcd80f7e0bccd14a9b2c56fc7e389e792',
};
const PROGRAMS = ['temporal-server', 'temporal-sql-tool'];

/** Temporal supports neither skipping a minor version nor going back. */
export function requireUpgradable(installed: string, wanted: string): void {
  const [major, minor] = installed.split('.');
  const allowed = [`${major}.${minor}.`, `${major}.${Number(minor) + 1}.`];
  if (allowed.some((prefix) => wanted.startsWith(prefix))) return;
  throw setupRefused(
    `This host has Temporal ${installed} and this package installs ${wanted}, but Temporal can only be upgraded, one minor version at a time.`,
    'Install the releases of cpr in order. To use this package without changing Temporal, run `systemctl restart cpr-worker cpr-serve`.',
  );
}

interface Request {
  /** Undefined if none is pinned for this architecture. */
  release: PinnedFile | undefined;
  /** The release archive, or a directory with the programs. By default, they are downloaded. */
  from?: string | undefined;
  signal: AbortSignal;
}

interface Source {
  details: string[];
  fetch(out: string, report: Report): Promise<void>;
}

/** Puts the programs into a directory of `parent` that is named after their version. */
export async function programsStep(parent: string, request: Request): Promise<Step> {
  const { signal } = request;
  const directory = join(parent, TEMPORAL_VERSION);
  if (await exists(directory)) return upToDate(directory);
  const source = await sourceOf(request);
  return writeStep(directory, false, source.details, async (report = () => {}) => {
    const build = async (out: string) => {
      await source.fetch(out, report);
      for (const name of ['.', ...PROGRAMS]) await chmod(join(out, name), 0o755);
      await mustRun(['sync', ...PROGRAMS], { cwd: out });
    };
    await makePublicDirectory(parent);
    await buildOnce(directory, build, {
      what: 'Temporal',
      progress: silentProgress(),
      signal,
      needs: 300_000_000,
    });
  });
}

const useDirectory = `Set --temporal-from to a directory with ${PROGRAMS.join(' and ')} of release ${TEMPORAL_VERSION}.`;

async function sourceOf({ from, release, signal }: Request): Promise<Source> {
  const path = from && resolve(from);
  if (path && !(await exists(path)))
    throw setupRefused(`${path} does not exist.`, 'Correct --temporal-from.');
  if (path && (await stat(path)).isDirectory()) return fromDirectory(path);
  if (!release) throw setupRefused(`No archive of Temporal is pinned for ${process.arch}.`, useDirectory);
  return path ? fromArchive(path, release) : fromDownload(release, signal);
}

function fromDownload(release: PinnedFile, signal: AbortSignal): Source {
  return {
    details: [`downloaded from ${new URL(release.url).host}, with a pinned checksum`],
    fetch: (out, update) =>
      unpackDownload(release, PROGRAMS, out, { step: { update }, signal }).catch((error: unknown) => {
        throw setupFailed(
          messageOf(error),
          'Without internet access, copy that file to this host and add `--temporal-from FILE`.',
        );
      }),
  };
}

async function fromArchive(path: string, { url, digest }: PinnedFile): Promise<Source> {
  const verify = async () => {
    if ((await digestOf(path)) !== digest)
      throw setupRefused(
        `${path} does not have the checksum of Temporal ${TEMPORAL_VERSION}.`,
        `Use a copy of ${url}`,
      );
  };
  await verify();
  return {
    details: [`from ${path}, checksum verified`],
    fetch: (out) => verify().then(() => unpack(path, PROGRAMS, out)),
  };
}

async function fromDirectory(path: string): Promise<Source> {
  const refuse = (missing: string) => setupRefused(`${path} does not contain ${missing}.`, useDirectory);
  for (const name of PROGRAMS) if (!(await exists(join(path, name)))) throw refuse(name);
  const answer = await run([join(path, 'temporal-server'), '--version']).catch(() => undefined);
  if (!answer?.stdout.trim().endsWith(` ${TEMPORAL_VERSION}`))
    throw refuse(`a working temporal-server ${TEMPORAL_VERSION}`);
  return {
    details: [`from ${path}, without a checksum`],
    async fetch(out) {
      await mkdir(out);
      for (const name of PROGRAMS) await copyFile(join(path, name), join(out, name));
    },
  };
}
