import { randomInt } from 'node:crypto';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { waitUntil } from '../../../lab/host/wait.ts';
import { mustRun, run } from '../../../lib/process.ts';
import { isFree } from '../../../worker/local-server/ports.ts';
import { type Child, startChild } from './children.ts';
import { type Postgres, startPostgres } from './postgres.ts';

/** A Temporal server as deploy/temporal/ describes it, on loopback, with its own PostgreSQL. */
export interface ProductionTemporal {
  directory: string;
  database: Postgres;
  /** Sends SIGKILL to the server. */
  kill(): Promise<void>;
  start(): Promise<void>;
  /** For clients and workers: a profile with mutual TLS. */
  env: NodeJS.ProcessEnv;
  close(): Promise<void>;
}

const deploy = join(import.meta.dirname, '../../../deploy/temporal');
/** The ports in deploy/temporal/; each is replaced with a free one. */
const defaultPorts = ['5432', '7233', '7234', '7235', '7239', '6933', '6934', '6935', '6939', '8000'];

export async function startProductionTemporal(): Promise<ProductionTemporal> {
  const directory = await mkdtemp(join(tmpdir(), 'cpr-cluster-'));
  // The PostgreSQL user must be able to reach its subdirectory.
  await mustRun(['chmod', '711', directory]);
  const tls = join(directory, 'tls');
  await mustRun([join(deploy, 'certificates.sh'), tls, 'temporal.example.test', 'worker']);
  const free = await lowPorts(defaultPorts.length);
  const ports = new Map(defaultPorts.map((port, index) => [port, String(free[index])]));
  const localize = (text: string) =>
    text
      .replaceAll('/etc/temporal/tls', tls)
      .replaceAll('0.0.0.0', '127.0.0.1')
      .replaceAll(/\b\d{4}\b/g, (number) => ports.get(number) ?? number);
  const database = await startPostgres(join(directory, 'postgres'), tls, Number(ports.get('5432')));
  await mkdir(join(directory, 'temporal'));
  const config = await readFile(join(deploy, 'production.yaml'), 'utf8');
  await writeFile(join(directory, 'temporal', 'production.yaml'), localize(config));
  await makeSchema(tls, ports.get('5432') ?? '');

  const address = `127.0.0.1:${ports.get('7233')}`;
  const env = { TEMPORAL_CONFIG_FILE: join(directory, 'temporal.toml'), TEMPORAL_PROFILE: 'recovery' };
  await writeFile(env.TEMPORAL_CONFIG_FILE, profile(address, tls));
  let server: Child | undefined;
  const start = async () => {
    const argv = [program('SERVER'), '--root', directory, '--config', 'temporal', '--env', 'production'];
    const log = join(directory, 'temporal.log');
    await waitUntil(
      'Temporal',
      async () => {
        if (!server || server.hasEnded()) server = startChild([...argv, '--allow-no-auth', 'start'], { log });
        const { stdout, stderr } = await temporal(env, 'operator', 'cluster', 'health');
        if (stdout.includes('SERVING')) return true;
        const lines = (await readFile(log, 'utf8')).trim().split('\n');
        return lines.findLast((line) => line.includes('"fatal"'))?.slice(0, 500) ?? stderr;
      },
      { withinMs: 180_000 },
    );
  };
  const close = async () => {
    await server?.kill('SIGKILL');
    await database.stop();
    await rm(directory, { recursive: true, force: true });
  };
  try {
    await start();
    await waitUntil(
      'the namespace',
      async () => {
        const { code, stderr } = await temporal(
          env,
          'operator',
          'namespace',
          'create',
          '-n',
          'recovery',
          '--retention',
          '90d',
        );
        return code === 0 || /already/i.test(stderr) || stderr;
      },
      { withinMs: 60_000 },
    );
  } catch (error) {
    await close();
    throw error;
  }
  return { directory, database, kill: async () => server?.kill('SIGKILL'), start, env, close };
}

/** Temporal's PostgreSQL schema cannot store ports above 32767, which rules out the ephemeral range. */
async function lowPorts(count: number): Promise<number[]> {
  const found = new Set<number>();
  while (found.size < count) {
    const port = randomInt(15_000, 32_768);
    if (await isFree(port)) found.add(port);
  }
  return [...found];
}

/** The steps of deploy/temporal/README.md. */
async function makeSchema(tls: string, port: string): Promise<void> {
  const env = {
    SQL_PLUGIN: 'postgres12',
    SQL_HOST: '127.0.0.1',
    SQL_PORT: port,
    SQL_USER: 'temporal',
    SQL_TLS: 'true',
    SQL_TLS_CA_FILE: join(tls, 'ca.crt'),
    SQL_TLS_CERT_FILE: join(tls, 'temporal.crt'),
    SQL_TLS_KEY_FILE: join(tls, 'temporal.key'),
  };
  for (const [database, schema] of [
    ['temporal', 'temporal'],
    ['temporal_visibility', 'visibility'],
  ] as const) {
    const tool = [program('SQL'), '--database', database];
    await mustRun([...tool, 'setup-schema', '--version', '0.0'], { env });
    await mustRun([...tool, 'update-schema', '--schema-name', `postgresql/v12/${schema}`], { env });
  }
}

function profile(address: string, tls: string): string {
  return `[profile.recovery]
address = "${address}"
namespace = "recovery"
[profile.recovery.tls]
client_cert_path = "${tls}/worker.crt"
client_key_path = "${tls}/worker.key"
server_ca_cert_path = "${tls}/ca.crt"
server_name = "temporal.example.test"
`;
}

function temporal(env: NodeJS.ProcessEnv, ...args: string[]) {
  return run([program('CLI'), ...args], { env, timeoutMs: 15_000 });
}

/** `npm run test:cluster` finds or builds them first. */
function program(name: 'SERVER' | 'SQL' | 'CLI'): string {
  const path = process.env[name === 'CLI' ? 'TEMPORAL_CLI_PATH' : `CPR_TEMPORAL_${name}`];
  if (!path) throw new Error('run this with npm run test:cluster');
  return path;
}
