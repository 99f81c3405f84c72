import {
  ActivityCancellationType,
  type ActivityOptions,
  proxyActivities,
  proxyLocalActivities,
  sleep,
} from '@temporalio/workflow';
import type { ObserveOptions } from '../../activities/cluster/control-plane/observe-control-plane.ts';
import type { RoutineCheck, RoutineRequest } from '../../activities/cluster/control-plane/routine-check.ts';
import type { Activities } from '../../activities/contract.ts';
import type { PauseReading } from '../../domain/approvals/pause.ts';
import type { Observation } from '../../domain/cluster/observation.ts';
import { activityErrorTypes } from '../../domain/run/error-types.ts';
import type { Plan } from '../../domain/run/plan.ts';
import type { AnyDecisionInput, Runbook } from '../../domain/run/runbook.ts';
import { isCustom } from '../../domain/run/scripted/runbook.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import { clusterQueue } from '../messages.ts';
import { describeFailure } from './failures.ts';
import { patchedBefore050 } from './patches.ts';

export const nonRetryableErrorTypes = Object.entries(activityErrorTypes)
  .filter(([, { retryable }]) => !retryable)
  .map(([type]) => type);

/** How long it takes to detect a killed worker. */
const heartbeatTimeout = '5s';

/**
 * Reads are retried for ten minutes. Waiting is harmless before the first action, but if no worker serves the cluster,
 * the run must report that instead of showing "observing" indefinitely.
 */
export const observeOptions: ActivityOptions = {
  startToCloseTimeout: '10m',
  scheduleToCloseTimeout: '10m',
  heartbeatTimeout,
  cancellationType: ActivityCancellationType.TRY_CANCEL,
  retry: { initialInterval: '1s', maximumInterval: '15s', nonRetryableErrorTypes },
};

/**
 * If a step's activity keeps failing, the step blocks after about two minutes and waits for a decision. A worker outage
 * uses no attempts, so the run continues when the worker returns, unless 30 minutes have passed and the last
 * observation is too old. Every command and API call has its own timeout, so the timeout of an attempt can be long
 * enough for a slow master.
 */
export const stepRetryPolicy: ActivityOptions = {
  startToCloseTimeout: '15m',
  scheduleToCloseTimeout: '30m',
  heartbeatTimeout,
  retry: { initialInterval: '1s', maximumInterval: '10s', maximumAttempts: 10, nonRetryableErrorTypes },
};

/** A pure decision that fails ten times has a bug, so more attempts would not help. */
const decide: ActivityOptions = {
  startToCloseTimeout: '10s',
  retry: { initialInterval: '500ms', maximumInterval: '10s', maximumAttempts: 10 },
};

/** Activities that observe or change a cluster. They run on the cluster's queue, where its credentials are. */
export function clusterActivities(cluster: string) {
  const taskQueue = clusterQueue(cluster);
  return {
    observe: proxyActivities<Activities>({ ...observeOptions, taskQueue }),
    change: proxyActivities<Activities>({ ...stepRetryPolicy, taskQueue }),
  };
}

export function readPolicyOf(cluster: string, timeouts: ActivityOptions = {}) {
  const options = { ...labelled('Read the policy'), ...timeouts };
  return clusterActivities(cluster).observe.readPolicy.executeWithOptions(options, [{ cluster }]);
}

/**
 * Reads only as much as a diagnosis needs, and gives up after a minute. Waiting for a busy worker does not count toward
 * that minute, because it says nothing about the cluster.
 */
export function observeBriefly(cluster: string, summary: string): Promise<Observation>;
export function observeBriefly(
  cluster: string,
  summary: string,
  options: ObserveOptions & RoutineRequest,
): Promise<Observation | RoutineCheck>;
export async function observeBriefly(cluster: string, summary: string, options: ObserveOptions = {}) {
  // The limit is below the activity's timeout, so that a waiting user gets a partial result instead of none.
  const limit = options.withinMs !== undefined && { withinMs: Math.min(options.withinMs, 50_000) };
  for (;;) {
    try {
      return await clusterActivities(cluster).observe.observeControlPlane.executeWithOptions(
        { ...labelled(summary), scheduleToCloseTimeout: '60s' },
        [{ cluster, briefIfWell: true, ...options, ...limit }],
      );
    } catch (error) {
      if (describeFailure(error).type !== 'WorkerBusy') throw error;
    }
    // The delay is random, so that checks that were rejected together do not retry together.
    await sleep(15_000 + Math.floor(Math.random() * 45_000), { summary: 'Waiting for a busy worker' });
  }
}

/** Decisions run as activities so that the history records them and an upgrade cannot change them mid-run. */
export const decisions = proxyActivities<Activities>(decide);

export function decisionOf<Input extends AnyDecisionInput>(
  runbook: Runbook<Plan, Input>,
  label: ActivityOptions,
  input: NoInfer<Input>,
): Promise<Verdict> {
  const { name } = runbook;
  const { cluster } = input.request;
  if (!isCustom(runbook)) return proxyActivities({ ...decide, ...label })[`decide${name}`]!(input);
  const onCluster = proxyActivities({ ...observeOptions, ...label, taskQueue: clusterQueue(cluster) });
  return onCluster['decideScripted' satisfies keyof Activities]!({ ...input, cluster, runbook: name });
}

const readHistory = { ...decide, scheduleToCloseTimeout: '30s' } as const;

export const runHistory = proxyActivities<Activities>(readHistory);
const localActivities = proxyLocalActivities<Pick<Activities, 'readBrake'>>(readHistory);

/**
 * The pause state is read before every step, so it uses a fast local activity. Runs started by the first release keep
 * using a regular activity.
 */
export function readPauseOf(workflowId: string): Promise<PauseReading> {
  const reads = patchedBefore050('brake-read-beside-the-run') ? localActivities : runHistory;
  return reads.readBrake.executeWithOptions(labelled('Check whether recoveries are paused'), [
    { workflowId },
  ]);
}

export const incidents = proxyActivities<Activities>(decide);
/**
 * These are local activities, because they only make one or two calls to Temporal and run in every check of an
 * unhealthy cluster.
 */
export const incidentReports = proxyLocalActivities<Activities>(readHistory);

/** Waits while recoveries are paused. If the worker is killed, another one continues the wait. */
export const pauseWatch = proxyActivities<Pick<Activities, 'awaitBrake'>>({
  startToCloseTimeout: '1h',
  heartbeatTimeout,
  cancellationType: ActivityCancellationType.TRY_CANCEL,
  retry: { initialInterval: '1s', maximumInterval: '15s' },
});

/** Labels an activity in the Web UI's timeline; Temporal shows at most 200 bytes. */
export function labelled(summary: string): ActivityOptions {
  const encoder = new TextEncoder();
  let text = summary;
  while (encoder.encode(text).length > 200) text = `${text.slice(0, -2)}…`;
  return { summary: text };
}
