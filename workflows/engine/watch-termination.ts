import { WorkflowExecutionAlreadyStartedError } from '@temporalio/common';
import { log, ParentClosePolicy, patched, startChild } from '@temporalio/workflow';
import type { TerminationWatchInput } from '../messages.ts';
import { describeFailure } from '../temporal/failures.ts';
import type { Run } from './run.ts';

/** Starts `TerminationWatch` once, if there is anyone to notify or a report to archive. Never delays the run. */
export function watchTermination(run: Run): void {
  const { notify: names = [], keepReports: keepReport } = run.policy;
  if (run.isWatched || run.request.dryRun || (names.length === 0 && !keepReport)) return;
  if (!patched('termination-watch')) return;
  run.isWatched = true;
  const { cluster, firstRun, workflow } = run.state;
  const input: TerminationWatchInput = { cluster, firstRun, names, ...(keepReport && { keepReport }) };
  startChild('TerminationWatch', {
    workflowId: `termination/${cluster}/${run.runId}`,
    args: [input],
    parentClosePolicy: ParentClosePolicy.REQUEST_CANCEL,
    staticSummary: `Report it if ${workflow} is terminated`,
  }).catch((error: unknown) => {
    // After a reset, the earlier watch is still running.
    if (error instanceof WorkflowExecutionAlreadyStartedError) return;
    log.warn(`A termination of this run would not be reported: ${describeFailure(error).message}`, {
      cluster,
    });
  });
}
