import type { Client } from '@temporalio/client';
import { Worker } from '@temporalio/worker';
import { DeterminismViolationError } from '@temporalio/workflow';
import { watchdogId } from '../../domain/overrides/override.ts';
import { sizeOf } from '../../domain/text.ts';
import { pauseWorkflowId, recoveryWorkflowId, runbookQueue } from '../../workflows/messages.ts';
import type { WorkflowBundle } from '../bundle.ts';

export interface OpenRun {
  workflowId: string;
  runId: string;
}

export interface OpenRuns {
  /** The number of runs that this version can continue. */
  fine: number;
  /** Runs whose history is incompatible with this workflow code. */
  stuck: OpenRun[];
  /** Runs that could not be checked, with the reason. */
  unknown: string[];
}

export interface ReplayLimits {
  /** Runs not replayed within this time are reported as unknown. */
  withinMs: number;
  /** A history can reach 50 MB on the server and several times that in memory. */
  historyBytes: number;
}

const defaultLimits: ReplayLimits = { withinMs: 15_000, historyBytes: 10_000_000 };

/** Replay order in case time runs out: recoveries first, then override watchdogs, then pauses. */
const urgent = [recoveryWorkflowId(''), watchdogId(''), pauseWorkflowId('')];

/**
 * Determines which open runs this workflow code can continue. Replays are sequential and send no commands. `codeId`
 * identifies the code; runs whose last task used the same code need no replay.
 */
export async function replayOpenRuns(
  client: Client,
  bundle: WorkflowBundle,
  codeId: string,
  limits: ReplayLimits = defaultLimits,
): Promise<OpenRuns> {
  const found: OpenRuns = { fine: 0, stuck: [], unknown: [] };
  const until = performance.now() + limits.withinMs;
  const runs: OpenRun[] = [];
  for (const run of await openRuns(client, until)) {
    const known = performance.now() < until ? await withoutReplay(client, run, codeId, limits) : undefined;
    if (known === undefined) runs.push(run);
    else if (known === 'fine') found.fine += 1;
    else found.unknown.push(`${run.workflowId}: ${known}.`);
  }
  // Starting a replay takes a second even with no histories, and most restarts need none.
  if (runs.length > 0) await replay(client, bundle, runs, found, until);
  return found;
}

async function replay(
  client: Client,
  workflowBundle: WorkflowBundle,
  runs: readonly OpenRun[],
  found: OpenRuns,
  until: number,
): Promise<void> {
  let last = runs[0]!;
  /** Keeps one history in memory at a time. */
  async function* histories() {
    for (const [index, run] of runs.entries()) {
      if (performance.now() > until) {
        found.unknown.push(`${runs.length - index} more runs: the replay time limit was reached.`);
        return;
      }
      last = run;
      try {
        const history = await client.workflow.getHandle(run.workflowId, run.runId).fetchHistory();
        yield { workflowId: run.workflowId, history };
      } catch (error) {
        found.unknown.push(`${run.workflowId}: its history cannot be read (${(error as Error).message}).`);
      }
    }
  }
  const { payloadCodecs } = client.options.loadedDataConverter;
  const options = {
    workflowBundle,
    dataConverter: { payloadCodecs },
    replayName: 'open-runs',
    debugMode: false,
    reuseV8Context: false,
  };
  for await (const { error } of Worker.runReplayHistories(options, histories())) {
    if (error === undefined) found.fine += 1;
    else if (isIncompatibleCode(error)) found.stuck.push(last);
    else found.unknown.push(`${last.workflowId}: ${error.message}`);
  }
}

type ListPage = Partial<Awaited<ReturnType<Client['workflowService']['listWorkflowExecutions']>>>;

/** Calls the service directly, because the client fails on runs whose stored data it cannot decode. */
export async function openRuns({ workflowService, options }: Client, until: number): Promise<OpenRun[]> {
  const query = `ExecutionStatus = 'Running' AND TaskQueue = '${runbookQueue}'`;
  const { namespace } = options;
  const runs: OpenRun[] = [];
  let page: ListPage = {};
  do {
    const next = page.nextPageToken ? { nextPageToken: page.nextPageToken } : {};
    page = await workflowService.listWorkflowExecutions({ namespace, query, ...next });
    for (const { execution } of page.executions ?? [])
      runs.push({ workflowId: execution?.workflowId ?? '', runId: execution?.runId ?? '' });
  } while (page.nextPageToken?.length && performance.now() < until);
  return runs.toSorted((a, b) => urgency(a) - urgency(b));
}

function urgency({ workflowId }: OpenRun): number {
  const place = urgent.findIndex((prefix) => workflowId.startsWith(prefix));
  return place === -1 ? urgent.length : place;
}

/** Returns 'fine' if no replay is needed, the reason if none is possible, and undefined otherwise. */
async function withoutReplay(
  { workflowService, options: { namespace } }: Client,
  execution: OpenRun,
  codeId: string,
  { historyBytes }: ReplayLimits,
): Promise<string | undefined> {
  const { workflowExecutionInfo: info } = await workflowService.describeWorkflowExecution({
    namespace,
    execution,
  });
  if (info?.mostRecentWorkerVersionStamp?.buildId?.endsWith(codeId)) return 'fine';
  const bytes = Number(info?.historySizeBytes ?? 0);
  if (bytes <= historyBytes) return undefined;
  return `its history of ${sizeOf(bytes)} is too large to replay at startup`;
}

/** Distinguishes incompatible code from a task that timed out on a busy machine. */
function isIncompatibleCode(error: Error): boolean {
  if (error instanceof DeterminismViolationError) return true;
  return /workflow task failure/.test(error.message) && !/timed out/i.test(error.message);
}
