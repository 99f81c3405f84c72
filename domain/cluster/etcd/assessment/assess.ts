import type { EtcdObservation } from '../observation.ts';
import { type RollOut, rollOutOf } from '../roll-out.ts';
import { nextSighting, type Sighting } from '../sighting.ts';
import { type Fault, faultOf } from './fault.ts';
import { type Standing, standingsOf } from './standing.ts';
import { type Survey, surveyOf } from './survey.ts';

/** What one observation shows. Preflight checks decide whether anything may be done about it. */
export interface Assessment {
  observation: EtcdObservation;
  survey: Survey;
  /** One per master, in inventory order. */
  standings: Standing[];
  /** Masters whose member is unhealthy or missing. */
  broken: Standing[];
  /** Undefined unless exactly one master is broken and its member is identified. */
  fault: Fault | undefined;
  rollOut: RollOut | undefined;
  sighting: Sighting | undefined;
}

export function assess(observation: EtcdObservation): Assessment {
  const { masters, operator } = observation;
  const survey = surveyOf(observation);
  const standings = standingsOf(masters, survey);
  const broken = standings.filter(({ standing }) => ['bad', 'absent', 'unmatched'].includes(standing));
  const [only, ...more] = broken;
  const isOne = only !== undefined && more.length === 0 && only.standing !== 'unmatched';
  const fault = isOne ? faultOf(only, survey, observation) : undefined;
  const names = masters.map(({ name }) => name);
  const rollOut = operator.known ? rollOutOf(operator.value, names) : undefined;
  const sighting = sightingIn(observation, standings, { fault, rollOut });
  return { observation, survey, standings, broken, fault, rollOut, sighting };
}

/** Passed to the next observation as `before`. Undefined if no fault was seen. */
export function sightingOf(observation: EtcdObservation): Sighting | undefined {
  return assess(observation).sighting;
}

function sightingIn(
  { before, at }: EtcdObservation,
  standings: Standing[],
  { fault, rollOut }: { fault: Fault | undefined; rollOut: RollOut | undefined },
): Sighting | undefined {
  const seen = fault ? nameOf(fault) : joiningIn(standings);
  if (seen === undefined) return undefined;
  return nextSighting(before, { fault: seen, rollOut: positionOf(rollOut), at });
}

/**
 * An address change remains the same fault after the operator removes the old member, which takes up to two minutes.
 * Otherwise the cluster would lack its third voter for another two minutes.
 */
function nameOf({ node, cause, member, address }: Fault): string {
  if (address) return [node, cause, address.from, address.to].join(' ');
  return [node, cause, member?.id ?? 'removed'].join(' ');
}

function joiningIn(standings: Standing[]): string | undefined {
  const joining = standings.find(({ standing }) => standing === 'joining');
  return joining && `${joining.master.name} joining ${joining.member?.id ?? ''}`;
}

function positionOf(rollOut: RollOut | undefined): string {
  if (!rollOut) return 'unknown';
  return rollOut.state === 'settled' ? `settled ${rollOut.revision}` : rollOut.position;
}

/** The broken master, and its fault. */
export function targetOf({ broken, fault }: Assessment): { standing: Standing; fault: Fault } | undefined {
  const [standing] = broken;
  return standing && fault ? { standing, fault } : undefined;
}
