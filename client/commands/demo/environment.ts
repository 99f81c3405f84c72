import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { injectFault } from '../../../activities/simulator/practice.ts';
import type { ChooseSource } from '../../../lab/binaries/kubernetes.ts';
import type { Lab } from '../../../lab/lab.ts';
import { cacheDirectory } from '../../../lib/files.ts';
import type { Progress } from '../../../lib/progress.ts';
import { createActivities } from '../../../worker/activities.ts';
import { loadInventory } from '../../../worker/config/inventory.ts';
import { resolveTemporalBinary } from '../../../worker/local-server/binary.ts';
import { type DevServerInfo, withLocalServer } from '../../../worker/local-server/dev.ts';
import { createLogger } from '../../../worker/logger.ts';
import { startLocalPage } from '../../page/local-page.ts';
import { loadLab } from '../lab/lab-work.ts';
import type { Scenario } from './scenario.ts';

/** The demo's control plane, Temporal server and worker. */
export interface DemoEnvironment extends DemoCluster {
  temporal: DevServerInfo;
  approvalPage: string;
  workerLog: string;
}

/** The control plane and its inventory. */
interface DemoCluster {
  cluster: string;
  inventory: string;
  /** Absent if the control plane is simulated. */
  lab?: Lab;
  /** The lab was already running before the demo, so it is left running. */
  labWasRunning?: boolean;
}

export interface DemoEnvironmentOptions {
  progress: Progress;
  signal: AbortSignal;
  chooseSource?: ChooseSource;
  /** Default: the fault of a new practice cluster. */
  scenario?: Scenario;
}

const CLUSTER = 'simulated-prod';

/** By default, the etcd runbooks wait up to ten minutes in case the fault clears by itself. */
const withoutWaits = { seenFor: '0s', operatorGrace: '0s', quorumAwayFor: '0s' };

/** Sets up the environment, runs the demo, and always tears down. A lab that was already running is left running. */
export async function withLabEnvironment<T>(
  options: DemoEnvironmentOptions,
  runScenario: (stage: DemoEnvironment) => Promise<T>,
): Promise<T> {
  const { progress, signal, chooseSource, scenario } = options;
  const { labDown, labUp, openLab } = await loadLab();
  const wasUp = (await openLab()) !== undefined;
  // Build first: it takes twice as long while the masters are running.
  await resolveTemporalBinary({ progress, signal });
  const lab = await labUp({ progress, signal, chooseSource, ...scenario?.lab });
  const prepareCluster = async (directory: string) => {
    const inventory = await writeDemoInventory(directory, lab.name, await entryOf(lab));
    return { cluster: lab.name, inventory, lab, labWasRunning: wasUp };
  };
  try {
    return await withTemporal(options, prepareCluster, runScenario);
  } finally {
    // Do not pass `signal`: it may already be aborted.
    if (!wasUp) await labDown({ progress });
  }
}

/** `prepareCluster` receives a temporary directory that is removed afterward. */
async function withTemporal<T>(
  { progress, signal }: DemoEnvironmentOptions,
  prepareCluster: (directory: string) => Promise<DemoCluster>,
  runScenario: (stage: DemoEnvironment) => Promise<T>,
): Promise<T> {
  const parent = join(cacheDirectory(), 'demo');
  await mkdir(parent, { recursive: true });
  // Use a new directory, so that runs from an earlier demo do not interfere.
  const directory = await mkdtemp(join(parent, 'run-'));
  const workerLog = join(parent, 'worker.log');
  const demoCluster = await prepareCluster(directory);
  const inventory = await loadInventory(demoCluster.inventory);
  const ready = Promise.withResolvers<DevServerInfo>();
  const logger = createLogger({ destination: workerLog });
  const served = { inventory, temporal: ready.promise, port: 0, env: process.env, log: logger };
  await using page = await startLocalPage(served);
  const dbFile = join(directory, 'temporal.db');
  const options = { inventory, activities: createActivities(inventory), progress, logger, dbFile, signal };
  try {
    return await withLocalServer(options, (temporal) => {
      ready.resolve(temporal);
      return runScenario({ ...demoCluster, temporal, approvalPage: page.url, workerLog });
    });
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Runs the demo without a lab: the control plane is simulated in a file, and everything else is real. */
export function withSimulatedEnvironment<T>(
  options: DemoEnvironmentOptions,
  runScenario: (stage: DemoEnvironment) => Promise<T>,
): Promise<T> {
  const { scenario, signal } = options;
  return withTemporal(
    options,
    async (directory) => {
      const path = join(directory, 'practice.db');
      if (scenario) await injectFault({ path, signal }, scenario.fault, scenario);
      const inventory = await writeDemoInventory(directory, CLUSTER, { simulated: path, approvals: 'open' });
      return { cluster: CLUSTER, inventory };
    },
    runScenario,
  );
}

type Entry = Record<string, unknown> & { policy?: object };

/** Writes an inventory with one cluster, and returns its path. */
async function writeDemoInventory(directory: string, name: string, entry: Entry): Promise<string> {
  const path = join(directory, 'clusters.yaml');
  const cluster = { ...entry, policy: { ...entry.policy, etcd: withoutWaits } };
  await writeFile(path, stringify({ clusters: { [name]: cluster } }));
  return path;
}

/** Reads the lab's inventory entry. Its paths are absolute, so the entry can be copied to any directory. */
async function entryOf({ inventory, name }: Lab): Promise<Entry> {
  const { clusters } = parse(await readFile(inventory, 'utf8')) as { clusters: Record<string, Entry> };
  return clusters[name] ?? {};
}
