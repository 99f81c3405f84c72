import { sightingOf } from '../../../domain/cluster/etcd/assessment/assess.ts';
import type { EtcdObservation } from '../../../domain/cluster/etcd/observation.ts';
import { decideRunbook } from '../../../domain/run/decide.ts';
import { defaultEtcdPolicy } from '../../../domain/run/policy/policy.ts';
import type { Verdict } from '../../../domain/run/verdict.ts';
import type { EtcdDecision } from '../../../domain/runbooks/etcd-recovery/decide.ts';
import type { EtcdPlan } from '../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { etcdRecovery } from '../../../domain/runbooks/etcd-recovery/runbook.ts';
import { digestOf } from '../../../lib/digest.ts';
import { secondsAfter } from '../observations.ts';

export const etcdScripts = {
  'read-members.sh': 'a'.repeat(64),
  'snapshot-etcd.sh': 'b'.repeat(64),
  'stream-snapshot.sh': 'c'.repeat(64),
  'change-member.sh': 'd'.repeat(64),
  'quarantine-etcd.sh': 'e'.repeat(64),
  'restore-etcd.sh': 'f'.repeat(64),
  'add-learner.sh': '1'.repeat(64),
  'join-etcd.sh': '2'.repeat(64),
};

export function etcdDecisionOn(observation: EtcdObservation): EtcdDecision {
  return {
    observation,
    request: { cluster: 'lab', requester: 'anna', origin: 'cli' },
    policy: defaultEtcdPolicy,
    runId: 'r1',
    scripts: etcdScripts,
    now: observation.at,
  };
}

/** Decides as the workflow does, after the same fault has been observed for `seconds`. */
export function decideAfter(
  observation: EtcdObservation,
  seconds: number,
  change: Partial<EtcdDecision> = {},
): Verdict<EtcdPlan> {
  return decideRunbook(
    etcdRecovery,
    { ...etcdDecisionOn(seenFor(observation, seconds)), ...change },
    digestOf,
  );
}

export function seenFor(observation: EtcdObservation, seconds: number): EtcdObservation {
  const sighting = sightingOf({ ...observation, at: secondsAfter(observation.at, -seconds) });
  if (!sighting) return observation;
  return { ...observation, before: { ...sighting, last: secondsAfter(observation.at, -1) } };
}

/** Outlasts every wait except those that end in a refusal. */
const longEnough = 600;

export function decideEtcd(
  observation: EtcdObservation,
  change: Partial<EtcdDecision> = {},
): Verdict<EtcdPlan> {
  return decideAfter(observation, longEnough, change);
}

export function planFor(observation: EtcdObservation, change: Partial<EtcdDecision> = {}): EtcdPlan {
  const verdict = decideEtcd(observation, change);
  if (verdict.kind !== 'proceed') throw new Error(`${verdict.kind} ${verdict.reason}: ${verdict.because}`);
  return verdict.plan;
}

export function idsOf({ steps }: EtcdPlan): string[] {
  return steps.map(({ id }) => id);
}

/** The verdict's kind and reason, or `proceed`. */
export function outcomeOf(verdict: Verdict<EtcdPlan>): string {
  return verdict.kind === 'proceed' ? 'proceed' : `${verdict.kind} ${verdict.reason}`;
}
