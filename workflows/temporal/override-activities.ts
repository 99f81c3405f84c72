import { ActivityCancellationType, proxyActivities } from '@temporalio/workflow';
import type { Activities } from '../../activities/contract.ts';
import { clusterQueue } from '../messages.ts';
import { nonRetryableErrorTypes } from './activities.ts';

/** An attempt makes a few calls of at most five seconds each. A longer attempt is stuck and must not act late. */
const attemptTimeouts = { startToCloseTimeout: '20s', heartbeatTimeout: '5s' } as const;

/** Temporary override activities, on the cluster's queue. `patient` retries indefinitely. */
export function overrideActivities(cluster: string) {
  const taskQueue = clusterQueue(cluster);
  return {
    brief: proxyActivities<Activities>({
      ...attemptTimeouts,
      taskQueue,
      retry: {
        initialInterval: '1s',
        maximumInterval: '5s',
        maximumAttempts: 10,
        nonRetryableErrorTypes,
      },
    }),
    patient: proxyActivities<Pick<Activities, 'restoreLease'>>({
      ...attemptTimeouts,
      taskQueue,
      retry: { initialInterval: '1s', maximumInterval: '10s' },
    }),
  };
}

/** May run as long as the longest override. If the worker is killed, another one continues. */
export const ownerWatch = proxyActivities<Pick<Activities, 'awaitRunOver'>>({
  startToCloseTimeout: '2h',
  heartbeatTimeout: '5s',
  cancellationType: ActivityCancellationType.TRY_CANCEL,
  retry: { initialInterval: '1s', maximumInterval: '10s' },
});
