import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parse } from 'yaml';
import { ensureCommands, type HostCommand, thisMachine } from '../../lab/host/requirements.ts';
import { waitUntil } from '../../lab/host/wait.ts';
import { mustRun } from '../../lib/process.ts';
import { terminalProgress } from '../../lib/progress.ts';
import { freePorts, loopback } from '../../worker/local-server/ports.ts';

const ALERTMANAGER: HostCommand = {
  command: 'prometheus-alertmanager',
  package: 'prometheus-alertmanager',
  why: 'to test the documented route',
};

const machine = thisMachine();

/** The `skip` option for tests that need Alertmanager. */
export const withoutAlertmanager =
  !(machine.has(ALERTMANAGER.command) || (machine.has('apt-get') && machine.uid === 0)) &&
  'install the Debian package prometheus-alertmanager';

export async function amtool(...args: string[]): Promise<string> {
  await ensureCommands([ALERTMANAGER], terminalProgress());
  return (await mustRun(['amtool', ...args])).stdout.trim();
}

export interface AlertmanagerConfig {
  route: { routes: object[] };
  receivers: { name: string; webhook_configs?: object[] }[];
}

/** The example in docs/triggers.md, so that tests use what users copy. */
export async function documentedConfig(edit = (text: string) => text): Promise<AlertmanagerConfig> {
  const page = await readFile(join(import.meta.dirname, '../../docs/triggers.md'), 'utf8');
  const [, example = ''] = /```yaml\n(route:\n[^`]+)```/.exec(page) ?? [];
  return parse(edit(example)) as AlertmanagerConfig;
}

export interface AlertmanagerOptions {
  /** The address of `cpr serve`, such as `https://127.0.0.1:8443`. */
  cpr: string;
  tokenFile: string;
  certificateFile: string;
  /** A webhook that stands for the site's default receiver. */
  defaultReceiver?: string;
}

export interface Alertmanager extends AsyncDisposable {
  fire(labels: Record<string, string>): Promise<void>;
  resolve(labels: Record<string, string>): Promise<void>;
}

/** A real Alertmanager on loopback with the documented route. Only its addresses, files and waiting times differ. */
export async function startAlertmanager(options: AlertmanagerOptions): Promise<Alertmanager> {
  await ensureCommands([ALERTMANAGER], terminalProgress());
  const directory = await mkdtemp(join(tmpdir(), 'cpr-alertmanager-'));
  const file = join(directory, 'alertmanager.yaml');
  // JSON is valid YAML.
  await writeFile(file, JSON.stringify(await configFor(options)));
  const [port] = await freePorts(1);
  const url = `http://${loopback}:${port}`;
  const args = [
    `--config.file=${file}`,
    `--storage.path=${directory}`,
    `--web.listen-address=${loopback}:${port}`,
    '--cluster.listen-address=',
    '--log.level=warn',
  ];
  const server = spawn('setpriv', ['--pdeathsig', 'KILL', ALERTMANAGER.command, ...args], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const exited = once(server, 'exit');
  const close = async () => {
    server.kill('SIGKILL');
    await exited;
    await rm(directory, { recursive: true, force: true });
  };
  const isReady = async () => (await fetch(`${url}/-/ready`)).ok || 'not ready';
  await waitUntil('Alertmanager is ready', isReady, { withinMs: 60_000 }).catch(async (error: unknown) => {
    await close();
    throw error;
  });
  const add = async (labels: Record<string, string>, ...flags: string[]) => {
    const pairs = Object.entries(labels).map(([name, value]) => `${name}=${value}`);
    await amtool(`--alertmanager.url=${url}`, 'alert', 'add', ...flags, ...pairs);
  };
  return {
    fire: (labels) => add(labels),
    resolve: (labels) => add(labels, `--end=${new Date().toISOString()}`),
    [Symbol.asyncDispose]: close,
  };
}

async function configFor({ cpr, tokenFile, certificateFile, defaultReceiver }: AlertmanagerOptions) {
  const { route, receivers } = await documentedConfig((text) =>
    text
      .replace('https://cpr.example.com:8443', cpr)
      .replace('/etc/alertmanager/cpr.token', tokenFile)
      .replace('/etc/alertmanager/cpr.crt', certificateFile),
  );
  const webhook = defaultReceiver === undefined ? {} : { webhook_configs: [{ url: defaultReceiver }] };
  return {
    route: { ...route, group_wait: '0s', group_interval: '1s' },
    receivers: receivers.map((one) => (one.name === 'Default' ? Object.assign(one, webhook) : one)),
  };
}
