import { incidentWorkflowId } from '../../domain/incidents/incident.ts';
import {
  alertsResolvedSignal,
  calledAgainSignal,
  type HealthCheckInput,
  incidentSignal,
  recoveryWorkflowId,
  triggeredCheckId,
} from '../../workflows/messages.ts';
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

/** The open recovery and the open incident both recheck the cluster. Neither has to exist. */
export async function notifyAlertsResolved(
  session: Session,
  cluster: string,
  alerts: string[],
): Promise<void> {
  const { workflow } = session.client;
  const attempt = { place: session.place, cluster, doing: `report the resolved alerts of ${cluster}` };
  const ifOpen = (signal: () => Promise<void>) =>
    withinDeadline(session, signal).catch((error: unknown) => {
      if (!hasName(error, 'WorkflowNotFoundError')) throw error;
    });
  await translated(attempt, () =>
    Promise.all([
      ifOpen(() => workflow.getHandle(recoveryWorkflowId(cluster)).signal(alertsResolvedSignal, alerts)),
      ifOpen(() => workflow.getHandle(incidentWorkflowId(cluster)).signal(incidentSignal, { recheck: true })),
    ]),
  );
}
