import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parse, stringify } from 'yaml';
import type { RecoveryRequest, RunState } from '../../../domain/run/run.ts';
import { type Lab, openLab } from '../../../lab/lab.ts';
import { type RecoveryResult, recoveryWorkflowId, stateQuery } from '../../../workflows/messages.ts';
import { sendResponse } from '../../temporal/support/approvals/commands.ts';
import { type Recovery, startRecovery, untilApprovalRequest } from '../../temporal/support/recoveries.ts';
import { startTestTemporal, type TestTemporal } from '../../temporal/support/temporal.ts';
import { spawnWorker, type WorkerProcess } from '../../temporal/support/worker-process.ts';
import { mainOf } from './product.ts';

/** The running lab, a dedicated Temporal server, and any workers that a test starts. */
export interface LabFixture extends AsyncDisposable {
  lab: Lab;
  temporal: TestTemporal;
  /** The path of the lab's inventory, with short timeouts. */
  inventory: string;
  /** Writes a copy of the inventory that uses this kubeconfig text. */
  inventoryWith(kubeconfig: string): string;
  startWorker(options?: WorkerOptions): Promise<WorkerProcess>;
  /** Whether a worker of this fixture is still running. */
  hasWorker(): boolean;
  killWorkers(): Promise<void>;
  /** Starts a recovery of the lab. Disposing of the fixture terminates any open recovery. */
  recover(request?: Partial<RecoveryRequest>): Promise<Recovery>;
  /** Terminates the open recovery, if any, to release the cluster lock for the next test. */
  endRecovery(): Promise<void>;
}

export interface WorkerOptions {
  inventory?: string;
  /** A directory to prepend to the worker's PATH. */
  path?: string;
  env?: NodeJS.ProcessEnv;
  /** The worker's entry point. Defaults to that of the product under test. */
  entry?: string;
}

/** `change` customizes the lab's inventory entry, for example its approval mode and approvers. */
export async function openLabFixture(
  change: (cluster: InventoryCluster) => void = () => {},
): Promise<LabFixture> {
  const lab = await openLab();
  assert.ok(lab, 'no lab is running: start one with `npm run cpr -- lab up`, or run `npm run test:lab`');
  const temporal = await startTestTemporal();
  const directory = mkdtempSync(join(tmpdir(), 'cpr-lab-test-'));
  const inventory = writeInventory(lab, directory, 'clusters', change);
  const workers = new Set<WorkerProcess>();
  const killWorkers = async () => {
    await Promise.all([...workers].map((worker) => worker.kill()));
  };
  return {
    lab,
    temporal,
    inventory,
    inventoryWith: (kubeconfig) => {
      const file = join(directory, 'other.kubeconfig');
      writeFileSync(file, kubeconfig, { mode: 0o600 });
      return writeInventory(lab, directory, 'other', (cluster) => {
        change(cluster);
        cluster.api.kubeconfig = file;
      });
    },
    startWorker: async ({
      inventory: config = inventory,
      path,
      env: more,
      entry = mainOf('worker'),
    } = {}) => {
      const env = {
        ...more,
        TEMPORAL_ADDRESS: temporal.server.address,
        PATH: [path, process.env['PATH']].filter(Boolean).join(':'),
      };
      const worker = await spawnWorker({ args: ['--config', config], env, entry });
      workers.add(worker);
      void worker.ended.then(() => workers.delete(worker));
      return worker;
    },
    hasWorker: () => workers.size > 0,
    killWorkers,
    recover: (request) =>
      startRecovery(temporal, { cluster: lab.name, node: lab.masters[1] ?? 'master-0', ...request }),
    endRecovery: () => endRecovery(temporal, lab),
    [Symbol.asyncDispose]: async () => {
      await endRecovery(temporal, lab);
      await killWorkers();
      await temporal.close();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

/** The inventory fields that a test may change. */
interface InventoryCluster {
  api: { kubeconfig: string };
  approvals?: string;
  approvers?: object;
  policy?: object;
}

/** Writes the lab's inventory with shorter waits. A ten-second soak time in every recovery would add no coverage. */
function writeInventory(
  lab: Lab,
  directory: string,
  name: string,
  change: (cluster: InventoryCluster) => void,
): string {
  const { clusters } = parse(readFileSync(lab.inventory, 'utf8')) as {
    clusters: Record<string, InventoryCluster>;
  };
  for (const cluster of Object.values(clusters)) {
    cluster.policy = { gateDeadline: '10m', reobserveEvery: '20s', soak: '1s' };
    change(cluster);
  }
  const file = join(directory, `${name}.yaml`);
  writeFileSync(file, stringify({ clusters }));
  return file;
}

/** Approves the pending plan and returns the approval time in Unix seconds. */
export async function approve(recovery: Recovery): Promise<number> {
  const { gate } = await untilApprovalRequest(recovery);
  assert.ok(gate);
  return await approveRequest(recovery, gate);
}

/** Approves a request that is known to be open. */
export async function approveRequest(
  recovery: Recovery,
  request: NonNullable<RunState['gate']>,
): Promise<number> {
  const at = Date.now() / 1000;
  const approval = {
    gate: request.id,
    nonce: request.nonce,
    decision: 'approve',
    by: 'grace',
    reason: 'as planned',
    cluster: request.subject.cluster,
  } as const;
  await sendResponse(recovery, approval);
  return at;
}

/**
 * Generous on purpose. A recovery takes 20 s, or 30 s if its worker is killed. A lost mirror pod adds 90 s (see
 * docs/runbooks/kubelet-auth-recovery.md), and a busy machine takes several times as long.
 */
const WAIT_MS = 480_000;

/** Waits for the result. Throws early if the run blocks or waits for an approval, so that the test does not hang. */
export async function waitForResult(
  recovery: Pick<Recovery, 'query' | 'result'>,
  waitMs = WAIT_MS,
): Promise<RecoveryResult> {
  const result = recovery.result();
  result.catch(() => {});
  const deadline = Date.now() + waitMs;
  let activeAt = Date.now();
  let last: RunState | undefined;
  for (;;) {
    const first = await Promise.race([result, sleep(500)]);
    if (first) return first;
    // Queries fail while no worker is running, which is not an error here.
    last = (await recovery.query(stateQuery).catch(() => undefined)) ?? last;
    if (last?.blocked) throw new Error(`blocked at ${last.blocked.stepId}: ${last.blocked.error}`);
    // A long wait is meant for the steps of a plan, and not for an approval that the test will never give.
    if (last?.phase !== 'waiting-for-approval') activeAt = Date.now();
    if (Date.now() > deadline || Date.now() > activeAt + WAIT_MS)
      throw new Error(`timed out waiting for the result: ${JSON.stringify(last?.timeline, null, 2)}`);
  }
}

async function endRecovery({ client }: TestTemporal, { name }: Lab): Promise<void> {
  // There may be no recovery, or it may already have finished.
  await client.workflow
    .getHandle(recoveryWorkflowId(name))
    .terminate('the test is over')
    .catch(() => {});
}
