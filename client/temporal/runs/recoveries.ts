import { createHash } from 'node:crypto';
import type { WorkflowExecutionInfo } from '@temporalio/client';
import type { QueryDefinition, UpdateDefinition } from '@temporalio/common';
import canonicalize from 'canonicalize';
import type { ApprovalResponse } from '../../../domain/approvals/approval.ts';
import { describeRun } from '../../../domain/approvals/pause-reading.ts';
import { progressMemo, type ProgressMemo, stateFromProgress } from '../../../domain/run/progress.ts';
import type { RunState } from '../../../domain/run/run.ts';
import { digestOf } from '../../../lib/digest.ts';
import { activitiesNewestFirst, proposalOf } from '../../../lib/run-history.ts';
import { readTerminated } from '../../../lib/terminated-run.ts';
import {
  type ApprovalResult,
  approvalUpdate,
  type RecoveryResult,
  recoveryWorkflowId,
  stateQuery,
} from '../../../workflows/messages.ts';
import { failure } from '../../failure.ts';
import type { RunRef, RunSummary } from '../../gateway.ts';
import type { Session } from '../connection/connect.ts';
import { hasName, translated } from '../connection/errors.ts';
import { waitingIn } from '../waiting.ts';
import { sendMessage, sendQuery, withinDeadline } from './messaging.ts';

/** Avoids a visibility query: it is eventually consistent, and callers look a run up right after starting it. */
export async function runWithId(
  session: Session,
  cluster: string,
  runId: string,
): Promise<RunSummary | undefined> {
  // Temporal rejects any other format as an invalid request.
  return isRunId.test(runId) ? findRun(session, cluster, runId) : undefined;
}

const isRunId = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;

/** Without a run ID, finds the latest run. */
export async function findRun(
  session: Session,
  cluster: string,
  runId?: string,
): Promise<RunSummary | undefined> {
  const info = await describe(session, cluster, recoveryWorkflowId(cluster), runId);
  return info && summarize(info, cluster);
}

export async function isOpen(session: Session, workflowId: string): Promise<boolean> {
  return (await describe(session, '', workflowId))?.status.name === 'RUNNING';
}

function describe(session: Session, cluster: string, workflowId: string, runId?: string) {
  return translated({ place: session.place, cluster, doing: `look up ${workflowId}` }, () =>
    withinDeadline(session, () => describeRun(session.client.workflow, workflowId, runId)),
  );
}

export function summarize(info: Omit<WorkflowExecutionInfo, 'raw'>, cluster: string): RunSummary {
  const { workflowId, runId, type: runbook, status, startTime: startedAt, closeTime } = info;
  const closed = closeTime ? { closedAt: closeTime } : {};
  return { cluster, workflowId, runId, runbook, status: status.name, startedAt, ...closed };
}

export async function stateOf(session: Session, run: RunRef): Promise<RunState> {
  const state = await queryRun(session, run, stateQuery, 'query the state of');
  requireMatchingDigest(state);
  if (state.outcome) return state;
  // Best effort: the state is useful without these details.
  const described = await withinDeadline(session, () => handleOf(session, run).describe()).catch(
    () => undefined,
  );
  // A terminated run still answers queries, as if it were open.
  if (described?.status.name === 'TERMINATED') return (await resultOf(session, run)).state;
  const running = state.steps.find((step) => step.state === 'running');
  const waitingFor = running && described ? await waitingIn(session.client, described) : [];
  if (running && waitingFor.length > 0) running.waitingFor = waitingFor;
  return state;
}

/** A person signs the digest after reading the plan, and anyone who can write to Temporal can answer a query. */
function requireMatchingDigest({ plan, gate, digest, cluster, phase }: RunState): void {
  if (!plan || !gate || (gate.closed !== undefined && phase !== 'waiting-for-approval')) return;
  const own = digestOf(plan);
  if ([digest, gate.digest, gate.subject.plan].every((other) => other === own)) return;
  throw failure('DigestDiffers', {
    what: `The recovery of ${cluster} shows one plan, but asks for the approval of another.`,
    next: 'Do not approve it. Terminate the run in Temporal, and find out who runs workers in this namespace.',
  });
}

/** The state that an open run last stored. It needs no worker. Undefined for runs that 0.4.0 or older started. */
export function storedStateOf(session: Session, run: RunRef): Promise<RunState | undefined> {
  const attempt = {
    place: session.place,
    cluster: run.cluster,
    doing: `read the progress of ${run.workflowId}`,
  };
  return translated(attempt, () =>
    withinDeadline(session, async () => {
      const { memo } = await handleOf(session, run).describe();
      const stored = memo?.[progressMemo.data] as ProgressMemo | undefined;
      if (!stored?.progress) return undefined;
      return stateFromProgress(
        stored.progress,
        await findProposal(session, run, stored.progress.digest),
        stored.at,
      );
    }),
  );
}

async function findProposal({ client }: Session, run: RunRef, digest: string | undefined) {
  if (digest === undefined) return undefined;
  for await (const activity of activitiesNewestFirst(client, run)) {
    const proposal = await proposalOf(activity);
    if (proposal?.digest === digest) return proposal;
  }
  return undefined;
}

export function queryRun<Answer>(
  session: Session,
  run: RunRef,
  query: QueryDefinition<Answer>,
  doing: string,
): Promise<Answer> {
  return onRun(session, run, doing, () => sendQuery(session, () => handleOf(session, run).query(query)));
}

export function resultOf(session: Session, run: RunRef): Promise<RecoveryResult> {
  const attempt = {
    place: session.place,
    cluster: run.cluster,
    doing: `read the result of ${run.workflowId}`,
  };
  return translated(attempt, () =>
    handleOf(session, run)
      .result()
      .catch((error: Error) => {
        if (!error.cause || !hasName(error.cause, 'TerminatedFailure')) throw error;
        return terminatedResult(session, run);
      }),
  );
}

function terminatedResult({ client }: Session, run: RunRef): Promise<RecoveryResult> {
  return readTerminated(client, run).catch((cause: unknown) => {
    throw failure('RunFailed', {
      what: `${run.workflowId} was terminated in Temporal, and no worker could read its state.`,
      next: `Run \`cpr diagnose ${run.cluster}\` to see the cluster's state and any leftovers. If no worker is running, start one and try again.`,
      cause,
    });
  });
}

export function send<Answer, Sent>(
  session: Session,
  run: RunRef,
  update: UpdateDefinition<Answer, [Sent | undefined]>,
  message: Sent,
  updateId?: string,
): Promise<Answer | string> {
  return onRun(session, run, `send the update ${update.name} to`, () =>
    sendMessage(session, handleOf(session, run), update, message, updateId),
  );
}

/**
 * The update ID is a hash of the entire approval response. A response that is sent or pasted twice counts once, while
 * one that is signed again, or repeated after a withdrawal, counts as new.
 */
export function respond(
  session: Session,
  run: RunRef,
  response: ApprovalResponse,
): Promise<ApprovalResult | string> {
  const hash = createHash('sha256').update(canonicalize(response) ?? '');
  return send(session, run, approvalUpdate, response, `vote:${response.gate}:${hash.digest('hex')}`);
}

function handleOf({ client }: Session, run: RunRef) {
  return client.workflow.getHandle(run.workflowId, run.runId);
}

function onRun<T>({ place }: Session, run: RunRef, doing: string, call: () => Promise<T>): Promise<T> {
  return translated(
    { place, cluster: run.cluster, doing: `${doing} ${run.workflowId}`, needsWorker: true },
    call,
  );
}
