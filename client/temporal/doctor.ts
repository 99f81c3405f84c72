import { formatDuration, sentenceCase } from '../../domain/text.ts';
import type { DoctorGateway, WaitOptions } from '../gateway.ts';
import { checkTemporal } from './check-temporal.ts';
import type { Session } from './connect.ts';
import { translated } from './errors.ts';
import { startAndWait } from './start-workflow.ts';
import { listWorkers, queueOf, queuesOf } from './workers.ts';

export function doctorGateway(session: Session): DoctorGateway {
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
export function askWorker<Result>(
  session: Session,
  type: keyof typeof requests,
  cluster: string,
  options: WaitOptions,
): Promise<Result> {
  const { id, doing } = requests[type];
  const attempt = { place: session.place, cluster, doing: `${doing} ${cluster}` };
  const start = {
    workflowId: `${id}/${cluster}/${crypto.randomUUID().slice(0, 8)}`,
    args: [{ cluster }],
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
