import {
  alertsResolvedSignal,
  calledAgainSignal,
  type HealthCheckInput,
  triggeredCheckId,
} from '../../workflows/messages.ts';
import type { RunRef } from '../gateway.ts';
import type { Session } from './connect.ts';
import { hasName, translated } from './errors.ts';
import { withinDeadline } from './messaging.ts';
import { startUnlessOpen } from './start-workflow.ts';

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
        if (!hasName(error, 'WorkflowNotFoundError') || tries === MAX_TRIES) throw error;
      }
    }
  });
}

/** Returns false if a check is already running. */
async function startCheck(session: Session, cluster: string, calledBy: string): Promise<boolean> {
  const runId = await withinDeadline(session, () =>
    startUnlessOpen(session, 'HealthCheck', {
      workflowId: triggeredCheckId(cluster),
      args: [{ cluster, propose: true, calledBy } satisfies HealthCheckInput],
      staticSummary: `Check ${cluster}, requested by ${calledBy}`.slice(0, 190),
    }),
  );
  return runId !== undefined;
}

export async function notifyAlertsResolved(session: Session, run: RunRef, alerts: string[]): Promise<void> {
  const attempt = { place: session.place, cluster: run.cluster, doing: `signal ${run.workflowId}` };
  const handle = session.client.workflow.getHandle(run.workflowId, run.runId);
  await translated(attempt, () =>
    // A run that has just finished does not need the signal.
    withinDeadline(session, () => handle.signal(alertsResolvedSignal, alerts)).catch((error: unknown) => {
      if (!hasName(error, 'WorkflowNotFoundError')) throw error;
    }),
  );
}
