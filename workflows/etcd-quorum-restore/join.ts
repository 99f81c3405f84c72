import { sleep } from '@temporalio/workflow';
import type { Admission } from '../../activities/etcd-quorum-restore/context.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import { stuckMessages } from '../../domain/runbooks/etcd-quorum-restore/facts.ts';
import {
  joining,
  type QuorumActivityInput,
} from '../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { abortMeans } from '../../domain/runbooks/etcd-quorum-restore/steps/start.ts';
import { listOf } from '../../domain/text.ts';
import { postpone } from '../engine/execute/point-of-no-return.ts';
import { type StepContext, stepFailure, type StepOptions, upTo } from '../engine/procedure.ts';
import { withOverride } from '../steps/override.ts';

/** Adds the other masters to the new cluster. An abort takes effect between two activities. */

/** Each round takes a minute. A learner with an 8 GB database needs several. */
const maxRounds = 25;
/** A revision is requested after this many rounds, counted from when the operator becomes active. */
const roundsBeforeRevision = 8;
/** Maximum duration of the temporary override. */
const holdMs = 5 * 60_000;

/** Adds retries, for an activity that may hit a restarting member or its own earlier attempt still copying data. */
export function withRetries(minutes: number): StepOptions {
  return { ...upTo(minutes), retry: { initialInterval: '1s', maximumInterval: '1m', maximumAttempts: 15 } };
}

export async function addMembersInTurn(
  step: StepContext,
  approved: QuorumActivityInput,
): Promise<ActivityResult> {
  const nodes = joining(approved.pins);
  for (const node of nodes) {
    const options = { ...withRetries(20), note: node };
    await step.pastPointOfNoReturn(
      () => step.activities.admitNext({ ...approved, nodes: [node] }, options),
      abortMeans,
    );
    step.log(`${node} is a voter`);
  }
  return allJoined(nodes);
}

/** `joins` is kept across retries of the step, so that a run requests a revision only once. */
export async function joinThroughOperator(
  step: StepContext,
  approved: QuorumActivityInput,
  joins: { hasRequestedRevision: boolean },
): Promise<ActivityResult> {
  const nodes = joining(approved.pins);
  const admit = () => step.activities.admitNext({ ...approved, nodes }, withRetries(5));
  let inactiveRounds = 0;
  for (let rounds = 1; ; rounds++) {
    const { waiting, turn, operatorInactive } = await step.pastPointOfNoReturn(admit, abortMeans);
    if (!turn || waiting.length === 0) return allJoined(nodes);
    if (turn.state === 'joined') {
      step.log(`${turn.node} is a voter; next is ${listOf(waiting)}`);
      rounds = 0;
    } else if (operatorInactive) {
      if (++inactiveRounds >= maxRounds)
        throw stepFailure(
          'the etcd operator has not acquired its leader lease: check its pod in openshift-etcd-operator',
          'NotYetHealthy',
        );
      rounds = 0;
    } else if (rounds >= maxRounds) {
      throw stepFailure(`${stuckMessages[turn.state]} ${turn.node}`, 'NotYetHealthy');
    } else if (!joins.hasRequestedRevision && needsRevision(turn, rounds)) {
      step.log(`${turn.node} needs a new revision from the operator`);
      await forceRevision(step, approved);
      joins.hasRequestedRevision = true;
    }
  }
}

function allJoined(nodes: string[]): ActivityResult {
  return { changed: true, sentence: `etcd has a voter on ${listOf(nodes)} again.` };
}

/** A revision restarts every member, which is an outage with fewer than three, so the old manifest is tried first. */
function needsRevision({ state }: NonNullable<Admission['turn']>, rounds: number): boolean {
  return state === 'no-manifest' || (state === 'not-added' && rounds >= roundsBeforeRevision);
}

/**
 * Always sets the override, because with fewer than three members the quorum guard is active or soon will be. The
 * guard's reported status cannot be trusted, because it may come from the snapshot.
 */
export async function forceRevision(
  step: StepContext,
  { cluster, pins: params }: QuorumActivityInput,
): Promise<void> {
  const read = () => step.reads.readEtcdGate({ cluster }, { note: 'read the latest revision' });
  const { latestAvailableRevision: before, because } = await read();
  if (before === 0) throw stepFailure(`could not read etcds/cluster: ${because}`);
  const overridden = await withOverride(step.run, { target: 'etcd-unsafe-override', holdMs }, async () => {
    await step.activities.forceRedeployment({ cluster, pins: params }, { note: 'request a new revision' });
    while ((await read()).latestAvailableRevision <= before) await sleep('3s');
  });
  if (!overridden.done) throw postpone('stopped while waiting for a revision');
  step.log(
    `A revision newer than ${before} was created while the quorum guard was disabled. ${overridden.end.sentence}.`,
  );
}
