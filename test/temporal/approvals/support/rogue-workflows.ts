import {
  ActivityFailure,
  ApplicationFailure,
  condition,
  defineUpdate,
  proxyActivities,
  setHandler,
} from '@temporalio/workflow';

export interface Call {
  queue: string;
  activity: string;
  input: unknown;
}

export const callUpdate = defineUpdate<string[], [Call[]]>('call');

/** Runs any activities that it is told to, in order, and returns `ran` or the error type for each. */
export async function Rogue(): Promise<void> {
  setHandler(callUpdate, async (calls) => {
    const results: string[] = [];
    for (const { queue, activity, input } of calls) {
      const activities = proxyActivities({
        taskQueue: queue,
        startToCloseTimeout: '1m',
        retry: { maximumAttempts: 1 },
      });
      try {
        await activities[activity]!(input);
        results.push('ran');
      } catch (error) {
        const cause = error instanceof ActivityFailure ? error.cause : error;
        results.push(cause instanceof ApplicationFailure ? `${cause.type}: ${cause.message}` : String(cause));
      }
    }
    return results;
  });
  await condition(() => false);
}
