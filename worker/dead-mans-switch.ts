import { Client } from '@temporalio/client';
import { messageOf } from '../activities/common/failure.ts';
import { deliver } from '../activities/engine/notify/deliver.ts';
import { shortListOf } from '../domain/text.ts';
import { sleepUnlessAborted } from '../lib/wait.ts';
import type { WorkersOptions } from './run-worker.ts';
import { type Checks, createCheckResultReader } from './temporal/check-results.ts';

const EVERY_MS = 30_000;
/** Extra time for a slow check, in addition to the one missed check that is tolerated. */
const GRACE_MS = 60_000;

type Options = Pick<WorkersOptions, 'inventory' | 'connection' | 'namespace'> & {
  logger: Record<'info' | 'warn', (line: string) => unknown>;
};

/**
 * Calls the inventory's `heartbeat` URL for as long as scheduled checks complete. It covers the clusters of other
 * workers too, because this worker's calls would otherwise hide their outage.
 */
export async function sendHeartbeats(
  { inventory, connection, namespace, logger }: Options,
  signal: AbortSignal,
  everyMs = EVERY_MS,
): Promise<void> {
  const { heartbeat: file } = inventory;
  if (file === undefined) return;
  const client = new Client({ connection, namespace });
  const clusters = new Set(Object.keys(inventory.clusters));
  const read = createCheckResultReader();
  const beat = async () => {
    const checks = await client.withDeadline(Date.now() + EVERY_MS, () => read(client, clusters));
    const reason = reasonToWithhold(checks, Date.now());
    if (reason === undefined)
      await deliver({ kind: 'json', file }, () => [{ event: 'heartbeat' }], { signal });
    return reason;
  };
  let logged: string | undefined = '';
  while (!signal.aborted) {
    const reason = await beat().catch(messageOf);
    if (reason !== logged && !signal.aborted) {
      if (reason === undefined) logger.info('Sending heartbeats');
      else logger.warn(`No heartbeat was sent: ${reason}`);
    }
    logged = reason;
    await sleepUnlessAborted(everyMs, signal);
  }
}

/**
 * Returns why the heartbeat must not be sent, if a scheduled check is overdue. A check that finds a fault counts as
 * completed. A check that could not observe the cluster at all, and so reports a duration of zero, does not.
 */
export function reasonToWithhold(checks: Map<string, Checks>, now: number): string | undefined {
  const scheduled = [...checks].filter(([, { everyMs, hasStarted }]) => everyMs > 0 && hasStarted);
  if (scheduled.length === 0) return 'no scheduled health check is running. Run `cpr schedule list`';
  const overdue = scheduled.flatMap(([cluster, { everyMs, newest }]) =>
    newest && newest.cost.milliseconds > 0 && now - Date.parse(newest.at) <= 2 * everyMs + GRACE_MS
      ? []
      : cluster,
  );
  if (overdue.length === 0) return undefined;
  return `the health checks of ${shortListOf(overdue)} are not completing. Run \`cpr doctor\``;
}
