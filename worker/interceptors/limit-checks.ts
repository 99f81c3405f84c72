import { availableParallelism } from 'node:os';
import { Context } from '@temporalio/activity';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import pLimit from 'p-limit';
import { failure } from '../../activities/common/failure.ts';
import { heartbeating } from '../../activities/common/heartbeat.ts';
import { untilAborted } from '../../lib/wait.ts';
import { intercept } from './intercept.ts';

const processLimit = pLimit(16 * availableParallelism());

/** A check that takes longer is waiting for an unresponsive cluster, which needs no CPU. It continues without a slot. */
export const SLOT_MS = 5000;

/** Waiting checks per slot. No check waits longer than this many times `SLOT_MS`, which leaves it time to observe. */
const MAX_WAITING = 3;

/**
 * Limits how many health checks begin at once. After a worker outage, checks for all clusters are due together; they
 * would compete for CPU until their calls time out and healthy clusters appear unreachable. A check that would wait too
 * long is turned away, and its workflow asks again. Recoveries and `cpr diagnose` are never limited.
 */
export function limitChecks(limit = processLimit): ActivityInterceptorsFactory {
  return intercept(async (input, next) => {
    if (!beginsUnattendedCheck(input.args)) return await next(input);
    if (limit.pendingCount >= MAX_WAITING * limit.concurrency)
      throw failure('WorkerBusy', 'the worker has too many health checks to run');
    const granted = Promise.withResolvers<void>();
    const released = Promise.withResolvers<void>();
    // The queued task only holds the slot, so that a waiting check can heartbeat and be canceled.
    void limit(async () => {
      granted.resolve();
      const timer = setTimeout(released.resolve, SLOT_MS);
      await released.promise;
      clearTimeout(timer);
    });
    try {
      if (limit.pendingCount > 0)
        await heartbeating(async (signal) => {
          await untilAborted(granted.promise, signal);
          signal.throwIfAborted();
        });
      return await next(input);
    } finally {
      released.resolve();
    }
  });
}

/** Whether this activity starts a health check that no person is waiting for. Such a check has no `withinMs`. */
function beginsUnattendedCheck(args: readonly unknown[]): boolean {
  const { workflowType, activityType } = Context.current().info;
  const [request] = args as [{ withinMs?: number } | undefined];
  return (
    workflowType === 'HealthCheck' &&
    activityType === 'observeControlPlane' &&
    request?.withinMs === undefined
  );
}
