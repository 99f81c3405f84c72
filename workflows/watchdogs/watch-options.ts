import { type ActivityOptions, workflowInfo } from '@temporalio/workflow';
import { slowHeartbeats, upTo } from '../engine/procedure.ts';
import { labelled } from '../temporal/activities.ts';

const HOUR_MS = 3_600_000;

/** The activity options for one round of a watch. A round lasts up to half an hour, and rounds may repeat for weeks. */
export function watchOptions(summary: string): ActivityOptions {
  const { runStartTime, continuedFromExecutionRunId } = workflowInfo();
  const isOld = continuedFromExecutionRunId !== undefined || Date.now() - runStartTime.getTime() > HOUR_MS;
  return { ...labelled(summary), ...upTo(35), ...(isOld && slowHeartbeats) };
}
