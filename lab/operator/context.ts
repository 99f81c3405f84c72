import type { Api } from '../cluster/api/client.ts';
import type { ControlPlaneImages } from '../cluster/static-pods/pod.ts';
import type { Delays } from '../platform/delays.ts';
import type { EtcdClient, MemberCache } from './etcd-client.ts';
import type { Recorder } from './events.ts';
import type { OperatorStatus } from './own-status.ts';
import type { Guarded, Profile } from './rules/profiles.ts';
import { quorumGuardOf } from './rules/quorum-guard.ts';
import type { Member } from './rules/types.ts';
import type { View } from './view.ts';

export interface Operator {
  api: Api;
  profile: Profile;
  images: ControlPlaneImages;
  delays: () => Delays;
  ownStatus: OperatorStatus;
  record: Recorder;
  log: (line: string) => void;
  etcd: EtcdClient;
  cache: MemberCache;
  /** The latest member list, the error if listing failed, or undefined before the first attempt. */
  liveMembers(): readonly Member[] | string | undefined;
  due: Debouncer;
}

/** True once the same `need` has persisted for `ms`. Passing undefined resets the timer. */
export type Debouncer = (what: string, need: string | undefined, ms: number) => boolean;

/** One controller sync: makes at most a few writes based on a view. After an error, it retries with the next view. */
export type Sync = (view: View, operator: Operator) => Promise<void> | void;

export function createDebouncer(lagFactor = () => 1): Debouncer {
  const needs = new Map<string, { need: string; since: number }>();
  return (what, need, ms) => {
    if (need === undefined) {
      needs.delete(what);
      return false;
    }
    const before = needs.get(what);
    const current = before?.need === need ? before : { need, since: Date.now() };
    needs.set(what, current);
    return Date.now() - current.since >= ms * lagFactor();
  };
}

/** Undefined while the member cache is being refreshed, in which case the controller waits. */
export function checkQuorumGuard(
  what: Guarded,
  view: View,
  operator: Operator,
): 'open' | { why: string } | undefined {
  const { profile, ownStatus, cache } = operator;
  if (!profile.guarded.includes(what)) return 'open';
  const members = cache.now();
  const guard = quorumGuardOf({
    profile,
    nodeStatuses: ownStatus.nodes(),
    latestAvailableRevision: ownStatus.latest(),
    overrides: view.etcd.spec?.unsupportedConfigOverrides,
    members: members ?? [],
  });
  if (guard.open) return guard.by !== 'members' || members ? 'open' : undefined;
  return members ? { why: guard.why } : undefined;
}
