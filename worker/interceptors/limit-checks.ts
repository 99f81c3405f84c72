import { availableParallelism } from 'node:os';
import { Context } from '@temporalio/activity';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import pLimit from 'p-limit';
import { heartbeating } from '../../activities/heartbeat.ts';
import { untilAborted } from '../../lib/wait.ts';
import { intercept } from './intercept.ts';

/** A check is mostly I/O wait: up to half a minute if its cluster is down. */
const processLimit = pLimit(16 * availableParallelism());

/**
 * Limits concurrent health checks. After a worker outage, checks for all clusters are due together; they would compete
 * for CPU until their calls time out and healthy clusters appear unreachable. Recovery activities are never limited.
 */
export function limitChecks(limit = processLimit): ActivityInterceptorsFactory {
  return intercept(async (input, next) => {
    if (Context.current().info.workflowType !== 'HealthCheck') return await next(input);
    const granted = Promise.withResolvers<void>();
    const finished = Promise.withResolvers<void>();
    // The queued task only holds the slot, so that a waiting check can heartbeat and be canceled.
    void limit(() => {
      granted.resolve();
      return finished.promise;
    });
    try {
      await heartbeating(async (signal) => {
        await untilAborted(granted.promise, signal);
        signal.throwIfAborted();
      });
      return await next(input);
    } finally {
      finished.resolve();
    }
  });
}
