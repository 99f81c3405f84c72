import { titleOf } from '../../../domain/pages/summaries.ts';
import type { ActivityResult } from '../../../domain/run/activities.ts';
import type { Plan, PlanStep } from '../../../domain/run/plan.ts';
import type { ResolveAction } from '../../../domain/run/run.ts';
import type { Runbook } from '../../../domain/run/runbook.ts';
import { findStep } from '../../../domain/run/step.ts';
import type { Proceed } from '../../../domain/run/verdict.ts';
import { withPeriod } from '../../../domain/text.ts';
import { describeFailure, type Failure } from '../../temporal/failures.ts';
import { patchedBefore050 } from '../../temporal/patches.ts';
import { mayAct, reopenApprovalRequest } from '../approval/approval.ts';
import { needsNewApproval, renewApproval, requireNewApproval } from '../approval/renew-approval.ts';
import { type AskOrEnd, end, healed, stillUnhealthy } from '../endings.ts';
import { enterPhase, logEvent, mustStop, requestStop, type Run } from '../run.ts';
import { awaitDecision, type Decision } from './blocked.ts';
import { holdWhilePaused } from './hold.ts';
import { isPostponed, maxPostponements } from './point-of-no-return.ts';
import { rollBack } from './roll-back.ts';
import type { StepExecutor } from './step-executor.ts';
import { hasStarted, mark, markNotStarted, markRunning, stateOf } from './step-states.ts';

/**
 * Executes an approved plan step by step. A failed step waits for a decision and never ends the run. Returns to waiting
 * for approval if the approvals no longer permit the next action.
 */
export async function executePlan(
  runbook: Runbook,
  executor: StepExecutor,
  run: Run,
  proposal: Proceed,
): Promise<AskOrEnd> {
  const { plan } = proposal;
  let next = 0;
  let postponed = 0;
  while (next < plan.steps.length) {
    const isClear = await awaitClearance(run);
    if (isStopped(run)) return end(await rollBack(run, executor, plan));
    if (!isClear) return { next: 'ask', proposal };
    const step = plan.steps[next]!;
    const failure = await attempt(run, executor, plan, step);
    if (!failure) {
      postponed = 0;
      next += 1;
      continue;
    }
    const automatic = await handleAutomatically(run, failure, ++postponed);
    if (automatic === 'ask') return { next: 'ask', proposal };
    if (automatic === 'repeat') continue;
    postponed = 0;
    stateOf(run, step.id)!.state = 'blocked';
    const decision = await decide(run, step, failure, adviceOn(runbook, plan, step, failure.type));
    if (mustStop(run)) return end(await rollBack(run, executor, plan));
    if (decision === 'skip') next += 1;
    else next = retryIndex(executor, plan, step, failure.type);
  }
  const source = `observed on ${plan.target} after the last step`;
  const evidence = run.proofs.map((fact) => ({ fact, source }));
  const achieved = run.remainingFault
    ? stillUnhealthy(plan, run.remainingFault)
    : runbook.achieved(plan, run.state.kept ?? []);
  return end(healed(run, plan, { ...achieved, ...(run.next && { handOver: run.next }) }, evidence));
}

const defaultAdvice =
  'Fix the reported error, then retry. The step checks the current state first and does only the remaining work.';

function adviceOn({ advice, steps }: Runbook, plan: Plan, { id }: PlanStep, errorType: string): string {
  const { step } = findStep(steps, id)!;
  return advice?.[errorType] ?? step.advice?.(plan as never, errorType) ?? defaultAdvice;
}

/** Usually the failed step, or an earlier one if only that step can produce what the failed step is waiting for. */
function retryIndex(executor: StepExecutor, plan: Plan, step: PlanStep, errorType: string): number {
  const { retryFrom } = executor(step);
  const isEarlier = retryFrom && (retryFrom.after?.includes(errorType) ?? true);
  const from = isEarlier ? retryFrom.from.find((one) => indexOf(plan, one) >= 0) : undefined;
  const isKnown = retryFrom?.patch === undefined || patchedBefore050(retryFrom.patch);
  return indexOf(plan, isKnown && from !== undefined ? from : step.id);
}

/**
 * Deals with a failure that needs no decision about the step. `repeat`: try the step again, unless the run is stopped.
 * `ask`: nothing has been changed, so return to the approval request. `postponed` counts consecutive failures.
 */
async function handleAutomatically(
  run: Run,
  failure: Failure,
  postponed: number,
): Promise<'repeat' | 'ask' | undefined> {
  if (run.withdrawn) return 'repeat';
  if (needsNewApproval(failure)) {
    if (hasStarted(run)) return (await renewApproval(run, failure.message)) ? 'repeat' : undefined;
    requireNewApproval(run, failure.message);
    return 'ask';
  }
  if (!isPostponed(failure) || postponed > maxPostponements) return undefined;
  if (failure.needsRecheck) logEvent(run, `Repeating the safety checks: ${failure.message}`);
  if (hasStarted(run)) return 'repeat';
  // An approval can be withdrawn until the first action starts, even during a pause.
  reopenApprovalRequest(run);
  if (!failure.needsRecheck) return 'repeat';
  run.delayedStarts = (run.delayedStarts ?? 0) + 1;
  return run.delayedStarts > maxPostponements ? undefined : 'ask';
}

/** Whether the next action may start. After a pause before the first action, the cluster is rechecked first. */
async function awaitClearance(run: Run): Promise<boolean> {
  const held = await holdWhilePaused(run);
  if (mustStop(run)) return false;
  if (held !== 'released' || hasStarted(run)) return mayAct(run);
  reopenApprovalRequest(run);
  return false;
}

function isStopped(run: Run): boolean {
  return mustStop(run) || run.withdrawn !== undefined;
}

async function attempt(
  run: Run,
  executor: StepExecutor,
  plan: Plan,
  step: PlanStep,
): Promise<Failure | undefined> {
  const { verifies, run: execute } = executor(step);
  const title = titleOf(plan, step.id);
  const position = `${indexOf(plan, step.id) + 1} of ${plan.steps.length}`;
  const before = stateOf(run, step.id)?.startedAt;
  const state = markRunning(run, step.id);
  enterPhase(run, verifies ? 'verifying' : 'acting', `Step ${position}: ${title}`);
  try {
    const report = await execute(`${position}: ${title}`);
    // A retry may find the work done by an earlier attempt whose response was lost.
    const isDone = report.changed || verifies || before !== undefined;
    remember(run, report);
    mark(state, isDone ? 'done' : 'already-so', report.sentence);
    logEvent(run, verifies ? verificationSummary(title, report) : report.sentence);
    return undefined;
  } catch (error) {
    const failure = describeFailure(error);
    const willRepeat = isPostponed(failure) || needsNewApproval(failure);
    if (failure.notStarted && willRepeat) markNotStarted(state, before, failure.message);
    else mark(state, willRepeat ? 'pending' : 'blocked', failure.message);
    return failure;
  }
}

/** Stores results for the outcome. The latest step that reports a value wins. */
function remember(run: Run, { proofs, next, lost, remainingFault }: ActivityResult): void {
  if (lost) run.state.lost = lost;
  if (proofs) Object.assign(run, { proofs, remainingFault });
  if (next !== undefined) run.next = next;
}

/** Long verification results appear only in the step's note. */
function verificationSummary(title: string, report: ActivityResult): string {
  return report.sentence.length <= 160 ? report.sentence : `${title}: all checks passed`;
}

async function decide(run: Run, step: PlanStep, failure: Failure, advice: string): Promise<ResolveAction> {
  const decision = await awaitDecision(run, step, failure, advice);
  if (!decision) return 'abort';
  const { action, by, reason } = decision;
  if (action === 'abort') requestStop(run, { how: 'abort', by, reason });
  if (action === 'skip') skip(run, step, decision);
  return action;
}

function skip(run: Run, step: PlanStep, { by, reason }: Decision): void {
  const means = step.skipMeans === undefined ? '' : ` Consequence: ${step.skipMeans}`;
  mark(stateOf(run, step.id)!, 'skipped', `Skipped by ${by}: ${withPeriod(reason)}${means}`);
  logEvent(run, `Step ${step.id} was skipped by ${by} (${reason}).${means}`);
}

function indexOf(plan: Plan, stepId: string): number {
  return plan.steps.findIndex((each) => each.id === stepId);
}
