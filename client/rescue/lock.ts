import { randomUUID } from 'node:crypto';
import { messageOf } from '../../activities/common/failure.ts';
import {
  conflictIn,
  createClusterLock,
  describeHolder,
  lockFailure,
  type LockReading,
  RENEW_MS,
  STALE_MS,
} from '../../activities/engine/lock/cluster-lock.ts';
import { listOf } from '../../domain/text.ts';
import { RescueError } from './error.ts';
import type { DiscoveredCluster } from './session.ts';
import type { RescueState } from './state.ts';

export interface LockRequest {
  by: string;
  takeOver: boolean;
  /** The person has decided what to do with an interrupted repair. */
  isDecided: boolean;
  warn(sentence: string): void;
}

/** Disposing of it releases the lock, unless a repair is unfinished. */
export interface HeldLock extends AsyncDisposable {
  /** Throws unless this rescue still has the lock. */
  confirm(): Promise<void>;
  /**
   * Like `confirm`, but always updates the lock on the masters, so that it records that a repair has begun.
   */
  renew(): Promise<void>;
  /** Aborts when the lock was taken over, such as after a laptop slept. */
  lost: AbortSignal;
}

/** Takes the lock on the masters, and renews it in the background. */
export async function holdLock(
  cluster: DiscoveredCluster,
  state: RescueState,
  request: LockRequest,
): Promise<HeldLock> {
  const { record } = state;
  const access = { cluster, transport: cluster.session.transportTo(cluster) };
  const lock = createClusterLock(access, {
    get kind() {
      return record.isRepairing ? 'rescue' : 'planning';
    },
    id: record.lockId,
    description: `a rescue by ${request.by}`,
  });
  const readings = await lock.check().catch(unavailable);
  const found = conflictIn(readings);
  if (found?.state === 'revoked') {
    if (record.isRepairing)
      request.warn('Your interrupted repair was taken over, so it will not be resumed.');
    await lock.release();
    await state.update({ lockId: randomUUID(), planned: undefined, isRepairing: false });
    return holdLock(cluster, state, request);
  }
  // Check all masters before taking over. Otherwise, an active holder that reaches only some masters would
  // lose its lock on the others.
  if (found && (!request.takeOver || found.ageMs < STALE_MS)) throw heldByOther(found);
  if (record.isRepairing && !request.isDecided) requireUninterruptedLock(readings);
  const conflict = await lock.acquire(found ? 'take-over' : 'acquire').catch(unavailable);
  if (conflict) throw heldByOther(conflict);
  if (found) request.warn(`Took over the lock from ${found.holder}, which can no longer continue.`);
  const lost = new AbortController();
  const expectNoConflict = (other: LockReading | undefined) => {
    if (!other) return;
    if (other.state === 'revoked') lost.abort(heldByOther(other));
    throw lockFailure(other, false);
  };
  // After a failed renewal, `confirm` reports the error.
  const renewal = setInterval(
    () =>
      void lock
        .acquire()
        .then(expectNoConflict)
        .catch(() => {}),
    RENEW_MS,
  );
  return {
    lost: lost.signal,
    confirm: async () => expectNoConflict(await lock.confirm()),
    async renew() {
      const other = await lock.acquire().catch(unavailable);
      if (other) throw heldByOther(other);
    },
    async [Symbol.asyncDispose]() {
      clearInterval(renewal);
      const remaining = record.isRepairing ? [] : await lock.release();
      if (remaining.length > 0)
        request.warn(
          `The lock on ${listOf(remaining)} could not be released. Run this command again to release it.`,
        );
    },
  };
}

function requireUninterruptedLock(readings: LockReading[]): void {
  if (readings.some(({ state }) => state === 'own')) return;
  throw new RescueError(
    'RescueRefused',
    'The interrupted repair has lost its lock on the masters. Someone else may have changed the cluster since.',
    'If nobody has, add `--resolve retry` to resume it. Otherwise add `--resolve discard` to diagnose the cluster again.',
  );
}

function heldByOther(conflict: LockReading): RescueError {
  if (conflict.state === 'revoked')
    return new RescueError(
      'AnotherRecoveryOpen',
      'Another rescue has taken over the lock.',
      'Let it finish. This rescue makes no more changes.',
    );
  return new RescueError(
    'AnotherRecoveryOpen',
    `Another recovery is in progress: ${describeHolder(conflict)}.`,
    conflict.ageMs < STALE_MS
      ? `Let it finish. If it has stopped, its lock becomes stale after ${STALE_MS / 1000} s, and you can add --take-over.`
      : 'The lock is stale, but that recovery may be halfway through a repair, and is best resumed where it was started. If that is impossible, use --take-over, without --dry-run.',
  );
}

function unavailable(error: unknown): never {
  throw new RescueError(
    'RescueFailed',
    `Cannot take the lock on any master: ${messageOf(error)}.`,
    'Correct that, then run the command again.',
  );
}
