import type { Gateway, RunSummary } from '../gateway.ts';
import { stateOf } from '../runs/find-run.ts';

/** A reset terminates a run and continues it under a new run ID. To the caller, it is still the same recovery. */
export async function followReset(gateway: Gateway, run: RunSummary): Promise<RunSummary> {
  if (run.status !== 'TERMINATED') return run;
  const newest = await gateway.newestRun(run.cluster);
  if (newest?.status !== 'RUNNING' && newest?.status !== 'COMPLETED') return run;
  const { firstRun } = await stateOf(gateway, newest);
  return firstRun === run.runId ? newest : run;
}
