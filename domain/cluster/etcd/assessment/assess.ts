import { platformOf } from '../../../platform/index.ts';
import { isNotOnPlatform, valueOf } from '../../reading.ts';
import type { EtcdObservation } from '../observation.ts';
import { type Rollout, rolloutOf } from '../operator/rollout.ts';
import { nextSighting, type Sighting } from '../sighting.ts';
import { type ClusterView, clusterViewOf } from './cluster-view.ts';
import { type Fault, faultOf } from './fault.ts';
import { type MemberState, memberStatesOf } from './member-state.ts';
import { isStopped } from './signals.ts';

/** What one observation shows. Preflight checks decide whether anything may be done about it. */
export interface Assessment extends Deferral {
  observation: EtcdObservation;
  clusterView: ClusterView;
  /** Masters whose member is unhealthy or missing. */
  broken: MemberState[];
  /** Undefined unless exactly one master is broken and its member is identified. */
  fault: Fault | undefined;
  rollOut: Rollout | undefined;
  sighting: Sighting | undefined;
}

/** Members can be matched to masters only if the API responded, including for the operator if there is one. */
export function canAssess(observation: EtcdObservation | undefined): observation is EtcdObservation {
  if (!observation) return false;
  return isNotOnPlatform(observation.operator) ? observation.api.known : observation.operator.known;
}

export function assess(observation: EtcdObservation): Assessment {
  const { masters, operator, before, at } = observation;
  const clusterView = clusterViewOf(observation);
  const all = memberStatesOf(masters, clusterView);
  const { promotesLearners } = platformOf(observation).members;
  const { memberStates, deferred } = promotesLearners
    ? { memberStates: all, deferred: [] }
    : deferAllButOne(all, clusterView);
  const stuck = promotesLearners ? [] : ['joining'];
  const broken = memberStates.filter(({ state }) => ['bad', 'absent', 'unmatched', ...stuck].includes(state));
  const [only, ...more] = broken;
  const isOne = only !== undefined && more.length === 0 && only.state !== 'unmatched';
  const fault = isOne ? faultOf(only, clusterView, observation) : undefined;
  const names = masters.map(({ name }) => name);
  const rollOut = operator.known ? rolloutOf(operator.value, names) : undefined;
  const seen = fault ? faultKey(fault) : joiningIn(memberStates);
  const sighting =
    seen === undefined ? undefined : nextSighting(before, { fault: seen, rollOut: positionOf(rollOut), at });
  return { observation, clusterView, memberStates, deferred, broken, fault, rollOut, sighting };
}

/** Passed to the next observation as `before`. Undefined if no fault was seen. */
export function sightingOf(observation: EtcdObservation): Sighting | undefined {
  return assess(observation).sighting;
}

/**
 * Identifies a fault across observations. The key of an address change omits the member ID, so that it stays the same
 * when the operator removes the old member, which takes up to two minutes. A new key would restart the two-minute
 * confirmation of the fault while the cluster lacks its third voter.
 */
function faultKey({ node, cause, member, address }: Fault): string {
  if (address) return [node, cause, address.from, address.to].join(' ');
  return [node, cause, member?.id ?? 'removed'].join(' ');
}

function joiningIn(memberStates: MemberState[]): string | undefined {
  const joining = memberStates.find(({ state }) => state === 'joining');
  return joining && `${joining.master.name} joining ${joining.member?.id ?? ''}`;
}

function positionOf(rollOut: Rollout | undefined): string {
  if (!rollOut) return 'unknown';
  return rollOut.state === 'settled' ? `settled ${rollOut.revision}` : rollOut.position;
}

/** The broken master, and its fault. */
export function targetOf({ broken, fault }: Assessment): { state: MemberState; fault: Fault } | undefined {
  const [state] = broken;
  return state && fault ? { state, fault } : undefined;
}

interface Deferral {
  /** One per master that is not deferred, in inventory order. */
  memberStates: MemberState[];
  /** The masters that have no member and are left for later runs to add. */
  deferred: string[];
}

/**
 * An interrupted restore leaves several masters without a member. They can be added one at a time, provided that no
 * voter has failed, and that none of them has data of its own, which could be newer than the cluster's.
 */
function deferAllButOne(all: MemberState[], { voters, survivors }: ClusterView): Deferral {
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
