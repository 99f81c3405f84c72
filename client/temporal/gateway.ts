import { formatDuration, sentenceCase } from '../../domain/text.ts';
import { abortUpdate, reportQuery, resolveStepUpdate, supersedeUpdate } from '../../workflows/messages.ts';
import type { AccessOptions, DoctorGateway, Gateway } from '../gateway.ts';
import { backUp } from './backups.ts';
import { diagnose, gather, notifyAlertsResolved, requestHealthCheck } from './checks/health-checks.ts';
import { healthyChecks, latestCheckResult, listChecks } from './checks/latest-checks.ts';
import { backups, healthChecks, scheduleGateway } from './checks/schedules.ts';
import { checkTemporal } from './connection/check-temporal.ts';
import { connect, type ConnectOptions, type Session } from './connection/connect.ts';
import { translated } from './connection/errors.ts';
import { searchAttributeGateway } from './connection/search-attributes.ts';
import { missingWorkers } from './missing-workers.ts';
import { testNotifiers, undelivered } from './notifications.ts';
import { listRuns, openGuardIds, retainedWorkflowIds } from './runs/list-runs.ts';
import { startAndWait } from './runs/messaging.ts';
import { pauseGateway } from './runs/pauses.ts';
import {
  findRun,
  isOpen,
  queryRun,
  respond,
  resultOf,
  runWithId,
  send,
  stateOf,
  storedStateOf,
} from './runs/recoveries.ts';
import { startRecovery } from './runs/start-recovery.ts';
import { listWorkers, queueOf, queuesOf, requireWorkers, workerWait } from './workers.ts';

export async function openGateway(options: ConnectOptions): Promise<Gateway> {
  return gatewayOf(await connect(options));
}

export function gatewayOf(session: Session, forWorkers = workerWait): Gateway {
  return {
    place: session.place,
    async diagnose(cluster, options) {
      await requireWorkers(session, cluster, forWorkers, options.signal);
      return diagnose(session, cluster, options);
    },
    async gather(cluster, options) {
      if (options.check === undefined) await requireWorkers(session, cluster, forWorkers, options.signal);
      return gather(session, cluster, options);
    },
    missingWorkers: (clusters) => missingWorkers(session, clusters),
    checks: (cluster) => listChecks(session, cluster),
    healthyChecks: (count) => healthyChecks(session, count),
    latestCheckResult: (checks) => latestCheckResult(session, checks),
    async startRecovery(request, runbook) {
      await requireWorkers(session, request.cluster, forWorkers);
      return startRecovery(session, request, runbook);
    },
    async customRunbooks(cluster, options) {
      await requireWorkers(session, cluster, forWorkers, options.signal);
      return askWorker(session, 'ListRunbooks', cluster, options);
    },
    requestHealthCheck: (cluster, calledBy, alerts) => requestHealthCheck(session, cluster, calledBy, alerts),
    notifyAlertsResolved: (cluster, alerts) => notifyAlertsResolved(session, cluster, alerts),
    newestRun: (cluster) => findRun(session, cluster),
    runWithId: (cluster, runId) => runWithId(session, cluster, runId),
    recentRuns: (cluster) => listRuns(session, { cluster, limit: 20 }),
    openRuns: () => listRuns(session, { open: true, limit: Infinity }),
    runs: (filter) => listRuns(session, filter),
    retainedWorkflowIds: () => retainedWorkflowIds(session),
    openGuardIds: () => openGuardIds(session),
    state: (run) => stateOf(session, run),
    storedState: (run) => storedStateOf(session, run),
    result: (run) => resultOf(session, run),
    report: (run) => queryRun(session, run, reportQuery, 'query the report of'),
    respond: (run, response) => respond(session, run, response),
    resolve: (run, decision) => send(session, run, resolveStepUpdate, decision),
    abort: (run, request) => send(session, run, abortUpdate, request),
    supersede: (run, request) => send(session, run, supersedeUpdate, request),
    async testNotifiers(cluster, options) {
      await requireWorkers(session, cluster, forWorkers, options.signal);
      return testNotifiers(session, cluster, options);
    },
    undelivered: (cluster) => undelivered(session, cluster),
    async backUp(cluster, options) {
      await requireWorkers(session, cluster, forWorkers, options.signal);
      return backUp(session, cluster, options);
    },
    pauses: pauseGateway(session),
    schedule: scheduleGateway(session, healthChecks),
    backupSchedule: scheduleGateway(session, backups),
    searchAttributes: searchAttributeGateway(session),
    isOpen: (workflowId) => isOpen(session, workflowId),
    doctor: doctorGateway(session),
    close: () => session.client.connection.close(),
  };
}

function doctorGateway(session: Session): DoctorGateway {
  return {
    checkTemporal: () => checkTemporal(session),
    workers: () => listWorkers(session),
    workersOf: async (cluster) => (await queueOf(session, cluster)).workers,
    queuesOf: (clusters) => queuesOf(session, clusters),
    checkAccess: (cluster, options) => askWorker(session, 'AccessCheck', cluster, options),
  };
}

const requests = {
  AccessCheck: { id: 'doctor', doing: 'check access to' },
  ListRunbooks: { id: 'runbooks', doing: 'list the custom runbooks of' },
};

/** Runs a read-only workflow that the cluster's worker answers. */
function askWorker<Result>(
  session: Session,
  type: keyof typeof requests,
  cluster: string,
  { others, ...options }: AccessOptions,
): Promise<Result> {
  const { id, doing } = requests[type];
  const attempt = { place: session.place, cluster, doing: `${doing} ${cluster}` };
  const start = {
    workflowId: `${id}/${cluster}/${crypto.randomUUID().slice(0, 8)}`,
    args: [{ cluster, others }],
    // The client stops waiting by then.
    workflowExecutionTimeout: options.timeoutMs + 5000,
    staticSummary: `${sentenceCase(attempt.doing)} (read-only)`,
  };
  return translated(attempt, () =>
    startAndWait(session, type, start, options, {
      what: `No worker responded within ${formatDuration(options.timeoutMs)}.`,
      next: 'The worker may have just stopped, or may be an older version that does not support this request. Restart the worker.',
    }),
  );
}
