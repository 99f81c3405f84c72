import { glob, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { exists } from '../../../lib/files.ts';
import { mustRun, run } from '../../../lib/process.ts';
import { setupRefused } from '../error.ts';
import { readIfExists } from '../files/replace-file.ts';
import { type Step, upToDate, writeStep } from '../step.ts';
import { writeHostFile } from './files.ts';
import { paths, TEMPORAL_USER } from './layout.ts';
import { hasCommand } from './preflight.ts';

const OLDEST_MAJOR = 13;
const SERVERS = ['/usr/lib/postgresql/*/bin/postgres', '/usr/pgsql-*/bin/postgres', '/usr/bin/postgres'];
/** Keeps Debian's package from starting an instance on port 5432. Exists only until the package is installed. */
const NO_DEFAULT_INSTANCE = '/etc/postgresql-common/createcluster.d/cpr-install.conf';

/** A prefix for commands. Variables such as PGPORT or PGDATA could direct them to another instance. */
export function asUser(user: string): string[] {
  return ['setpriv', `--reuid=${user}`, `--regid=${user}`, '--clear-groups', '--reset-env', '--'];
}

/** The directory with PostgreSQL's programs, and the steps that install them and create the instance. */
export async function planPostgres(): Promise<{ programs: string; isNew: boolean; steps: Step[] }> {
  const installed = await installedServers();
  const ofData = (await readIfExists(join(paths.database, 'PG_VERSION')))?.toString('utf8');
  // Only the major version that created the data can read it.
  const major = ofData
    ? Number(ofData)
    : installed.size > 0
      ? Math.max(...installed.keys())
      : await packagedMajor();
  const programs = installed.get(major) ?? `/usr/lib/postgresql/${major}/bin`;
  const name = `postgresql-${major}`;
  const isInstalled = installed.has(major) && !(await exists(NO_DEFAULT_INSTANCE));
  const instance = [`a separate PostgreSQL ${major} instance, without a TCP port`];
  const steps = [
    isInstalled
      ? upToDate(`package ${name}`)
      : writeStep(`package ${name}`, false, ['with apt-get, including its dependencies'], () =>
          installPackage(name),
        ),
    ofData
      ? upToDate(paths.database)
      : writeStep(paths.database, false, instance, () => createInstance(programs)),
  ];
  return { programs, isNew: !ofData, steps };
}

async function installedServers(): Promise<Map<number, string>> {
  const found = new Map<number, string>();
  for await (const server of glob(SERVERS)) {
    const major = Number(/\d+/.exec((await run([server, '--version'])).stdout)?.[0]);
    if (major >= OLDEST_MAJOR) found.set(major, dirname(server));
  }
  return found;
}

async function packagedMajor(): Promise<number> {
  const what = `PostgreSQL ${OLDEST_MAJOR} or newer is not installed`;
  if (!(await hasCommand('apt-cache')))
    throw setupRefused(
      `${what}.`,
      'Install its server and contrib packages, then run the command again. You do not have to start it.',
    );
  const { stdout } = await run(['apt-cache', 'depends', 'postgresql']);
  const major = Number(/ postgresql-(\d+)$/m.exec(stdout)?.[1]);
  if (major >= OLDEST_MAJOR) return major;
  throw setupRefused(
    `${what}, and apt's package lists do not have it.`,
    'Run `sudo apt-get update`, then run the command again.',
  );
}

/** This cannot be canceled, because an interrupted dpkg leaves the package database in need of repair. */
async function installPackage(name: string): Promise<void> {
  // needrestart would restart unrelated services.
  const env = { DEBIAN_FRONTEND: 'noninteractive', NEEDRESTART_SUSPEND: '1' };
  if (await exists(NO_DEFAULT_INSTANCE)) await run(['dpkg', '--configure', '--pending'], { env });
  await writeHostFile({ path: NO_DEFAULT_INSTANCE }, 'create_main_cluster = false\n');
  // Ignore a failure, because one unreachable package source must not stop the installation.
  await run(['apt-get', 'update'], { env });
  const flags = ['--yes', '--no-install-recommends', '--no-remove', '-o', 'DPkg::Lock::Timeout=300'];
  await mustRun(['apt-get', 'install', ...flags, name], { env });
  await rm(NO_DEFAULT_INSTANCE);
}

export const INITDB_FLAGS = ['--auth=peer', '--encoding=UTF8', '--locale=C', '--data-checksums'];

async function createInstance(programs: string): Promise<void> {
  const unfinished = `${paths.database}.unfinished`;
  await mustRun([
    'install',
    '-d',
    '-m',
    '700',
    '-o',
    TEMPORAL_USER,
    '-g',
    TEMPORAL_USER,
    dirname(unfinished),
  ]);
  await rm(unfinished, { recursive: true, force: true });
  await mustRun([...asUser(TEMPORAL_USER), join(programs, 'initdb'), ...INITDB_FLAGS, unfinished], {
    cwd: '/',
  });
  await rename(unfinished, paths.database);
}
