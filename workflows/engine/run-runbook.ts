import { allHandlersFinished, CancellationScope, condition, workflowInfo } from '@temporalio/workflow';
import type { ApprovalRequest } from '../../domain/approvals/approval.ts';
import { renderReport } from '../../domain/pages/report.ts';
import { mayHaveMadeChanges } from '../../domain/run/outcome/run-effects.ts';
import type { Plan } from '../../domain/run/plan.ts';
import type { Runbook } from '../../domain/run/runbook.ts';
import { isCustom } from '../../domain/run/scripted/runbook.ts';
import { findStep } from '../../domain/run/step.ts';
import type { Proceed } from '../../domain/run/verdict.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { copyReport } from '../services/report-copy.ts';
import { labelled, runHistory } from '../temporal/activities.ts';
import { badRequest } from '../temporal/failures.ts';
import { isSince050, markRelease } from '../temporal/patches.ts';
import { truncateToFit } from '../temporal/payload-limits.ts';
import { awaitApproval, openApprovalRequest } from './approval/await-approval.ts';
import { listenForResolvedAlerts } from './approval/monitor.ts';
import type { Planner, WorkflowDefinition } from './definition.ts';
import { approvalsNotConfigured, type AskOrEnd, dryRun, unsettled, unsupportedPlan } from './endings.ts';
import { executePlan } from './execute/execute-plan.ts';
import { type StepExecutor, stepExecutor } from './execute/step-executor.ts';
import { receiveCancel, registerHandlers } from './handlers/handlers.ts';
import { withNextRunbook } from './next-runbook.ts';
import { notifyEnd } from './notify.ts';
import { evaluate } from './observe/evaluate.ts';
import { readRequest, requireKnownCluster } from './request.ts';
import { type Ending, enterPhase, now, openRun, renderSafely, type Run, showPlan } from './run.ts';

/** The run gives up after this many consecutive plans become outdated before execution. */
const maxApprovalRequests = 10;

/** A workflow definition without its type parameters. */
interface Recovery extends Planner {
  executorFor: (plan: Plan) => StepExecutor;
}

/**
 * Runs any runbook: observe, decide, plan, request approval, recheck, execute step by step, verify, report.
 *
 * The run is not cancelable. A cancel request is treated as an abort, which takes effect between steps while that is
 * still possible, so that no node is left in an intermediate state.
 */
export async function runRunbook<P extends Plan>(
  input: RecoveryInput,
  definition: WorkflowDefinition<P>,
): Promise<RecoveryResult> {
  const request = readRequest(input, workflowInfo().workflowId);
  if (request.parameters && !isCustom(definition.runbook))
    throw badRequest(`${definition.runbook.name} has no parameters. Remove "parameters" from the input.`);
  markRelease();
  const run = openRun(definition.runbook.name, request);
  registerHandlers(run);
  listenForResolvedAlerts(run);
  CancellationScope.current().cancelRequested.catch(() => receiveCancel(run));
  return await CancellationScope.nonCancellable(async () => {
    await requireKnownCluster(request);
    const executorFor = (plan: Plan) => stepExecutor(definition, run, plan);
    const reached = await recover({ memory: {}, ...definition, executorFor }, run);
    // Close first, so that an abort whose signature is still being verified is not acknowledged.
    run.state.phase = 'closed';
    const cleaned = definition.cleanUp ? await definition.cleanUp(run, reached) : reached;
    const ending = await withNextRunbook(run, cleaned);
    await recordInterruptions(run);
    await copyReport(run);
    await condition(allHandlersFinished);
    const result = close(run, ending);
    await notifyEnd(run);
    return result;
  });
}

async function recover(recovery: Recovery, run: Run): Promise<Ending> {
  const { request } = run;
  const reason = request.reason === undefined ? '' : `: ${request.reason}`;
  enterPhase(
    run,
    'observing',
    `${request.requester} requested recovery of ${request.node ?? request.cluster}${reason}`,
  );

  let evaluation = await evaluate(recovery, run);
  for (let count = 1; count <= maxApprovalRequests; count++) {
    if (evaluation.next === 'end') return evaluation.ending;
    const { proposal } = evaluation;
    showPlan(run, proposal);
    const early = endBeforeApproval(recovery.runbook, run, proposal);
    if (early) return early;
    evaluation = await approveAndAct(recovery, run, proposal, openApprovalRequest(run, proposal));
  }
  return unsettled(maxApprovalRequests);
}

function endBeforeApproval({ name, steps }: Runbook, run: Run, proposal: Proceed): Ending | undefined {
  const unknownStep = proposal.plan.steps.find(({ id }) => findStep(steps, id) === undefined);
  if (unknownStep) return unsupportedPlan(`the step ${unknownStep.id}`);
  if (proposal.plan.runbook !== name) return unsupportedPlan(`the runbook ${proposal.plan.runbook}`);
  const { request, policy } = run;
  // A snapshot must not be sent for a plan that nobody can approve.
  if (policy.approvals === 'none' && (!request.dryRun || request.staged))
    return approvalsNotConfigured(run.state, proposal);
  return request.dryRun ? dryRun(proposal) : undefined;
}

/** Returns when the plan has been executed, or when a new plan needs its own approval. */
async function approveAndAct(
  recovery: Recovery,
  run: Run,
  proposal: Proceed,
  request: ApprovalRequest,
): Promise<AskOrEnd> {
  for (;;) {
    const approved = await awaitApproval(recovery, run, proposal, request);
    if (approved.next !== 'act') return approved;
    const executor = recovery.executorFor(approved.proposal.plan);
    const acted = await executePlan(recovery.runbook, executor, run, approved.proposal);
    if (acted.next === 'end') return acted;
    // The approval request stays open after a withdrawal or a pause before the first action. After that action, only a
    // reset leads here, and the run's record of its actions is then unreliable.
    if (request.closed === undefined) continue;
    delete run.state.pastPointOfNoReturn;
    return await evaluate(recovery, run);
  }
}

/** A workflow cannot notice that no worker was running, so the report gets those times from the history. */
async function recordInterruptions({ state }: Run): Promise<void> {
  if (!isSince050() || !mayHaveMadeChanges(state)) return;
  const { workflowId, runId } = workflowInfo();
  const found = await runHistory.readInterruptions
    .executeWithOptions(labelled('Complete the report'), [{ workflowId, runId }])
    .catch(() => []);
  if (found.length > 0) state.interruptions = found;
}

function close(run: Run, ending: Ending): RecoveryResult {
  const outcome = { ...ending, votes: run.votes, endedAt: now() };
  run.state.outcome = outcome;
  enterPhase(run, 'closed', ending.sentence);
  return truncateToFit({ outcome, state: run.state, report: renderSafely(() => renderReport(run.state)) });
}
