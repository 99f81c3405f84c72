import { type Evidence, factOf, isNotOnPlatform, type Reading, valueOf } from '../reading.ts';
import { type MemberState, memberStateText } from './assessment/member-state.ts';
import type { EtcdMaster, EtcdObservation } from './observation.ts';

export function memberStateFacts(memberStates: MemberState[]): Evidence[] {
  return memberStates.map(({ master, state, member }) => {
    const addresses = valueOf(master.node)?.internalIps.join(', ') ?? 'address unknown';
    const listed = member ? `, member ${member.id} at ${member.peerUrls.join(', ')}` : '';
    return {
      fact: `${master.name} (${addresses}): ${memberStateText[state]}${listed}`,
      source: `observation of ${master.name} and the surviving members`,
    };
  });
}

export function readFacts({ masters }: EtcdObservation): Evidence[] {
  return masters.map(({ name, view }) =>
    factOf(view.read, `linearizable read on ${name}`, ({ healthy, detail }) =>
      healthy ? 'succeeded' : `failed (${detail})`,
    ),
  );
}

export type NamedReading = [what: string, reading: Reading<unknown>];

/** One line for each reading that failed. */
export function unreadFacts(readings: NamedReading[]): Evidence[] {
  return readings
    .filter(([, reading]) => !reading.known && !isNotOnPlatform(reading))
    .map(([what, reading]) => factOf(reading, what, () => ''));
}

export function namesOf(masters: EtcdMaster[]): string {
  return masters.map(({ name }) => name).join(', ') || 'none';
}
