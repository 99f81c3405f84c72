import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import type { Activities } from '../../../activities/contract.ts';
import type { RecoveryRequest } from '../../../domain/run/run.ts';
import { workflowBundle } from '../../../worker/bundle.ts';
import { startWorkers } from '../../../worker/run-worker.ts';
import { simulate, type Simulator } from '../../activities/simulator/simulator.ts';
import { healthyCluster, type TestCluster } from '../../activities/simulator/state.ts';
import { type Recovery, type Runbook, startRecovery } from './recoveries.ts';
import { temporalActivities } from './temporal-activities.ts';
import { startTestTemporal, type TestTemporal } from './temporal.ts';
import { testInventory } from './workers.ts';

/** A dev server with real workers whose activities run against simulated clusters. */
export interface Recoveries {
  readonly temporal: TestTemporal;
  /** Adds a simulated cluster. Its name must have been passed to `serveClusters`. */
  host(cluster: TestCluster): Simulator;
  start(
    cluster: Pick<TestCluster, 'name'>,
    request?: Partial<RecoveryRequest>,
    runbook?: Runbook,
  ): Promise<Recovery>;
  startEtcd(cluster: Pick<TestCluster, 'name'>): Promise<Recovery>;
}

/**
 * Starts one server and one set of workers for the enclosing `describe`. Each test uses its own cluster, so tests can
 * overlap. `substitutes` replace activities that do not access the cluster; `settings` configure the server.
 */
export function serveClusters(
  names: readonly string[],
  substitutes: Partial<Activities> = {},
  settings: readonly string[] = [],
): Recoveries {
  const simulators = new Map<string, Simulator>();
  let temporal: TestTemporal | undefined;
  let workers: Awaited<ReturnType<typeof startWorkers>> | undefined;
  before(async () => {
    temporal = await startTestTemporal(settings);
    workers = await startWorkers({
      activities: { ...simulated(simulators), ...temporalActivities, ...substitutes },
      inventory: testInventory(names),
      bundle: await workflowBundle(),
      connection: temporal.nativeConnection,
      namespace: 'default',
      identity: 'worker@test',
      shutdownGraceMs: 0,
    });
  });
  after(async () => {
    await workers?.stop();
    await temporal?.close();
  });
  const server = () => temporal ?? assert.fail('the server is available only while the tests run');
  return {
    get temporal() {
      return server();
    },
    host: (cluster) => {
      assert.ok(names.includes(cluster.name), `${cluster.name} is not served`);
      const simulator = simulate(cluster);
      simulators.set(cluster.name, simulator);
      return simulator;
    },
    start: ({ name }, request = {}, runbook) =>
      startRecovery(server(), { cluster: name, ...request }, runbook),
    startEtcd: ({ name }) => startRecovery(server(), { cluster: name }, 'EtcdRecovery'),
  };
}

/** Routes each activity call to the simulator of the cluster in its input. */
export function simulated(simulators: Map<string, Simulator>): Simulator['activities'] {
  // Taken from a simulator, so that new activities need no change here.
  const names = Object.keys(simulate(healthyCluster('any')).activities) as (keyof Simulator['activities'])[];
  const entries = names.map((name) => {
    const call = (input: { cluster?: string; observation?: { cluster: string } }) => {
      const cluster = input.cluster ?? input.observation?.cluster ?? '';
      const simulator = simulators.get(cluster);
      if (!simulator) throw new Error(`no simulated cluster ${cluster}`);
      return simulator.activities[name](input as never);
    };
    return [name, call];
  });
  return Object.fromEntries(entries) as Simulator['activities'];
}
