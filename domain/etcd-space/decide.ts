import { isMemberId } from '../cluster/etcd/member-id.ts';
import type { Observation } from '../cluster/observation.ts';
import { valueOf } from '../cluster/reading.ts';
import { ageObjection, apiObjection } from '../run/guards/look.ts';
import { scriptsObjection } from '../run/guards/scripts.ts';
import { objection } from '../run/refusals.ts';
import type { Question } from '../run/runbook.ts';
import { type Verdict, wait } from '../run/verdict.ts';
import { alarmObjection, membersObjection } from './guards/members.ts';
import {
  afterCompaction,
  isDefragmenting,
  measureObjection,
  roomObjection,
  spaceFacts,
  takesSnapshot,
} from './guards/room.ts';
import type { SpaceMeasured } from './look.ts';
import type { EtcdSpacePins, EtcdSpacePlan } from './pins.ts';
import { planEtcdSpace } from './plan.ts';
import { refuseFor, type SpaceObjection } from './refusals.ts';
import { spaceScripts } from './scripts.ts';

export interface SpaceDecision extends Question {
  closer?: SpaceMeasured;
}

/**
 * Decides whether to free space in etcd. All of these checks must pass, in this order; the first failure determines the
 * verdict:
 *
 * 1. The observation is recent (`EvidenceIncomplete`), and the API serves reads (`ApiUnreachable`).
 * 2. The NOSPACE alarm is active (`EtcdHasRoom`), and no more serious alarm is (`EtcdDataCorrupt`).
 * 3. Each master has a voter in the same cluster (`SurvivorsDisagree`, `LearnerInTheWay`, `UnexpectedMemberCount`),
 *    and each responds (`EtcdMemberSilent`).
 * 4. Database and disk sizes are known (`EvidenceIncomplete`), each disk has space for the defragmentation copy
 *    (`NoRoomToDefragment`), and one also has space for a snapshot (`NoRoomForSnapshot`).
 * 5. No member is being defragmented. Otherwise the run waits.
 *
 * Never throws; `digestOf` is SHA-256 of the canonical JSON.
 */
export function decideEtcdSpace(
  decision: SpaceDecision,
  digestOf: (plan: EtcdSpacePlan) => string,
): Verdict<EtcdSpacePlan> {
  const { observation, closer, now } = decision;
  const { masters, cluster } = observation;
  const unfit =
    ageObjection(observation, now) ??
    apiObjection(observation) ??
    sized(alarmObjection(observation), closer) ??
    membersObjection(observation) ??
    measureObjection(
      closer,
      masters.map(({ name }) => name),
    );
  if (unfit || !closer) return refuseFor(unfit ?? notPinned(observation));
  const full = roomObjection(closer);
  if (full) return refuseFor(full);
  const evidence = spaceFacts(closer);
  const busy = closer.members.filter(isDefragmenting).map(({ node }) => node);
  if (busy.length > 0)
    return wait(
      'DefragmentationInProgress',
      `etcd on ${busy.join(', ')} is already being defragmented`,
      evidence,
    );
  const pins = pinsFor(decision, closer);
  if ('reason' in pins) return refuseFor(pins);
  const plan = planEtcdSpace({ cluster, pins });
  return { kind: 'proceed', plan, digest: digestOf(plan), because: plan.because, evidence };
}

/** When reporting that etcd accepts writes, also report how full it is. */
function sized(found: SpaceObjection | undefined, closer?: SpaceMeasured): SpaceObjection | undefined {
  if (found?.reason !== 'EtcdHasRoom' || !closer) return found;
  return { ...found, evidence: [...found.evidence, ...spaceFacts(closer)] };
}

/**
 * The snapshot is taken through the first master with enough space, regardless of the leader: no writes are happening,
 * and a plan that changed with the leader would need new approvals.
 */
function pinsFor(
  { observation, runId, scripts }: SpaceDecision,
  closer: SpaceMeasured,
): EtcdSpacePins | SpaceObjection {
  const needed = Object.values(spaceScripts);
  const unnamed = scriptsObjection(needed, { runId, scripts });
  if (unnamed) return unnamed;
  const members = observation.masters.map(({ name, member }) => ({
    node: name,
    memberId: (member && valueOf(member.self)?.memberId) ?? '',
  }));
  const [first] = observation.masters;
  const clusterId = (first?.member && valueOf(first.member.self)?.clusterId) ?? '';
  const roomy = afterCompaction(closer)
    .filter(takesSnapshot)
    .map(({ node }) => node);
  const executor = members.find(({ node }) => roomy.includes(node));
  if (!executor || ![clusterId, ...members.map(({ memberId }) => memberId)].every(isMemberId))
    return notPinned(observation);
  const named = Object.fromEntries(needed.map((name) => [name, scripts[name] ?? '']));
  return { runId, scripts: named, clusterId, members, executor };
}

function notPinned({ cluster }: Observation): SpaceObjection {
  const evidence = [{ fact: 'a member did not report its ID', source: 'the observation' }];
  return objection('EvidenceIncomplete', `the plan cannot be bound to the members of ${cluster}`, evidence);
}
