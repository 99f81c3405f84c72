import { isMemberId } from '../../cluster/etcd/member-id.ts';
import { snapshotDirectory } from '../../cluster/etcd/names.ts';
import { snapshotToolProblem } from '../../cluster/etcd/support.ts';
import type { Observation } from '../../cluster/observation.ts';
import { valueOf } from '../../cluster/reading.ts';
import { onPlatform, platformOf } from '../../platform/index.ts';
import { checkSnapshotTools } from '../../run/etcd/preflight.ts';
import { preflightFailure } from '../../run/refusals.ts';
import type { DecisionInput } from '../../run/runbook.ts';
import { pinScripts, planSteps } from '../../run/step.ts';
import { type Decision, propose, wait } from '../../run/verdict.ts';
import type { SpaceMeasured } from './observation.ts';
import {
  type EtcdSpaceParameters,
  type EtcdSpacePlan,
  hasOneMember,
  type SpaceActivityInput,
  spaceScripts,
  specialRisks,
} from './parameters.ts';
import {
  afterCompaction,
  checkDiskSpace,
  checkMeasurements,
  hasSnapshotSpace,
  isDefragmenting,
  spaceFacts,
} from './preflight/disk-space.ts';
import { checkAlarms, checkMembers, failedMembersOf } from './preflight/members.ts';
import { refuseFor, type SpacePreflightFailure } from './refusals.ts';
import { spaceSteps } from './steps.ts';

export interface SpaceDecision extends DecisionInput {
  closer?: SpaceMeasured;
}

/**
 * Decides whether to free space in etcd. All of these checks must pass, in this order; the first failure determines the
 * verdict:
 *
 * 1. The observation is recent (`EvidenceIncomplete`), and the API serves reads (`ApiUnreachable`).
 * 2. The NOSPACE alarm is active (`EtcdHasRoom`), and no more serious alarm is (`EtcdDataCorrupt`).
 * 3. Each master has a voter in the same cluster (`SurvivorsDisagree`, `LearnerInTheWay`, `UnexpectedMemberCount`),
 *    and a quorum responds (`EtcdMemberSilent`).
 * 4. Database and disk sizes are known (`EvidenceIncomplete`), each disk has space for the defragmentation copy
 *    (`NoRoomToDefragment`), and one also has space and tools for a snapshot (`NoRoomForSnapshot`, `EtcdToolMissing`).
 * 5. No member is being defragmented. Otherwise the run waits.
 */
export function decideEtcdSpace(decision: SpaceDecision): Decision<EtcdSpacePlan> {
  const { observation, closer, failed } = withoutFailedMembers(decision);
  const failure =
    withSizeEvidence(checkAlarms(decision.observation), closer) ??
    checkMembers(decision.observation) ??
    checkMeasurements(closer, observation);
  if (failure || !closer) return refuseFor(failure ?? missingMemberIds(observation));
  const unfit = checkDiskSpace(closer) ?? checkSnapshotTool(closer);
  if (unfit) return refuseFor(unfit);
  const evidence = spaceFacts(closer);
  // A member does not respond while it is defragmented.
  const busy = decision.closer!.members.filter(isDefragmenting).map(({ node }) => node);
  if (busy.length > 0)
    return wait(
      'DefragmentationInProgress',
      `etcd on ${busy.join(', ')} is already being defragmented`,
      evidence,
    );
  const params = parametersFor({ ...decision, observation }, closer);
  if ('reason' in params) return refuseFor(params);
  const plan = planEtcdSpace({
    cluster: observation.cluster,
    pins: { ...params, ...(failed.length > 0 && { failed }) },
  });
  return propose(plan, evidence);
}

/** Leaves out the failed members. Replacing them requires writes, so space must first be freed without them. */
function withoutFailedMembers({ observation, closer }: SpaceDecision) {
  const failed = failedMembersOf(observation);
  return {
    failed,
    observation: {
      ...observation,
      masters: observation.masters.filter(({ name }) => !failed.includes(name)),
    },
    closer: closer && { ...closer, members: closer.members.filter(({ node }) => !failed.includes(node)) },
  };
}

function checkSnapshotTool(measured: SpaceMeasured): SpacePreflightFailure | undefined {
  const candidates = afterCompaction(measured).filter(hasSnapshotSpace);
  return checkSnapshotTools(candidates.map(({ node, space }) => [node, space]));
}

/** When reporting that etcd accepts writes, also report how full it is. */
function withSizeEvidence(
  found: SpacePreflightFailure | undefined,
  details?: SpaceMeasured,
): SpacePreflightFailure | undefined {
  if (found?.reason !== 'EtcdHasRoom' || !details) return found;
  return { ...found, evidence: [...found.evidence, ...spaceFacts(details)] };
}

/**
 * The snapshot is taken through the first master with enough space, regardless of the leader: no writes are happening,
 * and a plan that changed with the leader would need new approvals.
 */
function parametersFor(
  { observation, runId, scripts }: SpaceDecision,
  details: SpaceMeasured,
): EtcdSpaceParameters | SpacePreflightFailure {
  const needed = Object.values(spaceScripts);
  const members = observation.masters.map(({ name, member }) => ({
    node: name,
    memberId: (member && valueOf(member.self)?.memberId) ?? '',
  }));
  const [first] = observation.masters;
  const clusterId = (first?.member && valueOf(first.member.self)?.clusterId) ?? '';
  const withSpace = afterCompaction(details)
    .filter((member) => hasSnapshotSpace(member) && !snapshotToolProblem(valueOf(member.space)?.image))
    .map(({ node }) => node);
  const executor = members.find(({ node }) => withSpace.includes(node));
  if (!executor || ![clusterId, ...members.map(({ memberId }) => memberId)].every(isMemberId))
    return missingMemberIds(observation);
  const named = pinScripts(scripts, needed);
  const custom = details.members.flatMap(({ node, space }) => {
    const directory = valueOf(space)?.directory;
    return directory === undefined ? [] : [[node, directory] as const];
  });
  const directories = custom.length > 0 && { dataDirectories: Object.fromEntries(custom) };
  return { ...onPlatform(observation), ...directories, runId, scripts: named, clusterId, members, executor };
}

function missingMemberIds({ cluster }: Observation): SpacePreflightFailure {
  const evidence = [{ fact: 'a member did not report its ID', source: 'the observation' }];
  return preflightFailure(
    'EvidenceIncomplete',
    `the plan cannot be bound to the members of ${cluster}`,
    evidence,
  );
}

function planEtcdSpace(input: SpaceActivityInput): EtcdSpacePlan {
  const { cluster, pins: params } = input;
  const { executor, runId, members } = params;
  return {
    runbook: 'EtcdSpace',
    cluster,
    target: cluster,
    because:
      'The etcd database has reached its quota, so etcd rejects every write. This never resolves on its own, because shrinking the database requires a write first.',
    steps: planSteps(spaceSteps, input, cluster),
    proof: [
      'no member reports an alarm',
      `${hasOneMember(params) ? 'the' : 'every member’s'} database is below its quota`,
      'etcd commits writes',
      hasOneMember(params)
        ? 'the member can read all of its data'
        : `all ${members.length} members have the same data hash`,
    ],
    residualRisk: [
      'Until the alarm is disarmed, nothing in the cluster can be created or changed.',
      ...specialRisks(params),
      `The snapshot in ${snapshotDirectory(runId)} on ${executor.node} contains every Secret in the cluster and remains until you delete it.`,
      `${platformOf(params).advice.defragmentationRisk}, as several GiB on a slow disk can. The step then blocks instead of retrying.`,
      'Clients that watch from an old revision must relist, as after any compaction.',
      'This run does not stop whatever filled etcd. Find the cause, or etcd will fill up again.',
    ],
    pins: params,
  };
}
