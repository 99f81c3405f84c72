import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ensureCommands, thisMachine } from '../../lab/host/requirements.ts';
import { terminalProgress } from '../../lib/progress.ts';
import { until } from '../temporal/support/processes.ts';

const NGINX = { command: 'nginx', package: 'nginx', why: 'to test the documented reverse proxy' };

const machine = thisMachine();

/** The `skip` option for tests that need nginx. */
export const withoutNginx =
  !(machine.has(NGINX.command) || (machine.has('apt-get') && machine.uid === 0)) && 'install nginx';

/** deploy/nginx/cpr.conf, listening on loopback, with other ports and its certificates in `directory`. */
export async function documentedServer(directory: string, port: number, upstream: number): Promise<string> {
  const text = await readFile(new URL('../../deploy/nginx/cpr.conf', import.meta.url), 'utf8');
  return text
    .replace(':8443', `:${upstream}`)
    .replace('listen 443', `listen 127.0.0.1:${port}`)
    .replaceAll('/etc/nginx/cpr', directory);
}

/** Runs nginx as one process, with `servers` in its `http` block and all of its files in `directory`. */
export async function startNginx(directory: string, servers: string): Promise<AsyncDisposable> {
  await ensureCommands([NGINX], terminalProgress());
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  );
  const main = 'daemon off; master_process off; pid nginx.pid; error_log stderr crit; events {}';
  await writeFile(
    join(directory, 'nginx.conf'),
    `${main}\nhttp { access_log off; ${paths.join(' ')}\n${servers}\n}`,
  );
  const args = ['--pdeathsig', 'KILL', NGINX.command, '-p', directory, '-c', 'nginx.conf'];
  const nginx = spawn('setpriv', args, { stdio: ['ignore', 'ignore', 'inherit'] });
  const exited = once(nginx, 'exit');
  // nginx writes this file once it listens.
  await until(() => existsSync(join(directory, 'nginx.pid')) || nginx.exitCode !== null);
  if (nginx.exitCode !== null) throw new Error('nginx did not start; see its error above');
  return {
    async [Symbol.asyncDispose]() {
      nginx.kill('SIGKILL');
      await exited;
    },
  };
}
