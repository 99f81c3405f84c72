import { upsertMemo } from '@temporalio/workflow';
import { statusFacts } from '../../domain/pages/run-summary.ts';
import { progressMemo, type ProgressMemo, progressOf } from '../../domain/run/progress.ts';
import type { RunState } from '../../domain/run/run.ts';
import { isSince050 } from '../temporal/patches.ts';

/** Copies the run's progress to its memo, if it has changed. Queries need a worker, and a memo does not. */
export function storeProgress(run: { state: RunState; storedProgress?: string }): void {
  if (!isSince050()) return;
  const { state } = run;
  const [text, progress] = [factsOf(state), progressOf(state)];
  const current = JSON.stringify(progress);
  if (current === run.storedProgress) return;
  run.storedProgress = current;
  // A finished run has a result, and lists of runs include every memo.
  const data: ProgressMemo | null = state.outcome ? null : { at: new Date().toISOString(), progress };
  upsertMemo({ [progressMemo.text]: text, [progressMemo.data]: data });
}

/** A rendering error must never stop a recovery. */
function factsOf(state: RunState): Record<string, string> {
  try {
    return statusFacts(state);
  } catch {
    return { State: state.phase };
  }
}
