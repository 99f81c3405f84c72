import type { Check } from '../../domain/check.ts';
import { formatDuration } from '../../domain/text.ts';
import type { AccessCheckInput } from '../../workflows/messages.ts';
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
    checkAccess: (cluster, options) => checkAccess(session, cluster, options),
  };
}

function checkAccess(session: Session, cluster: string, options: WaitOptions): Promise<Check[]> {
  const input: AccessCheckInput = { cluster };
  const attempt = { place: session.place, cluster, doing: `check access to ${cluster}` };
  const start = {
    workflowId: `doctor/${cluster}/${crypto.randomUUID().slice(0, 8)}`,
    args: [input],
    // The client stops waiting by then.
    workflowExecutionTimeout: options.timeoutMs + 5000,
    staticSummary: `Check the worker's access to ${cluster} (read-only)`,
  };
  return translated(attempt, () =>
    startAndWait(session, 'AccessCheck', start, options, {
      what: `No worker responded within ${formatDuration(options.timeoutMs)}.`,
      next: 'The worker may have just stopped, or may be an older version that does not support this check. Restart the worker.',
    }),
  );
}
