import {
  ActivityCancellationType,
  type ActivityOptions,
  patched,
  proxyActivities,
  proxyLocalActivities,
} from '@temporalio/workflow';
import type {
  CloserLooks,
  DecideActivities,
  ObserveActivities,
  RunHistoryActivities,
} from '../../activities/contract.ts';
import type { EtcdDecideActivities, EtcdObserveActivities } from '../../activities/etcd/contract.ts';
import type { QuorumActs } from '../../domain/etcd-quorum-restore/acts.ts';
import type { EtcdActs } from '../../domain/etcd-recovery/acts.ts';
import type { KubeletActs } from '../../domain/kubelet-auth-recovery/acts.ts';
import type { BrakeReading } from '../../domain/people/brake.ts';
import { type ActivityErrorType, type activityErrorTypes } from '../../domain/run/error-types.ts';
import type { Runbook } from '../../domain/run/runbook.ts';
import type { Verdict } from '../../domain/run/verdict.ts';
import { clusterQueue } from '../messages.ts';

type FinalErrorType = {
  [Type in ActivityErrorType]: (typeof activityErrorTypes)[Type]['retryable'] extends false ? Type : never;
}[ActivityErrorType];

/** Errors that no retry mends. The compiler checks that these are exactly the ones that the contract calls final. */
const finalErrors: Record<FinalErrorType, true> = {
  NodeScriptFailed: true,
  PreconditionFailed: true,
  ApiForbidden: true,
  TwoMatchingCsrs: true,
  CsrDenied: true,
  IdentityMissing: true,
  NotYetHealthy: true,
  BrakeOn: true,
  LeaseForeign: true,
  LeaseOver: true,
  LeaseOpen: true,
  MemberRemoved: true,
  MachineNotFollowing: true,
  SnapshotNotVerified: true,
  LiveObjectsFill: true,
  NotifierRefused: true,
  UnknownCluster: true,
  UnknownNode: true,
};

export const nonRetryableErrorTypes = Object.keys(finalErrors);

/** How long it takes to notice that a worker was killed. */
const heartbeatTimeout = '5s';

/**
 * Reading is tried for ten minutes. Waiting harms nothing before the first act, but if no worker serves the cluster, the run must
 * say so and not show "observing" for ever.
 */
const look: ActivityOptions = {
  startToCloseTimeout: '60s',
  scheduleToCloseTimeout: '10m',
  heartbeatTimeout,
  cancellationType: ActivityCancellationType.TRY_CANCEL,
  retry: { initialInterval: '1s', maximumInterval: '15s', nonRetryableErrorTypes },
};

/**
 * An act that keeps failing blocks after about two minutes and asks a person. A worker that is away uses up no attempts, so the
 * run goes on by itself when it is back; but not after half an hour, since nobody has looked at the cluster for so long. The
 * longest node script is stopped after 75 s.
 */
const act: ActivityOptions = {
  startToCloseTimeout: '90s',
  scheduleToCloseTimeout: '30m',
  heartbeatTimeout,
  retry: { initialInterval: '1s', maximumInterval: '10s', maximumAttempts: 10, nonRetryableErrorTypes },
};

/** A pure decision that fails ten times has a bug, and more attempts do not help. */
const decide: ActivityOptions = {
  startToCloseTimeout: '10s',
  retry: { initialInterval: '500ms', maximumInterval: '10s', maximumAttempts: 10 },
};

/** The activities that look at this cluster and change it: on its own queue, next to its credentials. */
export function handsOn(cluster: string) {
  const taskQueue = clusterQueue(cluster);
  return {
    observe: proxyActivities<ObserveActivities & CloserLooks>({ ...look, taskQueue }),
    etcd: proxyActivities<EtcdObserveActivities>({ ...look, taskQueue }),
    act: proxyActivities<KubeletActs & EtcdActs & QuorumActs>({ ...act, taskQueue }),
  };
}

/** Decisions run as activities, so the history records them, and an upgrade during a run cannot change them. */
export const decisions = proxyActivities<DecideActivities & EtcdDecideActivities>(decide);

export function decisionOf({ name }: Runbook, label: ActivityOptions, question: object): Promise<Verdict> {
  type Decide = { executeWithOptions: (options: ActivityOptions, input: [object]) => Promise<Verdict> };
  // The proxy has a property for any name of an activity.
  const byName = decisions as unknown as Record<string, Decide>;
  return byName[`decide${name}`]!.executeWithOptions(label, [question]);
}

const readHistory = { ...decide, scheduleToCloseTimeout: '30s' } as const;

export const runHistory = proxyActivities<RunHistoryActivities>(readHistory);
const besideTheRun = proxyLocalActivities<Pick<RunHistoryActivities, 'readBrake'>>(readHistory);

/**
 * The brake is read before each step, so it may not take as long as one: within the run's own workflow task. Runs of the first release go on
 * as they began.
 */
export function readBrakeOf(workflowId: string): Promise<BrakeReading> {
  const reads = patched('brake-read-beside-the-run') ? besideTheRun : runHistory;
  return reads.readBrake.executeWithOptions(labelled('Is the brake on?'), [{ workflowId }]);
}

/** Waits while the brake is on; if its worker is killed, another one goes on waiting. */
export const brakeWatch = proxyActivities<Pick<RunHistoryActivities, 'awaitBrake'>>({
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
