import { platformOf } from '../../../platform/index.ts';
import { isNotOnPlatform } from '../../reading.ts';
import type { EtcdObservation } from '../observation.ts';
import { type Rollout, rolloutOf } from '../operator/rollout.ts';
import { nextSighting, type Sighting } from '../sighting.ts';
import { type ClusterView, clusterViewOf } from './cluster-view.ts';
import { deferAllButOne, type Deferral } from './deferred.ts';
import { type Fault, faultOf } from './fault.ts';
import { type MemberState, memberStatesOf } from './member-state.ts';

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
