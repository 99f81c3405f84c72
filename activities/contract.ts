import type { createAccessActivities } from './access/index.ts';
import type { createDecideActivities } from './engine/decide/index.ts';
import type { createNotifyActivities } from './engine/notify/notify.ts';
import type { createReportActivities } from './engine/reports/keep-report.ts';
import type { runHistoryActivities } from './engine/temporal/activities.ts';
import type { createClusterActivities } from './index.ts';
import type { ScriptedActivities } from './scripted/activities.ts';

/**
 * The activities that workflows call. Decision and run history activities run on the task queue `runbooks`. All others
 * run on the cluster's queue, where its credentials are. Those heartbeat every second, and Temporal retries them after
 * five seconds without a heartbeat.
 *
 * Errors are ApplicationFailures with a `type` from `activityErrorTypes`, which also defines whether they are retried.
 */
export type Activities = ClusterActivities &
  ScriptedActivities &
  ReturnType<typeof createAccessActivities> &
  ReturnType<typeof createNotifyActivities> &
  ReturnType<typeof createReportActivities> &
  ReturnType<typeof createDecideActivities> &
  typeof runHistoryActivities;

export type ClusterActivities = ReturnType<typeof createClusterActivities>;
