import { availableParallelism } from 'node:os';
import { Context } from '@temporalio/activity';
import type { ActivityInterceptorsFactory } from '@temporalio/worker';
import { heartbeating } from '../../activities/heartbeat.ts';

/** A check is mostly I/O wait: up to half a minute if its cluster is down. */
const MAX_CONCURRENT_CHECKS = 16 * availableParallelism();

/**
 * Limits concurrent health checks. After a worker outage, checks for all clusters are due together; they would compete
 * for CPU until their calls time out and healthy clusters appear unreachable. Recovery activities are never limited.
 */
export function limitChecks(semaphore: Semaphore = processSemaphore): ActivityInterceptorsFactory {
  return () => ({
    inbound: {
      async execute(input, next) {
        if (Context.current().info.workflowType !== 'HealthCheck') return await next(input);
        await heartbeating((signal) => semaphore.acquire(signal));
        try {
          return await next(input);
        } finally {
          semaphore.release();
        }
      },
    },
  });
}

interface Semaphore {
  /** Resolves when a slot is free, in FIFO order. Throws when `signal` aborts. */
  acquire(signal: AbortSignal): Promise<void>;
  release(): void;
}

export function createSemaphore(count: number): Semaphore {
  let free = count;
  const waiting = new Set<() => void>();
  return {
    async acquire(signal) {
      signal.throwIfAborted();
      if (free > 0) {
        free -= 1;
        return;
      }
      const { promise, resolve, reject } = Promise.withResolvers<void>();
      const giveUp = () => {
        waiting.delete(resolve);
        reject(signal.reason as Error);
      };
      waiting.add(resolve);
      signal.addEventListener('abort', giveUp, { once: true });
      await promise.finally(() => signal.removeEventListener('abort', giveUp));
    },
    release() {
      const [next] = waiting;
      if (!next) {
        free += 1;
        return;
      }
      waiting.delete(next);
      next();
    },
  };
}

const processSemaphore = createSemaphore(MAX_CONCURRENT_CHECKS);
