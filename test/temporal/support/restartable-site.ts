import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before } from 'node:test';
import { NativeConnection } from '@temporalio/worker';
import type { Activities } from '../../../activities/contract.ts';
import { createApproveActivities } from '../../../activities/engine/approve/index.ts';
import type { ResolveAction, RunState } from '../../../domain/run/run.ts';
import { workflowBundle } from '../../../worker/bundle.ts';
import type { Inventory } from '../../../worker/config/inventory.ts';
import { type RunningWorkers, startWorkers, type WorkersOptions } from '../../../worker/run-worker.ts';
import { simulate, type Simulator } from '../../activities/simulator/simulator.ts';
import type { TestCluster } from '../../activities/simulator/state.ts';
import { resolveStep, sendResponse } from './approvals/commands.ts';
import { makeApprovers, signed, signedResponse } from './approvals/signed-approvals.ts';
import { type Recovery, untilState } from './recoveries.ts';
import { simulated } from './served-clusters.ts';
import { temporalActivities } from './temporal-activities.ts';
import { startTestTemporal, type TestTemporal } from './temporal.ts';
import { testInventory } from './workers.ts';

/** A server whose clusters each have workers of their own, which a test can stop and start. Approvals are signed. */
export function serveRestartable(substitutes: Partial<Activities> = {}) {
  const approvers = makeApprovers();
  const disks = mkdtempSync(join(tmpdir(), 'cpr-receipts-'));
  const simulators = new Map<string, Simulator>();
  const connections: NativeConnection[] = [];
  const running = new Set<RunningWorkers>();
  const { allowedSigners, revoked } = approvers;
  const approveActivities = createApproveActivities({
    inventory: () => ({ approvers: { allowedSigners, revoked } }),
  });
  let temporal: TestTemporal;

  async function start(
    options: Pick<WorkersOptions, 'inventory' | 'only' | 'receiptDirectory' | 'connection'>,
    own = {},
  ) {
    const workers = await startWorkers({
      activities: {
        ...simulated(simulators),
        ...temporalActivities,
        ...approveActivities,
        ...substitutes,
        ...own,
      },
      bundle: await workflowBundle(),
      namespace: 'default',
      identity: 'worker@test',
      shutdownGraceMs: 0,
      ...options,
    });
    running.add(workers);
    return { stop: () => workers.stop().finally(() => running.delete(workers)) };
  }

  before(async () => {
    temporal = await startTestTemporal();
    await start({ inventory: testInventory(), only: 'runbooks', connection: temporal.nativeConnection });
  });
  after(async () => {
    await Promise.all([...running].map((workers) => workers.stop()));
    await Promise.all(connections.map((connection) => connection.close()));
    await temporal.close();
    rmSync(disks, { recursive: true, force: true });
  });

  function inventoryOf(name: string): Inventory {
    const inventory = testInventory([name], simulators.get(name)?.cluster.policy);
    Object.assign(inventory.clusters[name]!, { approvers: { allowedSigners, revoked } });
    return inventory;
  }

  return {
    keys: approvers.keys,
    inventoryOf,
    get temporal() {
      return temporal ?? assert.fail('the server is available only while the tests run');
    },
    host(cluster: TestCluster): Simulator {
      cluster.policy = { ...cluster.policy, approvals: 'signed' };
      simulators.set(cluster.name, simulate(cluster));
      return simulators.get(cluster.name)!;
    },
    diskOf: (name: string, disk = 'first') => join(disks, name, disk),
    /** Workers with the same `disk` share their receipts. */
    async startWorker(name: string, { disk = 'first', activities = {} } = {}) {
      // The SDK allows only one worker for each queue on a connection.
      const connection = await NativeConnection.connect({ address: temporal.server.address });
      connections.push(connection);
      const receiptDirectory = join(disks, name, disk);
      return await start(
        { inventory: inventoryOf(name), only: 'clusters', receiptDirectory, connection },
        activities,
      );
    },
    /** Waits for the next approval request, gives all of its approvals, and returns them with the run's state. */
    async approve(recovery: Recovery) {
      const state = await untilState(
        recovery,
        ({ phase, gate }) => phase === 'waiting-for-approval' && gate?.votes.length === 0,
      );
      const signers = ['anna', 'ben'].slice(0, state.gate!.votesNeeded);
      const responses = signers.map((by) => signedResponse(state, { keys: approvers.keys, by }));
      for (const response of responses) await sendResponse(recovery, response);
      return { state, responses };
    },
    resolve(recovery: Recovery, state: RunState, action: ResolveAction) {
      return resolveStep(
        recovery,
        signed(state, { kind: 'resolveStep', action }, { keys: approvers.keys, by: 'anna' }) as never,
      );
    },
  };
}

export type RestartableSite = ReturnType<typeof serveRestartable>;
