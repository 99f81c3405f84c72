import { type PauseDescription, pauseFrom, type PauseReading, wasAccepted } from './pause.ts';

/** The required subset of Temporal's workflow client. Its errors propagate unchanged. */
export interface PauseSource {
  getHandle(workflowId: string, runId?: string): { describe(): Promise<PauseDescription> };
  list(options: { query: string; pageSize: number }): AsyncIterable<Listed>;
}

type Listed = Pick<PauseDescription, 'runId' | 'status' | 'startTime'>;

const maxListed = 100;

/** Each description takes one call to Temporal, so their number is limited. */
const maxDescribed = 10;

/**
 * Reads Temporal's workflow description, which needs no worker and is never stale. The newest accepted pause decides.
 * A refused or immediately ended pause is ignored; otherwise anyone could use one to clear a terminated pause.
 */
export async function findPause(source: PauseSource, workflowId: string): Promise<PauseReading> {
  const newest = await describeRun(source, workflowId);
  if (!newest || wasAccepted(newest)) return pauseFrom(newest);
  return await findEarlierPause(source, workflowId, newest.runId);
}

async function findEarlierPause(
  source: PauseSource,
  workflowId: string,
  newest: string,
): Promise<PauseReading> {
  const listed: Listed[] = [];
  const query = `WorkflowId = '${workflowId.replaceAll("'", "''")}'`;
  for await (const run of source.list({ query, pageSize: maxListed })) {
    listed.push(run);
    if (listed.length === maxListed) break;
  }
  // The list can lag by a second. If it includes the newest run, it also includes all earlier runs.
  if (!listed.some(({ runId }) => runId === newest))
    return unknown('the latest pause was not accepted, and Temporal does not list the earlier pauses yet');
  const before = listed
    .filter(({ runId, status }) => runId !== newest && status.name !== 'FAILED')
    .sort((left, right) => right.startTime.getTime() - left.startTime.getTime());
  for (const { runId } of before.slice(0, maxDescribed)) {
    const described = await describeRun(source, workflowId, runId);
    if (described && wasAccepted(described)) return pauseFrom(described);
  }
  if (listed.length < maxListed && before.length <= maxDescribed) return { state: 'off' };
  return unknown('too many pauses were not accepted; pause again, then resume');
}

function unknown(because: string): PauseReading {
  return { state: 'unknown', because };
}

/** Matches the error by name to avoid importing its class from the SDK. */
export async function describeRun<Description>(
  source: { getHandle(workflowId: string, runId?: string): { describe(): Promise<Description> } },
  workflowId: string,
  runId?: string,
): Promise<Description | undefined> {
  try {
    return await source.getHandle(workflowId, runId).describe();
  } catch (error) {
    if (error instanceof Error && error.name === 'WorkflowNotFoundError') return undefined;
    throw error;
  }
}

/**
 * A step's activity can return, with its result, when the worker last saw that recoveries were not paused. That saves
 * the run its own reading before the next step, which would be a row between any two steps in the Web UI's timeline.
 */
export const pauseFields = { request: 'readPauseAfterwards', result: 'notPausedAt' } as const;
