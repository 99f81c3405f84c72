import { randomInt } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { certificateSteps, temporalAuthority } from '../../../client/setup/host/certificates.ts';
import { withPorts } from '../../../client/setup/host/configuration.ts';
import { deployFile } from '../../../client/setup/host/files.ts';
import { paths, TEMPORAL_USER, temporalPorts } from '../../../client/setup/host/layout.ts';
import { namespaceStep } from '../../../client/setup/host/namespace.ts';
import { schemaSteps } from '../../../client/setup/host/schema.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { mustRun, run } from '../../../lib/process.ts';
import { isFree } from '../../../worker/local-server/ports.ts';
import { applyAll, withoutOwners } from '../../client/setup/host/support.ts';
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

export async function startProductionTemporal(): Promise<ProductionTemporal> {
  const directory = await mkdtemp(join(tmpdir(), 'cpr-cluster-'));
  // The PostgreSQL user must be able to reach its subdirectory.
  await mustRun(['chmod', '711', directory]);
  const socket = join(directory, 'postgres');
  const user = userInfo().username;
  await configure(directory, {
    [paths.configuration]: directory,
    [paths.databaseSocket]: socket,
    [TEMPORAL_USER]: user,
  });
  const database = await startPostgres(socket);
  const env = { TEMPORAL_CONFIG_FILE: join(directory, 'temporal.toml'), TEMPORAL_PROFILE: 'default' };
  let server: Child | undefined;
  const start = async () => {
    const argv = [program('SERVER'), '--config-file', join(directory, 'production.yaml')];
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
    await applyAll(
      await schemaSteps({ socket, user, psql: [database.psql], sqlTool: [program('SQL')], isNew: true }),
    );
    await start();
    await applyAll([await namespaceStep(env.TEMPORAL_CONFIG_FILE, true)]);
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

/** The installer's files and certificates, with free ports, and owned by this user. */
async function configure(directory: string, replacements: Record<string, string>): Promise<void> {
  const ports = await lowPorts(temporalPorts(0).length);
  for (const name of ['production.yaml', 'dynamic.yaml', 'temporal.toml'])
    await writeFile(
      join(directory, name),
      withPorts(await deployFile(`temporal/${name}`, replacements), ports),
    );
  await applyAll(
    await certificateSteps(join(directory, 'tls'), withoutOwners(temporalAuthority), Date.now()),
  );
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
