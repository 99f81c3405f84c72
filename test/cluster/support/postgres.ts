import { globSync } from 'node:fs';
import { chmod, chown, copyFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { waitUntil } from '../../../lab/host/wait.ts';
import { mustRun, run } from '../../../lib/process.ts';
import { type Child, startChild } from './children.ts';

export interface Postgres {
  /** Sends SIGKILL to the server; its other processes then exit on their own. */
  kill(): Promise<void>;
  start(): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Starts an empty PostgreSQL in `directory`, configured as in deploy/temporal/, with a role and databases for Temporal.
 * PostgreSQL refuses to run as root, so root runs it as the user of the Debian package.
 */
export async function startPostgres(directory: string, tls: string, port: number): Promise<Postgres> {
  const user = process.getuid?.() === 0 ? await userNamed('postgres') : undefined;
  const as = user ? ['setpriv', `--reuid=${user.uid}`, `--regid=${user.gid}`, '--clear-groups', '--'] : [];
  const programs = globSync('/usr/lib/postgresql/*/bin').sort().at(-1) ?? '';
  const data = join(directory, 'data');
  await mkdir(directory, { recursive: true });
  for (const name of ['postgres.crt', 'postgres.key', 'ca.crt']) {
    await copyFile(join(tls, name), join(directory, name));
    await chmod(join(directory, name), 0o600);
    if (user) await chown(join(directory, name), user.uid, user.gid);
  }
  if (user) await chown(directory, user.uid, user.gid);
  await mustRun([...as, join(programs, 'initdb'), '--auth=peer', '--no-sync', '-D', data], { cwd: '/' });
  await configure(data, directory, port);

  let server: Child | undefined;
  const env = { PGHOST: directory, PGPORT: String(port) };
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
  await mustRun(tool('createuser', 'temporal'), { env, cwd: '/' });
  for (const name of ['temporal', 'temporal_visibility'])
    await mustRun(tool('createdb', '-O', 'temporal', name), { env, cwd: '/' });
  return {
    start,
    kill: async () => server?.kill('SIGKILL'),
    stop: async () => (server?.hasEnded() ? undefined : server?.kill('SIGINT')),
  };
}

/** Installs the configuration from deploy/temporal/ with this test's paths. */
async function configure(data: string, directory: string, port: number): Promise<void> {
  const deploy = join(import.meta.dirname, '../../../deploy/temporal');
  const settings = (await readFile(join(deploy, 'postgresql.conf'), 'utf8'))
    .replace('/etc/temporal/tls/ca.crt', join(directory, 'ca.crt'))
    .replace('/etc/postgresql/temporal.crt', join(directory, 'postgres.crt'))
    .replace('/etc/postgresql/temporal.key', join(directory, 'postgres.key'));
  const own = `port = ${port}\nunix_socket_directories = '${directory}'\n`;
  await writeFile(join(data, 'postgresql.auto.conf'), settings + own);
  const who = process.getuid?.() === 0 ? 'postgres' : (process.env['USER'] ?? 'postgres');
  const access = (await readFile(join(deploy, 'pg_hba.conf'), 'utf8')).replace(
    /postgres( +peer)/,
    `${who}$1`,
  );
  await writeFile(join(data, 'pg_hba.conf'), access);
}

async function userNamed(name: string): Promise<{ uid: number; gid: number }> {
  const id = async (which: string) => Number((await mustRun(['id', which, name])).stdout);
  return { uid: await id('-u'), gid: await id('-g') };
}
