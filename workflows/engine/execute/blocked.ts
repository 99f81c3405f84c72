import { condition, uuid4 } from '@temporalio/workflow';
import type { PlanStep } from '../../../domain/run/plan.ts';
import { type BlockedStep, isAbortable, type ResolveAction } from '../../../domain/run/run.ts';
import type { Failure } from '../../temporal/failures.ts';
import { throttledInterval } from '../../temporal/history-limits.ts';
import { notifyWaitOver, sendNotification } from '../notify.ts';
import { enterPhase, logEvent, mustStop, now, type Run } from '../run.ts';

export type Decision = NonNullable<Run['resolution']>;

/** Waits indefinitely for a decision on a failed step, with reminders. Returns undefined if the run is aborted. */
export async function awaitDecision(
  run: Run,
  step: PlanStep,
  failure: Failure,
  advice: string,
): Promise<Decision | undefined> {
  const choices: ResolveAction[] = ['retry'];
  if (step.skipMeans !== undefined) choices.push('skip');
  if (isAbortable(run.state)) choices.push('abort');
  const headline = `Step ${step.id} failed and is waiting for a decision`;
  return await wait(run, { step, failure, choices, advice, headline, untilAborted: true });
}

/**
 * A failed rollback is never ignored: a person fixes the cause or decides to leave the changes in place. Without that
 * choice, a permanently lost node would hold the run and the cluster's lock indefinitely.
 */
export async function awaitRollbackDecision(
  run: Run,
  step: PlanStep,
  failure: Failure,
): Promise<Decision | undefined> {
  const advice =
    "The run is aborting, but this step's changes could not be rolled back. Fix the reported error, then retry.";
  const headline = `Rollback of ${step.id} failed and is waiting for a decision`;
  const skipMeans = "this step's changes stay in place and are listed in the report.";
  const rollbackStep = { id: step.id, skipMeans };
  const choices: ResolveAction[] = ['retry', 'skip'];
  return await wait(run, { step: rollbackStep, failure, choices, advice, headline, untilAborted: false });
}

interface Block {
  step: Pick<PlanStep, 'id' | 'skipMeans'>;
  failure: Failure;
  choices: ResolveAction[];
  advice: string;
  headline: string;
  untilAborted: boolean;
}

async function wait(run: Run, block: Block): Promise<Decision | undefined> {
  const { step, failure, choices, advice, headline } = block;
  const blocked: BlockedStep = {
    stepId: step.id,
    error: failure.message,
    errorType: failure.type,
    since: now(),
    nonce: uuid4(),
    choices,
    advice,
  };
  if (choices.includes('skip') && step.skipMeans !== undefined) blocked.skipMeans = step.skipMeans;
  run.state.blocked = blocked;
  delete run.resolution;
  enterPhase(run, 'blocked', `${headline}: ${failure.type}: ${failure.message}`);
  sendNotification(run, 'decision-needed');
  const isDecided = () => run.resolution !== undefined || (block.untilAborted && mustStop(run));
  const summary = `Waiting for a decision on ${step.id}`;
  while (!(await condition(isDecided, throttledInterval(run.policy.remindEveryMs), { summary }))) {
    logEvent(run, `${headline} since ${blocked.since}; no changes are made in the meantime`);
    sendNotification(run, 'decision-needed', true);
  }
  delete run.state.blocked;
  notifyWaitOver(run);
  return decisionOf(run);
}

/** A function, so that the compiler does not narrow away a value that a handler sets in the meantime. */
function decisionOf(run: Run): Decision | undefined {
  return run.resolution;
}
