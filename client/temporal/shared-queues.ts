import type { ClustersByQueue } from '../../workflows/messages.ts';
import type { Session } from './connect.ts';
import { translated } from './errors.ts';
import { RESPONSE_TIMEOUT_MS } from './messaging.ts';
import { startAndWait } from './start-workflow.ts';

/** Spares a command from asking for each cluster, and lets `cpr serve` notice a changed inventory. */
const VALID_MS = 30_000;

const answers = new WeakMap<Session, { at: number; queues: Promise<ClustersByQueue> }>();

/** Asks a worker which clusters share a task queue. Its inventory decides that, not this machine's. */
export function sharedQueues(session: Session): Promise<ClustersByQueue> {
  const last = answers.get(session);
  if (last && performance.now() - last.at < VALID_MS) return last.queues;
  const queues = ask(session);
  answers.set(session, { at: performance.now(), queues });
  queues.catch(() => answers.delete(session));
  return queues;
}

function ask(session: Session): Promise<ClustersByQueue> {
  const start = {
    workflowId: `shared-queues/${crypto.randomUUID().slice(0, 8)}`,
    workflowExecutionTimeout: RESPONSE_TIMEOUT_MS + 2000,
    staticSummary: 'List the shared task queues (read-only)',
  };
  const timedOut = {
    what: "No worker reported the cluster's task queue in time.",
    next: 'Run `cpr doctor`. The worker may have just stopped, or be an older version that does not serve this cluster.',
  };
  return translated({ place: session.place, cluster: '', doing: 'list the shared task queues' }, () =>
    startAndWait(session, 'SharedQueues', start, { timeoutMs: RESPONSE_TIMEOUT_MS }, timedOut),
  );
}
