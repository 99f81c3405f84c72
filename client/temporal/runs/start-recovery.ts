import type { RecoveryRequest } from '../../../domain/run/run.ts';
import { assignmentsOf } from '../../../domain/run/scripted/parameters.ts';
import { parametersIn } from '../../../domain/run/scripted/plan.ts';
import { runbookNamed } from '../../../domain/runbooks/index.ts';
import { recoveryWorkflowId } from '../../../workflows/messages.ts';
import { failure } from '../../failure.ts';
import type { RunSummary, StartedRun } from '../../gateway.ts';
import { formatTime } from '../../render/time.ts';
import type { Session } from '../connection/connect.ts';
import { translated } from '../connection/errors.ts';
import { startUnlessOpen } from './messaging.ts';
import { findRun, stateOf } from './recoveries.ts';

export async function startRecovery(
  session: Session,
  request: RecoveryRequest,
  runbook: string,
  isRetry = false,
): Promise<StartedRun> {
  const { cluster } = request;
  const workflowId = recoveryWorkflowId(cluster);
  const runId = await translated({ place: session.place, cluster, doing: `start ${workflowId}` }, () =>
    startUnlessOpen(session, runbook, {
      workflowId,
      args: [request],
      staticSummary: summaryOf(request, runbook),
      staticDetails: detailsOf(request, runbook),
    }),
  );
  if (runId !== undefined) return { cluster, workflowId, runId, started: true };
  const open = await findRun(session, cluster);
  if (open && !open.closedAt) return join(session, request, runbook, open);
  // The run has closed in the meantime, so there is nothing to join.
  if (!isRetry) return startRecovery(session, request, runbook, true);
  throw failure('TimedOut', {
    what: `Could not start a recovery of ${cluster}: other recoveries were starting and finishing at the same time.`,
    next: 'Try again.',
  });
}

/** Joins the open run only if its runbook, node and parameters match: a cluster has one recovery at a time. */
async function join(
  session: Session,
  request: RecoveryRequest,
  runbook: string,
  open: RunSummary,
): Promise<StartedRun> {
  const { cluster } = request;
  const { workflowId, runId, startedAt } = open;
  const other = open.runbook === runbook ? await describeIfDifferent(session, request, open) : open.runbook;
  if (other === undefined) return { cluster, workflowId, runId, started: false };
  throw failure('AnotherRecoveryOpen', {
    what: `${other} is already open on ${cluster}. A cluster can have only one recovery at a time.`,
    where: `${workflowId}, since ${formatTime(startedAt, Date.now())}`,
    next: `Run \`cpr watch ${cluster}\` to follow it, or \`cpr abort ${cluster} --reason '…'\` to end it.`,
  });
}

async function describeIfDifferent(
  session: Session,
  { node, parameters }: RecoveryRequest,
  open: RunSummary,
): Promise<string | undefined> {
  if (!node && !parameters) return undefined;
  const state = await stateOf(session, open);
  if (node && (state.node ?? node) !== node) return `${open.runbook} for ${state.node}`;
  const values = assignmentsOf(parametersIn(state.plan) ?? state.parameters).join(', ');
  if (!parameters || values === assignmentsOf(parameters).join(', ')) return undefined;
  return `${open.runbook} with ${values || 'other parameters'}`;
}

/** Truncated well below the server's 400-byte limit: inventory names can have 63 and 253 characters. */
function summaryOf({ cluster, node, dryRun }: RecoveryRequest, runbook: string): string {
  const what = `${dryRun ? 'Dry run: ' : ''}${titleOf(runbook)}`;
  const target = node ? `${node} in ${cluster}` : cluster;
  return `${what}: ${target}`.slice(0, 190);
}

/** Two short paragraphs: the Web UI shows no more without scrolling. */
function detailsOf({ cluster, node, requester, dryRun }: RecoveryRequest, runbook: string): string {
  const where = node ? `\`${node}\` of \`${cluster}\`` : `\`${cluster}\``;
  return [
    `${titleOf(runbook)} on ${where}, requested by \`${requester.replaceAll('`', "'")}\` with \`cpr\`.`,
    dryRun
      ? 'Dry run: the workflow makes a plan and changes nothing.'
      : 'The recovery changes nothing before its plan is approved.',
  ].join('\n\n');
}

function titleOf(runbook: string): string {
  return runbookNamed(runbook)?.title ?? runbook;
}
