import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { onCluster } from '../../../activities/simulator/file.ts';
import { connect, type Session } from '../../../client/temporal/connection/connect.ts';
import { spawnWorker, type WorkerProcess } from '../../temporal/support/worker-process.ts';
import { type ProductionTemporal, startProductionTemporal } from './production-temporal.ts';

export const cluster = 'simulated-eu-1';

/** The changes that recover the practice cluster, each made once. */
export const expectedEffects = [
  'back up master-1',
  'pause masters',
  'install bootstrap master-1',
  'restart master-1',
  'approve uid-csr-1',
  'graduate master-1',
  'resume masters',
];

/** A practice cluster behind a production Temporal. */
export interface Site {
  temporal: ProductionTemporal;
  session: Session;
  /** Starts the real worker from this checkout or another one. */
  startWorker(checkout?: string): Promise<WorkerProcess>;
  /** The changes made to the practice cluster, in order. */
  effects(): Promise<string[]>;
  close(): Promise<void>;
}

const here = join(import.meta.dirname, '../../..');

export async function openSite(): Promise<Site> {
  const temporal = await startProductionTemporal();
  const config = join(temporal.directory, 'clusters.yaml');
  const clusters = { [cluster]: { simulated: './practice.db', approvals: 'open', policy: { soak: '5s' } } };
  await writeFile(config, JSON.stringify({ clusters }));
  const workers: WorkerProcess[] = [];
  const session = await connect({ env: { ...process.env, ...temporal.env } });
  return {
    temporal,
    session,
    async startWorker(checkout = here) {
      const entry = join(checkout, 'worker/main.ts');
      const worker = await spawnWorker({ entry, args: ['--config', config], env: temporal.env });
      workers.push(worker);
      return worker;
    },
    async effects() {
      const file = { path: join(temporal.directory, 'practice.db'), name: cluster, scripts: {} };
      return onCluster(file, AbortSignal.timeout(10_000), async (kept) => kept.effects);
    },
    async close() {
      await Promise.all(workers.map((worker) => worker.kill()));
      await session.client.connection.close();
      await temporal.close();
    },
  };
}
