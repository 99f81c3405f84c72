import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client, Connection } from '@temporalio/client';
import { stringify } from 'yaml';
import { healCluster, injectFault } from '../../../activities/simulator/practice.ts';
import { runProcess } from '../../../lib/process.ts';
import { startReceiver } from '../../../test/support/receiver.ts';
import { spawnWorker, type WorkerProcess } from '../../../test/temporal/support/worker-process.ts';
import { workflowBundle } from '../../../worker/bundle.ts';
import { startTemporalServer } from '../../../worker/local-server/server.ts';
import { workerFlags } from '../worker-flags.ts';

const main = join(import.meta.dirname, '../../../client/main.ts');

/** Three faults with a runbook, and one without. */
const faults = ['kubelet-anonymous', 'kubelet-stopped', 'etcd-full', 'node-off'] as const;

export interface PracticeCluster {
  name: string;
  fault: (typeof faults)[number] | 'cluster-unreachable' | undefined;
}

/** Of every 50 clusters, five are unreachable and one is broken. */
export function practiceFleet(count: number): PracticeCluster[] {
  return Array.from({ length: count }, (_, number) => {
    const broken = number % 50 === 0 ? faults[(number / 50) % faults.length] : undefined;
    const fault = number % 10 === 5 ? 'cluster-unreachable' : broken;
    return { name: `simulated-${String(number).padStart(4, '0')}`, fault };
  });
}

export type Environment = Awaited<ReturnType<typeof openEnvironment>>;

/** A Temporal dev server with its default limits, a webhook receiver, and the files of the clusters. */
export async function openEnvironment(binary: string, clusters: PracticeCluster[], signal: AbortSignal) {
  await using opened = new AsyncDisposableStack();
  const directory = await mkdtemp(join(tmpdir(), 'cpr-fleet-'));
  opened.defer(() => rm(directory, { recursive: true, force: true }));
  const receiver = opened.adopt(await startReceiver(), (started) => started.close());
  const config = await writeInventory(directory, clusters, receiver.address);
  // An installed package has its bundle already.
  await workflowBundle();
  const temporal = await startTemporalServer({ binary, dbFile: join(directory, 'runs.db'), durable: false });
  opened.defer(() => temporal.stop());
  const connection = await Connection.connect({ address: temporal.address });
  opened.defer(() => connection.close());
  const env = { TEMPORAL_ADDRESS: temporal.address, CPR_CONFIG: config };
  const kept = opened.move();
  return {
    client: new Client({ connection }),
    receiver,
    startWorker: async () =>
      kept.adopt(
        await spawnWorker({ entry: main, args: ['worker'], nodeFlags: workerFlags, env }),
        (worker) => worker.kill(),
      ),
    /** Returns the output of a command that exits with 0. */
    async cpr(...args: string[]): Promise<string> {
      const { code, stdout, stderr } = await runProcess([process.execPath, main, ...args], { env, signal });
      if (code !== 0) throw new Error(`cpr ${args.join(' ')} exited with code ${code}: ${stderr}${stdout}`);
      return stdout;
    },
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
}

async function writeInventory(directory: string, clusters: PracticeCluster[], webhook: string) {
  for (const { name, fault } of clusters) {
    const file = { path: join(directory, `${name}.db`) };
    await (fault ? injectFault(file, fault) : healCluster(file));
  }
  await writeFile(join(directory, 'webhook'), webhook);
  const inventory = {
    defaults: { taskQueue: 'fleet', approvals: 'open', notify: ['hook'], policy: { soak: '0s' } },
    notify: { hook: { json: './webhook' } },
    clusters: Object.fromEntries(clusters.map(({ name }) => [name, { simulated: `./${name}.db` }])),
  };
  const config = join(directory, 'clusters.yaml');
  await writeFile(config, stringify(inventory));
  return config;
}

/** Resident memory now (`VmRSS`) or at its peak (`VmHWM`). NaN except on Linux. */
export async function megabytesOf({ pid }: WorkerProcess, field: 'VmRSS' | 'VmHWM'): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8').catch(() => '');
  return (Number(new RegExp(`^${field}:\\s+(\\d+) kB`, 'm').exec(status)?.[1]) * 1024) / 1e6;
}
