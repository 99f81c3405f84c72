import type { Observation } from '../../../domain/cluster/observation.ts';
import { known } from '../../../domain/cluster/reading.ts';
import { decideRunbook } from '../../../domain/run/decide.ts';
import { defaultPolicy } from '../../../domain/run/policy/policy.ts';
import type { Verdict } from '../../../domain/run/verdict.ts';
import type { SpaceDecision } from '../../../domain/runbooks/etcd-space/decide.ts';
import type { MemberSpace, SpaceMeasured } from '../../../domain/runbooks/etcd-space/observation.ts';
import { type EtcdSpacePlan, spaceScripts } from '../../../domain/runbooks/etcd-space/parameters.ts';
import { etcdSpace } from '../../../domain/runbooks/etcd-space/runbook.ts';
import { digestOf } from '../../../lib/digest.ts';
import { healthyObservation, masterOf, masters } from '../observations.ts';
import { knownValue } from './observations.ts';

/** The script hashes that the worker would report. */
export const spaceScriptHashes = Object.fromEntries(
  Object.values(spaceScripts).map((name, index) => [name, index.toString(16).repeat(64)]),
);

const mebibyte = 1024 ** 2;

/** A cluster whose database is full of history. Tests change one thing in it. */
export interface FullCluster {
  observation: Observation;
  closer: SpaceMeasured;
}

export function fullCluster(): FullCluster {
  const observation = healthyObservation();
  for (const { member } of observation.masters)
    knownValue(member!.alarms).push({ memberId: knownValue(member!.self).memberId, type: 'NOSPACE' });
  const space: MemberSpace = {
    fileBytes: 64 * mebibyte,
    inUseBytes: 63 * mebibyte,
    quotaBytes: 64 * mebibyte,
    freeBytes: 20_000 * mebibyte,
    isDefragmenting: false,
  };
  const members = masters.map((node) => ({
    node,
    space: known({ ...space }, `ssh ${node}: measure-etcd.sh`),
  }));
  const kinds = known([{ kind: 'configmaps', count: 300, bytes: 9 * mebibyte }], 'etcd on master-0');
  return { observation, closer: { members, kinds } };
}

export function viewOf({ observation }: FullCluster, node: string) {
  return masterOf(observation, node).member!;
}

export function spaceOf({ closer }: FullCluster, node: string): MemberSpace {
  return knownValue(closer.members.find((one) => one.node === node)!.space);
}

export function decideSpace(full: FullCluster, change: Partial<SpaceDecision> = {}): Verdict<EtcdSpacePlan> {
  const decision: SpaceDecision = {
    ...full,
    request: { cluster: 'lab', requester: 'anna', origin: 'cli' },
    policy: defaultPolicy,
    runId: 'r1',
    scripts: spaceScriptHashes,
    now: full.observation.at,
    ...change,
  };
  return decideRunbook(etcdSpace, decision, digestOf);
}

export function spacePlanOf(full: FullCluster): EtcdSpacePlan {
  const verdict = decideSpace(full);
  if (verdict.kind !== 'proceed') throw new Error(`${verdict.kind} ${verdict.reason}: ${verdict.because}`);
  return verdict.plan;
}
