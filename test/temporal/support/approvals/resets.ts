import { randomUUID } from 'node:crypto';
import type { KubeletAuthRecovery } from '../../../../workflows/kubelet-auth-recovery/workflow.ts';
import type { Recovery } from '../recoveries.ts';
import type { Recoveries } from '../served-clusters.ts';

type HistoryEvent = NonNullable<Awaited<ReturnType<Recovery['fetchHistory']>>['events']>[number];
type EventId = NonNullable<HistoryEvent['eventId']>;
type Point = (completedTasks: EventId[]) => EventId | undefined;

export const firstTask: Point = (tasks) => tasks[0];
export const lastTask: Point = (tasks) => tasks.at(-1);

/** Resets a run like `temporal workflow reset`: the server redelivers signals and updates. */
export async function reset(
  { temporal: { client } }: Pick<Recoveries, 'temporal'>,
  run: Pick<Recovery, 'workflowId' | 'firstExecutionRunId' | 'fetchHistory'>,
  pick: Point,
): Promise<Recovery> {
  const { workflowId, firstExecutionRunId } = run;
  const { events } = await run.fetchHistory();
  const tasks = (events ?? []).flatMap(({ eventId, workflowTaskCompletedEventAttributes }) =>
    workflowTaskCompletedEventAttributes && eventId ? [eventId] : [],
  );
  const resetting: Promise<{ runId?: string | null }> = client.workflowService.resetWorkflowExecution({
    namespace: 'default',
    workflowExecution: { workflowId, runId: firstExecutionRunId },
    reason: 'a test',
    requestId: randomUUID(),
    workflowTaskFinishEventId: pick(tasks)!,
  });
  const { runId } = await resetting;
  const handle = client.workflow.getHandle<typeof KubeletAuthRecovery>(workflowId, runId ?? undefined);
  return Object.assign(handle, { firstExecutionRunId });
}
