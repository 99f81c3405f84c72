import { formatDuration } from '../../../domain/text.ts';
import { failure } from '../../common/failure.ts';
import { redact } from '../../common/redact.ts';
import type { ClusterAccess } from '../../connections/api/cluster-api.ts';
import { count, requireValue } from '../../connections/node/script-values.ts';

/**
 * Runs on separate Temporal servers share no workflow ID, so they exclude each other with a lease on every reachable
 * master. It never expires by itself, because its holder may be halfway through a repair.
 */
export interface ClusterLock {
  /** Reads the lock without changing it. */
  check(): Promise<LockReading[]>;
  /** Takes or renews the lock. After a conflict, leaves it as it was and returns the conflict. */
  acquire(how?: 'acquire' | 'take-over'): Promise<LockReading | undefined>;
  /**
   * Call before a change. Like `acquire`, but contacts no master if the lock was renewed too recently to have been
   * taken over.
   */
  confirm(): Promise<LockReading | undefined>;
  /** Releases it on these masters, by default on all. Returns the masters that may still have this holder's lock. */
  release(nodes?: string[]): Promise<string[]>;
}

export interface LockHolder {
  /** `planning` is a rescue without an approved plan. */
  readonly kind: 'worker' | 'rescue' | 'planning';
  id: string;
  /** Shown to anyone who is refused. */
  description: string;
}

const states = ['free', 'own', 'held', 'revoked'] as const;

/**
 * The state of the lock on one master before the call. `revoked` means that the caller's lock was taken over, now or
 * earlier.
 */
export interface LockReading {
  node: string;
  state: (typeof states)[number];
  holder: string;
  /** Since the last renewal. */
  ageMs: number;
}

export const RENEW_MS = 10_000;
/** A lock that was not renewed for this long can be taken over. */
export const STALE_MS = 60_000;
const TRUSTED_MS = 40_000;
const ASK_ALL_EVERY = 4;
const SCRIPT_TIMEOUT_MS = 15_000;

type Access = Pick<ClusterAccess, 'cluster' | 'transport'>;

export function createClusterLock(access: Access, holder: LockHolder): ClusterLock {
  // The list is read each time, because a run may replace a master.
  const masters = () => Object.keys(access.cluster.masters);
  const locked = new Set<string>();
  let responding: string[] = [];
  let rounds = 0;
  let sentKind = holder.kind;
  let pending: Promise<LockReading | undefined> | undefined;
  // This is wall-clock time, because the monotonic clock stops while a laptop sleeps.
  let renewedAt = -Infinity;

  async function releaseOn(nodes: string[]): Promise<void> {
    for (const { node } of await send(access, holder, 'release', nodes).catch(() => [])) locked.delete(node);
  }

  async function take(how: string): Promise<LockReading | undefined> {
    const startedAt = Date.now();
    const recent = responding;
    responding = [];
    // Waiting for a dead master in every round would delay the steps, and with the pod transport create many pods.
    const asksAll = recent.length === 0 || ++rounds % ASK_ALL_EVERY === 0;
    const readings = await send(access, holder, how, asksAll ? masters() : recent);
    responding = readings.map(({ node }) => node);
    const nodesThatWere = (wanted: string) =>
      readings.flatMap(({ node, state }) => (state === wanted ? node : []));
    for (const node of [...nodesThatWere('free'), ...nodesThatWere('own')]) locked.add(node);
    const conflict = conflictIn(readings);
    renewedAt = conflict ? -Infinity : startedAt;
    if (conflict) await releaseOn(nodesThatWere('free'));
    return conflict;
  }

  async function acquire(how = 'acquire'): Promise<LockReading | undefined> {
    // Callers share a renewal that is under way, unless the holder's kind has changed since it began.
    if (sentKind !== holder.kind) await pending?.catch(() => {});
    sentKind = holder.kind;
    return await (pending ??= take(how).finally(() => (pending = undefined)));
  }

  return {
    async check() {
      const readings = await send(access, holder, 'check', masters());
      for (const { node, state } of readings) if (state === 'own') locked.add(node);
      return readings;
    },
    acquire,
    confirm: async () => (Math.abs(Date.now() - renewedAt) < TRUSTED_MS ? undefined : acquire()),
    async release(nodes) {
      // A renewal that arrived after the release would take the lock again.
      await pending?.catch(() => {});
      renewedAt = -Infinity;
      await releaseOn(nodes ?? masters());
      return masters().filter((node) => locked.has(node));
    },
  };
}

/**
 * Runs the lock script on these masters, and throws if none responds. A master that fails is skipped, because a master
 * that cannot run scripts cannot be changed either.
 */
async function send(
  { transport }: Access,
  { kind, id, description }: LockHolder,
  action: string,
  nodes: string[],
): Promise<LockReading[]> {
  const results = await Promise.allSettled(
    nodes.map(async (node): Promise<LockReading> => {
      const args = [node, action, kind, id, redact(description, 200), String(STALE_MS / 1000)];
      const values = await transport.run({
        node,
        script: 'lock-master.sh',
        runId: id,
        args,
        timeoutMs: SCRIPT_TIMEOUT_MS,
      });
      return {
        node,
        state: states.find((state) => state === values['state']) ?? 'held',
        holder: redact(requireValue(values, 'holder'), 200),
        ageMs: count(requireValue(values, 'age'), 'age') * 1000,
      };
    }),
  );
  const readings = results.flatMap((result) => (result.status === 'fulfilled' ? result.value : []));
  const [first] = results;
  if (readings.length === 0 && first?.status === 'rejected') throw first.reason;
  return readings;
}

/** A revocation, or else the most recently renewed lock of another holder. */
export function conflictIn(readings: LockReading[]): LockReading | undefined {
  const byAge = readings.toSorted((one, other) => one.ageMs - other.ageMs);
  return byAge.find(({ state }) => state === 'revoked') ?? byAge.find(({ state }) => state === 'held');
}

export function describeHolder({ holder, node, ageMs }: LockReading): string {
  return `${holder} holds the cluster lock, and renewed it on ${node} ${formatDuration(ageMs)} ago`;
}

/** The failure of a step. `unbegun`: no attempt of the activity has changed anything. */
export function lockFailure(conflict: LockReading, unbegun: boolean): Error {
  const advice =
    conflict.ageMs < STALE_MS
      ? 'Wait until it has finished, then abort this run and diagnose again'
      : `If it will not be resumed, run \`cpr rescue ${conflict.node} --take-over\``;
  const message =
    conflict.state === 'revoked'
      ? "a rescue took over this run's lock, so its plan is outdated. Abort the run and skip its rollbacks, or terminate it"
      : `${describeHolder(conflict)}. ${advice}`;
  return failure('ClusterLocked', message, { unbegun });
}
