import type { NotifierKind, RunNotification } from '../../domain/notifications/notification.ts';
import { nodeRunId, type Phase } from '../../domain/run/run.ts';
import { describeRun, hasEnded, nodeRunIdOf } from '../temporal/executions.ts';
import { readIncident } from '../temporal/incident.ts';

/** The phase that a run stays in while the notification is still relevant. */
const phases: Partial<Record<RunNotification['event'], Phase | 'any'>> = {
  'approval-needed': 'waiting-for-approval',
  'decision-needed': 'blocked',
  paused: 'any',
};

/** Whether the run has stopped waiting, in which case a late notification would page someone needlessly. */
export async function hasStoppedWaiting({ event, run }: RunNotification): Promise<boolean> {
  const wanted = phases[event];
  if (!wanted || !run) return false;
  // If Temporal does not respond, an extra notification is better than none.
  const newest = await describeRun(run.workflowId).catch(() => undefined);
  if (!newest) return false;
  // After a reset, the recovery continues and counts as the same run.
  if (hasEnded(newest) || nodeRunIdOf(newest) !== nodeRunId(run.firstRun)) return true;
  const [phase] = newest.searchAttributes['RunbookPhase'] ?? [];
  return phase !== undefined && wanted !== 'any' && phase !== wanted;
}

/** Whether the fault has cleared since. The outcome of a run is still worth reading then, but must not page. */
export async function hasCleared(notice: RunNotification, kind: NotifierKind): Promise<boolean> {
  const { event, cluster, alerts: { trigger } = {} } = notice;
  if (trigger === undefined || !(event === 'finding' || (event === 'ended' && kind === 'pagerduty')))
    return false;
  const incident = await readIncident(cluster).catch(() => undefined);
  return incident?.memo.resolved?.includes(trigger) ?? false;
}
