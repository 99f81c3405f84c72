import type { AbortRequest, RunState } from '../../../domain/run/run.ts';
import { sleepUnlessAborted } from '../../../lib/wait.ts';
import { buildStatement, SHORT_EXPIRY_MS } from '../../approvals/statement.ts';
import type { Context } from '../../context.ts';
import { failure } from '../../failure.ts';
import type { Gateway, RunSummary } from '../../gateway.ts';
import { formatTime } from '../../render/time.ts';
import { printNote } from '../../terminal/output.ts';

const CLOSE_TIMEOUT_MS = 10_000;

/**
 * Ends the open recovery, if any, and waits for it to close. The recovery must be waiting for approval: one that has
 * made changes must finish or roll back.
 */
export async function supersedeOpenRun(
  context: Context,
  gateway: Gateway,
  cluster: string,
  { reason = '', by, key }: { reason?: string; by?: string; key?: string },
): Promise<void> {
  const run = await gateway.newestRun(cluster);
  if (run?.status !== 'RUNNING') return;
  const state = await gateway.state(run);
  requireWaitingForApproval(run, state);
  const options = { by, key, reason, expires: SHORT_EXPIRY_MS };
  const statement = await buildStatement(context, state, { kind: 'supersede' }, options);
  const request = { by: '', reason, ...statement } satisfies AbortRequest;
  printNote(context, await gateway.supersede(run, request));
  await waitUntilClosed(context, gateway, run);
}

function requireWaitingForApproval({ runbook, workflowId, startedAt }: RunSummary, state: RunState): void {
  const { phase, cluster, steps } = state;
  if (phase === 'waiting-for-approval') return;
  const hasStartedSteps = steps.some((step) => step.startedAt !== undefined);
  throw failure('CannotSupersede', {
    what: hasStartedSteps
      ? `${runbook} on ${cluster} has already started its steps (phase: ${phase}). Only a run that is waiting for approval can be superseded.`
      : `${runbook} on ${cluster} is not waiting for approval (phase: ${phase}).`,
    where: `${workflowId}, since ${formatTime(startedAt, Date.now())}`,
    next: hasStartedSteps
      ? `Run \`cpr watch ${cluster}\` to follow it, or \`cpr abort ${cluster} --reason '…'\` to roll back its reversible changes.`
      : `Run \`cpr watch ${cluster}\` to follow it, and try again when it is waiting for approval.`,
  });
}

async function waitUntilClosed(context: Context, gateway: Gateway, run: RunSummary): Promise<void> {
  const signal = AbortSignal.any([context.io.signal, AbortSignal.timeout(CLOSE_TIMEOUT_MS)]);
  while (!signal.aborted) {
    const newest = await gateway.newestRun(run.cluster);
    if (newest?.runId !== run.runId || newest.status !== 'RUNNING') return;
    await sleepUnlessAborted(context.pollMs, signal);
  }
  throw failure('TimedOut', {
    what: `Timed out waiting for the superseded recovery of ${run.cluster} to close.`,
    where: run.workflowId,
    next: `Check \`cpr status ${run.cluster}\`, then run \`cpr recover ${run.cluster}\` again.`,
  });
}
