import {
  alertsResolvedSignal,
  calledAgainSignal,
  type HealthCheckInput,
  runbookQueue,
  triggeredCheckId,
} from '../../workflows/messages.ts';
import type { RunRef } from '../gateway.ts';
import type { Session } from './connect.ts';
import { translated } from './errors.ts';
import { withinDeadline } from './messaging.ts';

/** The running check may finish before the signal arrives; then a new one is started. */
const MAX_TRIES = 5;

/** Once this returns, the request is durable in Temporal and no longer depends on the caller. */
export async function requestHealthCheck(
  session: Session,
  cluster: string,
  calledBy: string,
): Promise<{ started: boolean }> {
  const attempt = { place: session.place, cluster, doing: `start a health check of ${cluster}` };
  return translated(attempt, async () => {
    for (let tries = 1; ; tries++) {
      if (await startCheck(session, cluster, calledBy)) return { started: true };
      try {
        const running = session.client.workflow.getHandle(triggeredCheckId(cluster));
        await withinDeadline(session, () => running.signal(calledAgainSignal));
        return { started: false };
      } catch (error) {
        if (!isGone(error) || tries === MAX_TRIES) throw error;
      }
    }
  });
}

/** Returns false if a check is already running. */
async function startCheck(session: Session, cluster: string, calledBy: string): Promise<boolean> {
  const input: HealthCheckInput = { cluster, propose: true, calledBy };
  try {
    await withinDeadline(session, () =>
      session.client.workflow.start('HealthCheck', {
        workflowId: triggeredCheckId(cluster),
        taskQueue: runbookQueue,
        args: [input],
        workflowIdConflictPolicy: 'FAIL',
        workflowIdReusePolicy: 'ALLOW_DUPLICATE',
        staticSummary: `Check ${cluster}, requested by ${calledBy}`.slice(0, 190),
      }),
    );
    return true;
  } catch (error) {
    if ((error as Error).name === 'WorkflowExecutionAlreadyStartedError') return false;
    throw error;
  }
}

export async function notifyAlertsResolved(session: Session, run: RunRef, alerts: string[]): Promise<void> {
  const attempt = { place: session.place, cluster: run.cluster, doing: `signal ${run.workflowId}` };
  const handle = session.client.workflow.getHandle(run.workflowId, run.runId);
  await translated(attempt, () =>
    // A run that has just finished does not need the signal.
    withinDeadline(session, () => handle.signal(alertsResolvedSignal, alerts)).catch((error: unknown) => {
      if (!isGone(error)) throw error;
    }),
  );
}

function isGone(error: unknown): boolean {
  return (error as Error).name === 'WorkflowNotFoundError';
}
