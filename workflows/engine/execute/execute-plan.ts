import { patched } from '@temporalio/workflow';
import { titleOf } from '../../../domain/pages/summaries.ts';
import type { ActivityResult, RollbackResult } from '../../../domain/run/activities.ts';
import type { Plan, PlanStep } from '../../../domain/run/plan.ts';
import type { ResolveAction, StepState } from '../../../domain/run/run.ts';
import type { Runbook } from '../../../domain/run/runbook.ts';
import { findStep } from '../../../domain/run/step.ts';
import type { Proceed } from '../../../domain/run/verdict.ts';
import { withPeriod } from '../../../domain/text.ts';
import { describeFailure, type Failure } from '../../temporal/failures.ts';
import { mayAct, reopenApprovalRequest } from '../approval/approval.ts';
import { type AskOrEnd, end, healed, stillUnhealthy, stopped, withdrew } from '../endings.ts';
import { type Ending, enterPhase, logEvent, mustStop, now, requestStop, type Run } from '../run.ts';
import { awaitDecision, awaitRollbackDecision, type Decision } from './blocked.ts';
import { holdRollbackWhilePaused, holdWhilePaused } from './hold.ts';
import { isPostponed, maxPostponements } from './point-of-no-return.ts';
import type { StepExecutor } from './step-executor.ts';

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
    postponed += 1;
    if (continuesAutomatically(run, failure, postponed)) continue;
    postponed = 0;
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
  const isKnown = retryFrom?.patch === undefined || patched(retryFrom.patch);
  return indexOf(plan, isKnown && from !== undefined ? from : step.id);
}

/** Whether the run continues without asking for a decision. `postponed` counts consecutive postponements. */
function continuesAutomatically(run: Run, failure: Failure, postponed: number): boolean {
  // The step withdrew the plan, so there is nothing to retry.
  if (run.withdrawn) return true;
  if (!isPostponed(failure) || postponed > maxPostponements) return false;
  // An approval can be withdrawn until the first action starts, even during a pause.
  if (!hasStarted(run)) reopenApprovalRequest(run);
  return true;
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

function hasStarted({ state }: Run): boolean {
  return state.steps.some(({ startedAt }) => startedAt !== undefined);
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
    if (failure.notStarted && isPostponed(failure)) markNotStarted(state, before, failure.message);
    else mark(state, isPostponed(failure) ? 'pending' : 'blocked', failure.message);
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

/**
 * Rolls back started steps in reverse order; past the point of no return, only those whose rollback is still valid.
 * Partially completed steps are included, because each rollback checks the current state first.
 */
export async function rollBack(run: Run, executor: StepExecutor, plan: Plan): Promise<Ending> {
  const { stop, withdrawn, state } = run;
  const started = plan.steps.filter((step) => stateOf(run, step.id)?.startedAt !== undefined);
  for (const step of started.toReversed()) {
    const { rollback, alwaysRollBack } = executor(step);
    if (rollback && (alwaysRollBack || !state.pastPointOfNoReturn))
      await rollBackStep(run, step, titleOf(plan, step.id), rollback);
  }
  return withdrawn ? withdrew(state, withdrawn) : stopped(state, stop!);
}

async function rollBackStep(
  run: Run,
  step: PlanStep,
  title: string,
  rollback: (label: string) => Promise<RollbackResult>,
): Promise<void> {
  for (let postponed = 0; ;) {
    await holdRollbackWhilePaused(run);
    enterPhase(run, 'acting', `Rolling back: ${title}`);
    const state = markRunning(run, step.id);
    try {
      const report = await rollback(`Roll back: ${title}`);
      mark(state, report.kept ? 'done' : 'undone', report.sentence);
      logEvent(run, report.sentence);
      return;
    } catch (error) {
      const failure = describeFailure(error);
      mark(state, 'blocked', failure.message);
      if (isPostponed(failure) && ++postponed <= maxPostponements) continue;
      postponed = 0;
      const decision = await awaitRollbackDecision(run, step, failure);
      if (decision?.action === 'skip') return skipRollback(run, step, state, decision);
    }
  }
}

/** The report must state which changes remain and who decided that. */
function skipRollback(run: Run, step: PlanStep, state: StepState, { by, reason }: Decision): void {
  const note = `Rollback skipped by ${by} (${reason}) after it failed with: ${state.note ?? 'no reason given'}`;
  mark(state, 'skipped', note);
  logEvent(run, `${step.id}: ${note}`);
}

function stateOf(run: Run, stepId: string): StepState | undefined {
  return run.state.steps.find((each) => each.id === stepId);
}

function markRunning(run: Run, stepId: string): StepState {
  const state = stateOf(run, stepId)!;
  state.state = 'running';
  state.startedAt = now();
  delete state.endedAt;
  delete state.note;
  return state;
}

/** The step did not start this time. Keeps an earlier start time, so that an abort still rolls the step back. */
function markNotStarted(state: StepState, before: string | undefined, note: string): void {
  state.state = 'pending';
  state.note = note;
  if (before === undefined) delete state.startedAt;
  else state.startedAt = before;
}

function mark(state: StepState, as: StepState['state'], note: string): void {
  state.state = as;
  state.endedAt = now();
  state.note = note;
}
