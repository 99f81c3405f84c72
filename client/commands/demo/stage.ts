import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { ChooseSource } from '../../../lab/binaries/kubernetes.ts';
import { cacheDir } from '../../../lab/host/cache.ts';
import type { Progress } from '../../../lab/host/progress.ts';
import { type Lab, labDown, labUp, openLab } from '../../../lab/lab.ts';
import { resolveTemporalBinary } from '../../../lab/temporal/binary.ts';
import { type DevPlace, runDev } from '../../../lab/temporal/dev.ts';
import { freePorts } from '../../../lab/temporal/ports.ts';
import { createActivities } from '../../../worker/activities.ts';
import { loadInventory } from '../../../worker/config/inventory.ts';
import { createLogger } from '../../../worker/logger.ts';

/** The demo's control plane, Temporal server and worker. */
export interface Stage extends Scene {
  temporal: DevPlace;
  workerLog: string;
}

/** The control plane and its inventory. */
interface Scene {
  cluster: string;
  inventory: string;
  /** Absent if the control plane is simulated. */
  lab?: Lab;
  /** The lab was already running before the demo, so it is left running. */
  borrowed?: boolean;
}

export interface StageOptions {
  progress: Progress;
  signal: AbortSignal;
  chooseSource?: ChooseSource;
}

/** Sets up the environment, runs the demo, and always tears down. A lab that was already running is left running. */
export async function onStage<T>(options: StageOptions, play: (stage: Stage) => Promise<T>): Promise<T> {
  const { progress, signal, chooseSource } = options;
  const wasUp = (await openLab()) !== undefined;
  // Build first: it takes twice as long while the masters are running.
  await resolveTemporalBinary({ progress, signal });
  const lab = await labUp({ progress, signal, chooseSource });
  try {
    const scene = { cluster: lab.name, inventory: lab.inventory, lab, borrowed: wasUp };
    return await withTemporal(options, async () => scene, play);
  } finally {
    // Do not pass `signal`: it may already be aborted.
    if (!wasUp) await labDown({ progress });
  }
}

/** `prepareCluster` receives a temporary directory that is removed afterward. */
export async function withTemporal<T>(
  { progress, signal }: StageOptions,
  sceneIn: (directory: string) => Promise<Scene>,
  play: (stage: Stage) => Promise<T>,
): Promise<T> {
  const parent = join(cacheDir(), 'demo');
  await mkdir(parent, { recursive: true });
  // Use a new directory, so that runs from an earlier demo do not interfere.
  const directory = await mkdtemp(join(parent, 'run-'));
  const workerLog = join(parent, 'worker.log');
  const scene = await sceneIn(directory);
  const inventory = await loadInventory(scene.inventory);
  const [grpc = 0, ui = 0] = await freePorts(2);
  const ended = new AbortController();
  const ready = Promise.withResolvers<DevPlace>();
  const running = runDev({
    inventory,
    activities: createActivities(inventory),
    progress,
    logger: createLogger({ destination: workerLog }),
    dbFile: join(directory, 'temporal.db'),
    // Avoid the default ports: the user's own worker might connect to them.
    ports: { grpc, ui },
    signal: AbortSignal.any([signal, ended.signal]),
    onReady: ready.resolve,
  });
  const gone = running.then(() => {
    signal.throwIfAborted();
    throw new Error(`The worker exited unexpectedly. See ${workerLog}.`);
  });
  gone.catch(() => {});
  try {
    const temporal = await Promise.race([ready.promise, gone]);
    return await Promise.race([play({ ...scene, temporal, workerLog }), gone]);
  } finally {
    ended.abort();
    await running.catch(() => {});
    await rm(directory, { recursive: true, force: true });
  }
}
