import { valueOf } from '../../reading.ts';
import type { ClusterView } from './cluster-view.ts';
import type { MemberState } from './member-state.ts';
import { isStopped } from './signals.ts';

export interface Deferral {
  /** One per master that is not deferred, in inventory order. */
  memberStates: MemberState[];
  /** The masters that have no member and are left for later runs to add. */
  deferred: string[];
}

/**
 * An interrupted restore leaves several masters without a member. They can be added one at a time, provided that no
 * voter has failed, and that none of them has data of its own, which could be newer than the cluster's.
 */
export function deferAllButOne(all: MemberState[], { voters, survivors }: ClusterView): Deferral {
  const states = all.map((one): MemberState => {
    // No other member can confirm the health of the only voter.
    const isOnlyVoter = voters.length === 1 && one.state === 'unknown' && one.master === survivors[0]?.master;
    return isOnlyVoter && one.member?.id === survivors[0]?.memberId ? { ...one, state: 'healthy' } : one;
  });
  const missing = states.filter(({ state }) => state !== 'healthy');
  const first = missing.find(({ member }) => member?.learner) ?? missing.find(isStoppedWithoutData);
  const later = missing.filter((one) => one !== first);
  if (later.length === 0 || !later.every(isStoppedWithoutData)) return { memberStates: all, deferred: [] };
  return {
    memberStates: states.filter((one) => !later.includes(one)),
    deferred: later.map(({ master }) => master.name),
  };
}

function isStoppedWithoutData({ state, master }: MemberState): boolean {
  const data = valueOf(master.host)?.data.state;
  return state === 'absent' && isStopped(master) && (data === 'missing' || data === 'empty');
}
