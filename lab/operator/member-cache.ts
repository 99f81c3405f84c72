import { messageOf } from '../../domain/text.ts';
import { sleepUnlessAborted } from '../../lib/wait.ts';
import type { EtcdClient } from './etcd-client.ts';
import type { MemberHealth } from './rules/types.ts';

/** Member health for the quorum guard and the conditions. Up to 60 s stale, or 90 s with a dead member. */
export interface MemberCache {
  /** Undefined during a refresh, when the real operator would block on a lock. */
  now(): readonly MemberHealth[] | string | undefined;
  /** Refreshes the cache periodically, once `isKnown` reports that the members' addresses are known. */
  run(signal: AbortSignal, isKnown: () => boolean): Promise<void>;
}

const REFRESH_MS = 60_000;
const RETRY_MS = 3_000;

/** Retries sooner if listing the members fails. */
export function memberCache(etcd: EtcdClient, lagFactor = () => 1): MemberCache {
  let cached: readonly MemberHealth[] | string | undefined;
  const fetchHealth = async (): Promise<readonly MemberHealth[] | string> => {
    try {
      return await etcd.health(await etcd.members());
    } catch (error) {
      return messageOf(error);
    }
  };
  return {
    now: () => cached,
    async run(signal, isKnown) {
      while (!signal.aborted) {
        cached = undefined;
        if (isKnown()) cached = await fetchHealth();
        await sleepUnlessAborted(Array.isArray(cached) ? REFRESH_MS * lagFactor() : RETRY_MS, signal);
      }
    },
  };
}
