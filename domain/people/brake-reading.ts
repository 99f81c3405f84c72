import { brakeFrom, type BrakeReading, type DescribedBrake, hasCounted } from './brake.ts';

/** The required subset of Temporal's workflow client. Its errors propagate unchanged. */
export interface BrakeSource {
  getHandle(workflowId: string, runId?: string): { describe(): Promise<DescribedBrake> };
  list(options: { query: string; pageSize: number }): AsyncIterable<Listed>;
}

type Listed = Pick<DescribedBrake, 'runId' | 'status' | 'startTime'>;

const listedAtMost = 100;

/** Each description costs one call. */
const describedAtMost = 10;

/**
 * Reads Temporal's workflow description, which needs no worker and is never stale. The newest accepted pause decides.
 * A refused or immediately ended pause is ignored; otherwise anyone could use one to clear a terminated pause.
 */
export async function findBrake(source: BrakeSource, workflowId: string): Promise<BrakeReading> {
  const newest = await describeRun(source, workflowId);
  if (!newest || hasCounted(newest)) return brakeFrom(newest);
  return await beforeNewest(source, workflowId, newest.runId);
}

async function beforeNewest(source: BrakeSource, workflowId: string, newest: string): Promise<BrakeReading> {
  const listed: Listed[] = [];
  const query = `WorkflowId = '${workflowId.replaceAll("'", "''")}'`;
  for await (const run of source.list({ query, pageSize: listedAtMost })) {
    listed.push(run);
    if (listed.length === listedAtMost) break;
  }
  // The list can lag by a second. If it includes the newest run, it also includes all earlier runs.
  if (!listed.some(({ runId }) => runId === newest))
    return unknown('the latest pause was not accepted, and Temporal does not list the earlier pauses yet');
  const before = listed
    .filter(({ runId, status }) => runId !== newest && status.name !== 'FAILED')
    .sort((left, right) => right.startTime.getTime() - left.startTime.getTime());
  for (const { runId } of before.slice(0, describedAtMost)) {
    const described = await describeRun(source, workflowId, runId);
    if (described && hasCounted(described)) return brakeFrom(described);
  }
  if (listed.length < listedAtMost && before.length <= describedAtMost) return { state: 'off' };
  return unknown('too many pauses were not accepted; pause again, then resume');
}

function unknown(because: string): BrakeReading {
  return { state: 'unknown', because };
}

/** Matches the error by name to avoid importing its class from the SDK. */
export async function describeRun(
  source: BrakeSource,
  workflowId: string,
  runId?: string,
): Promise<DescribedBrake | undefined> {
  try {
    return await source.getHandle(workflowId, runId).describe();
  } catch (error) {
    if (error instanceof Error && error.name === 'WorkflowNotFoundError') return undefined;
    throw error;
  }
}
