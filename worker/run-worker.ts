import { join } from 'node:path';
import { Client } from '@temporalio/client';
import type { DataConverter } from '@temporalio/common';
import { type NativeConnection, Runtime, Worker, type WorkerOptions } from '@temporalio/worker';
import { withRoutineChecks } from '../activities/cluster/control-plane/routine-check.ts';
import type { Activities } from '../activities/contract.ts';
import { createDecideActivities } from '../activities/engine/decide/index.ts';
import { runHistoryActivities } from '../activities/engine/temporal/activities.ts';
import { stateDirectory } from '../lib/files.ts';
import { runbookQueue } from '../workflows/messages.ts';
import { followRuns } from './approvals/follow-runs.ts';
import { openReceipts } from './approvals/receipts.ts';
import type { Verifier } from './approvals/verify-approval.ts';
import type { WorkflowBundle } from './bundle.ts';
import { createClusterCheck } from './check-cluster-known.ts';
import type { Inventory } from './config/inventory.ts';
import { commonGuards, guards } from './interceptors/guards.ts';
import { limitChecks } from './interceptors/limit-checks.ts';
import { createRecheckPlan } from './recheck-plan.ts';
import { chooseQueues, type Selection, withSharedQueues } from './task-queues.ts';
import { ownIdentity, pollsFor, RUNBOOK_POLLS } from './temporal/pollers.ts';
import { workerVersion } from './version.ts';

export interface WorkersOptions extends Selection {
  inventory: Inventory;
  /** Defaults to both. */
  only?: 'runbooks' | 'clusters';
  connection: NativeConnection;
  namespace: string;
  bundle: WorkflowBundle;
  activities: Activities;
  /** The worker's identity in histories. Defaults to `cpr-worker/<host>/<pid>/<version>`. */
  identity?: string;
  /** How long running activities may continue after `stop()`. */
  shutdownGraceMs?: number;
  /** Where verified approvals are recorded. Defaults to `approvals/` in the state directory. */
  receiptDirectory?: string;
  dataConverter?: DataConverter;
}

export interface RunningWorkers {
  /** The task queues that are served. */
  queues: string[];
  clusters: string[];
  /** Resolves after `stop()`. Rejects if a worker fails, once the others have stopped. */
  finished: Promise<void>;
  /** Stops polling and waits for running activities to finish or be returned. The caller closes the connection. */
  stop(): Promise<void>;
}

/** Serves the `runbooks` queue (workflows and decisions) and the clusters' queues (observations and actions). */
export async function startWorkers(options: WorkersOptions): Promise<RunningWorkers> {
  const chosen = chooseQueues(options.inventory, options);
  const queues = options.only === 'runbooks' ? {} : chosen;
  const { decide, touch } = split(options.activities);
  // Hashes the bundle, so it is computed once for all queues.
  const version = workerVersion(options.bundle);
  const served = Object.values(queues).flat();
  const signed = served.filter((name) => options.inventory.clusters[name]?.policy.approvals === 'signed');
  const verifier = signed.length > 0 ? await createVerifier(options) : undefined;
  const workers = options.only === 'clusters' ? [] : [await runbookWorker(options, version, decide)];
  for (const [taskQueue, clusters] of Object.entries(queues)) {
    const entries = clusters.flatMap((name) => options.inventory.clusters[name] ?? []);
    workers.push(
      await Worker.create({
        ...common(options, version),
        taskQueue,
        activities: {
          ...touch,
          observeControlPlane: withRoutineChecks(options.activities.observeControlPlane),
          recheckPlan: createRecheckPlan(options.activities),
        },
        interceptors: { activity: [limitChecks(), ...guards(entries, verifier)] },
        // More than a cluster ever uses, so the activities of unresponsive clusters cannot take all slots of a queue.
        maxConcurrentActivityTaskExecutions: 10 * clusters.length,
        activityTaskPollerBehavior: { type: 'simple-maximum', maximum: pollsFor(clusters) },
      }),
    );
  }
  const stopped = new AbortController();
  const { connection, namespace, dataConverter = {} } = options;
  if (verifier)
    void followRuns(verifier, new Client({ connection, namespace, dataConverter }), signed, stopped.signal);
  return { ...run(workers, () => stopped.abort()), clusters: served };
}

async function createVerifier({ inventory, receiptDirectory }: WorkersOptions): Promise<Verifier> {
  const directory = receiptDirectory ?? join(stateDirectory(process.env), 'approvals');
  const receipts = await openReceipts(directory, (sentence) => Runtime.instance().logger.warn(sentence));
  return { inventory, receipts, now: Date.now };
}

async function runbookWorker(options: WorkersOptions, version: string, decide: object): Promise<Worker> {
  return Worker.create({
    ...common(options, version),
    taskQueue: runbookQueue,
    workflowBundle: await withSharedQueues(options.bundle, options.inventory),
    buildId: version,
    activityTaskPollerBehavior: { type: 'simple-maximum', maximum: RUNBOOK_POLLS },
    activities: { ...decide, checkClusterKnown: createClusterCheck(options.inventory) },
    interceptors: { activity: commonGuards() },
    maxCachedWorkflows: 50,
    // After a restart, every open run is replayed on one thread. With too many at once, all of them would time out.
    maxConcurrentWorkflowTaskExecutions: 8,
    // By default, runs share a V8 context. If the SDK interrupts a task there (after 5 s, on a very busy machine), the
    // next run to wake up continues its unfinished work: histories then fail to replay, and a query can crash the
    // worker. Separate contexts cost 1 to 4 MB per cached run. If the SDK removes this setting, check that
    // test/temporal/worker/worker.test.ts still passes (the unfinished workflow task test); if it does not, set
    // `debugMode: true`, which never interrupts a task.
    reuseV8Context: false,
    // With separate contexts, the default is two. Workflow code only decides, and each thread takes over 100 MB.
    workflowThreadPoolSize: 1,
    // How long a run cached by a killed worker waits before another worker takes it. The SDK's default is 10 s.
    stickyQueueScheduleToStartTimeout: '3s',
  });
}

function common(options: WorkersOptions, version: string): Omit<WorkerOptions, 'taskQueue'> {
  const { connection, namespace, dataConverter = {}, shutdownGraceMs = 10_000 } = options;
  return {
    connection,
    namespace,
    dataConverter,
    identity: options.identity ?? `${ownIdentity}/${version}`,
    shutdownGraceTime: shutdownGraceMs,
    shutdownForceTime: shutdownGraceMs + 10_000,
    // Activities have a 5 s heartbeat timeout, so throttling must be short.
    maxHeartbeatThrottleInterval: '1s',
    defaultHeartbeatThrottleInterval: '1s',
  };
}

function run(workers: Worker[], onStop: () => void): Omit<RunningWorkers, 'clusters'> {
  const stopAll = () => {
    onStop();
    for (const worker of workers) if (worker.getState() === 'RUNNING') worker.shutdown();
  };
  const runs = workers.map((worker) =>
    worker.run().catch((error: unknown) => {
      stopAll();
      throw error;
    }),
  );
  const finished = Promise.allSettled(runs).then(async () => {
    await Promise.all(runs);
  });
  // Avoid an unhandled rejection before the caller awaits `finished`.
  finished.catch(() => {});
  return {
    queues: workers.map((worker) => worker.options.taskQueue),
    finished,
    stop: () => {
      stopAll();
      return finished;
    },
  };
}

/** Activities that need no cluster credentials run on the workflow queue. */
const workflowQueueActivities = { ...createDecideActivities(), ...runHistoryActivities };

/** `touch` holds the activities that need cluster credentials. */
function split(activities: Activities): { decide: object; touch: object } {
  const all = Object.entries(activities);
  return {
    decide: Object.fromEntries(all.filter(([name]) => Object.hasOwn(workflowQueueActivities, name))),
    touch: Object.fromEntries(all.filter(([name]) => !Object.hasOwn(workflowQueueActivities, name))),
  };
}
