import { describeRun, findPause } from '../../../domain/approvals/pause-reading.ts';
import { pauseFrom, type PauseRequest } from '../../../domain/approvals/pause.ts';
import { sleep } from '../../../lib/wait.ts';
import { pauseStateQuery, pauseWorkflowId, releaseUpdate } from '../../../workflows/messages.ts';
import { failure } from '../../failure.ts';
import type { PauseGateway } from '../../gateway.ts';
import type { Session } from '../connection/connect.ts';
import { translated } from '../connection/errors.ts';
import { RESPONSE_TIMEOUT_MS, sendMessage, sendQuery, startUnlessOpen, withinDeadline } from './messaging.ts';

const POLL_MS = 150;

export function pauseGateway(session: Session): PauseGateway {
  const { client, place } = session;
  const handle = (cluster: string) => client.workflow.getHandle(pauseWorkflowId(cluster));
  const on = <T>(cluster: string, doing: string, call: () => Promise<T>, needsWorker = false) =>
    translated({ place, cluster, doing: `${doing} the pause state of ${cluster}`, needsWorker }, call);
  return {
    read: (cluster) =>
      on(cluster, 'read', () =>
        withinDeadline(session, () => findPause(client.workflow, pauseWorkflowId(cluster))),
      ),
    state: (cluster) =>
      on(cluster, 'read', () => sendQuery(session, () => handle(cluster).query(pauseStateQuery)), true),
    pause: (request) => on(request.cluster, 'set', () => pause(session, request)),
    resume: (cluster, release) =>
      on(cluster, 'clear', () => sendMessage(session, handle(cluster), releaseUpdate, release), true),
  };
}

/**
 * Pausing is retried, because a conflicting pause request can block this one and then fail its own
 * validation.
 */
const MAX_TRIES = 3;

async function pause(session: Session, request: PauseRequest): Promise<'on' | 'on already' | 'unconfirmed'> {
  const { cluster } = request;
  for (let tries = 1; tries <= MAX_TRIES; tries++) {
    const isOurs = await start(session, request);
    const state = await confirmedState(session, cluster);
    if (state === 'unconfirmed') return state;
    if (state === 'on') return isOurs ? 'on' : 'on already';
    if (isOurs) throw await refusal(session, cluster);
  }
  const what = `Could not pause ${cluster}: a conflicting pause was active ${MAX_TRIES} times, and ended each time.`;
  throw failure('RefusedByRun', { what, next: 'Run the command again.' });
}

/** Returns false if a pause workflow is already running. Needs no worker: the next one to start picks it up. */
async function start(session: Session, request: PauseRequest): Promise<boolean> {
  const { cluster, by } = request;
  const runId = await startUnlessOpen(session, 'Brake', {
    workflowId: pauseWorkflowId(cluster),
    args: [request],
    staticSummary: `Pause recoveries of ${cluster}`.slice(0, 190),
    staticDetails: `Paused by \`${by.replaceAll('`', "'")}\` with \`cpr\`. See the current details for the reason and how to resume.`,
  });
  return runId !== undefined;
}

/** Returns `on`, `unconfirmed`, or the final status of the latest pause. Ignores older pauses still in effect. */
async function confirmedState(session: Session, cluster: string): Promise<string> {
  for (const until = Date.now() + RESPONSE_TIMEOUT_MS; Date.now() < until;) {
    const described = await withinDeadline(session, () =>
      describeRun(session.client.workflow, pauseWorkflowId(cluster)),
    );
    const { state } = pauseFrom(described);
    if (state === 'on') return 'on';
    if (state === 'off') return described?.status.name ?? 'gone';
    await sleep(POLL_MS);
  }
  return 'unconfirmed';
}

async function refusal({ client }: Session, cluster: string): Promise<Error> {
  const error: unknown = await client.workflow
    .getHandle(pauseWorkflowId(cluster))
    .result()
    .catch((thrown: unknown) => thrown);
  const cause = (error as Error | undefined)?.cause as { message?: string; type?: string } | undefined;
  const why = cause?.message ?? 'the pause workflow closed without a reason';
  return failure('RefusedByRun', { what: `Could not pause ${cluster}: ${why}`, reason: cause?.type });
}
