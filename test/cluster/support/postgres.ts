import { globSync } from 'node:fs';
import { chown, mkdir, writeFile } from 'node:fs/promises';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { deployFile } from '../../../client/setup/host/files.ts';
import { paths as installed } from '../../../client/setup/host/layout.ts';
import { INITDB_FLAGS } from '../../../client/setup/host/postgres.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { mustRun, run } from '../../../lib/process.ts';
import { type Child, startChild } from './children.ts';

export interface Postgres {
  psql: string;
  /** Sends SIGKILL to the server; its other processes then exit on their own. */
  kill(): Promise<void>;
  start(): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Starts an empty PostgreSQL in `directory`, configured as in deploy/temporal/, with a superuser named after this user.
 * PostgreSQL refuses to run as root, so root runs it as the user of the Debian package.
 */
export async function startPostgres(directory: string): Promise<Postgres> {
  const user = process.getuid?.() === 0 ? await userNamed('postgres') : undefined;
  const as = user ? ['setpriv', `--reuid=${user.uid}`, `--regid=${user.gid}`, '--clear-groups', '--'] : [];
  const programs = globSync('/usr/lib/postgresql/*/bin').sort().at(-1) ?? '';
  const data = join(directory, 'data');
  await mkdir(directory, { recursive: true });
  if (user) await chown(directory, user.uid, user.gid);
  await mustRun(
    [...as, join(programs, 'initdb'), ...INITDB_FLAGS, '-U', userInfo().username, '--no-sync', '-D', data],
    { cwd: '/' },
  );
  await configure(data, directory);

  let server: Child | undefined;
  const env = { PGHOST: directory, PGPORT: '5432' };
  const tool = (name: string, ...args: string[]) => [...as, join(programs, name), ...args];
  const start = async () => {
    await waitUntil(
      'PostgreSQL',
      async () => {
        // After a kill, PostgreSQL cannot start until all of its old processes have exited.
        if (!server || server.hasEnded()) {
          const log = join(directory, 'server.log');
          server = startChild([join(programs, 'postgres'), '-D', data], { log, user });
        }
        const { code, stdout } = await run(tool('pg_isready'), { env, cwd: '/' });
        return code === 0 || stdout;
      },
      { withinMs: 90_000, everyMs: 250 },
    );
  };
  await start();
  return {
    psql: join(programs, 'psql'),
    start,
    kill: async () => server?.kill('SIGKILL'),
    stop: async () => (server?.hasEnded() ? undefined : server?.kill('SIGINT')),
  };
}

/** Installs the configuration from deploy/temporal/ with this test's paths. */
async function configure(data: string, directory: string): Promise<void> {
  const paths = {
    [installed.database]: data,
    [installed.configuration]: data,
    [installed.databaseSocket]: directory,
  };
  for (const name of ['postgresql.conf', 'pg_hba.conf'])
    await writeFile(join(data, name), await deployFile(`temporal/${name}`, paths));
}

async function userNamed(name: string): Promise<{ uid: number; gid: number }> {
  const id = async (which: string) => Number((await mustRun(['id', which, name])).stdout);
  return { uid: await id('-u'), gid: await id('-g') };
}
