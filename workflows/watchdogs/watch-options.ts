import { type ActivityOptions, workflowInfo } from '@temporalio/workflow';
import { slowHeartbeats, upTo } from '../engine/procedure.ts';
import { labelled } from '../temporal/activities.ts';

const HOUR_MS = 3_600_000;

/** The options of one round of a watch, which lasts up to half an hour and may be repeated for weeks. */
export function watchOptions(summary: string): ActivityOptions {
  const { runStartTime, continuedFromExecutionRunId } = workflowInfo();
  const isOld = continuedFromExecutionRunId !== undefined || Date.now() - runStartTime.getTime() > HOUR_MS;
  return { ...labelled(summary), ...upTo(35), ...(isOld && slowHeartbeats) };
}
