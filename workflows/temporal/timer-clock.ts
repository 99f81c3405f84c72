import type { WorkflowInterceptorsFactory } from '@temporalio/workflow';
import { getActivator } from '@temporalio/workflow/lib/global-attributes';

/**
 * Makes sure that the workflow time has reached a timer's end when the timer fires. If a query makes a worker load a
 * run, Temporal's SDK applies the newest events before their workflow task has started, with the time of the previous
 * task. The code would then find nothing due, and every later replay would decide otherwise. Setting the time is not a
 * public SDK API; test/crashes/killed-worker.test.ts covers it.
 */
export const interceptors: WorkflowInterceptorsFactory = () => ({
  outbound: [
    {
      startTimer(input, next) {
        const [activator, endsAt] = [getActivator(), Date.now() + input.durationMs];
        const advance = () => {
          activator.now = Math.max(activator.now, endsAt);
        };
        // Awaiting the timer here would delay its other continuations, and could reorder the commands of open runs.
        const fired = next(input);
        fired.then(advance, () => {});
        return fired;
      },
    },
  ],
});
