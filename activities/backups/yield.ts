import { recoveryWorkflowId } from '../../domain/run/run.ts';
import { sleep } from '../../lib/wait.ts';
import { failure } from '../common/failure.ts';
import { describeRun, hasEnded } from '../engine/temporal/executions.ts';

const POLL_MS = 2000;

interface BackupTarget {
  cluster: string;
  /** The ID of the workflow that is open while the cluster is paused. */
  brake: string;
}

/** Runs `work` unless a recovery is running or the cluster is paused, and aborts it as soon as either begins. */
export async function unlessInterrupted<T>(
  target: BackupTarget,
  outer: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const interrupt = new AbortController();
  const signal = AbortSignal.any([outer, interrupt.signal]);
  const check = async () => {
    const reason = await reasonToYield(target);
    if (reason !== undefined) interrupt.abort(failure('BackupYielded', reason));
  };
  const watch = async () => {
    while (!signal.aborted) {
      await sleep(POLL_MS, signal);
      // Errors are ignored: while Temporal does not respond, no recovery can advance either.
      await check().catch(() => {});
    }
  };
  await check();
  watch().catch(() => {});
  try {
    signal.throwIfAborted();
    return await work(signal);
  } catch (error) {
    signal.throwIfAborted();
    throw error;
  } finally {
    interrupt.abort();
  }
}

/**
 * Returns why the backup must stop, if it must. A recovery that is waiting for approval is no reason, because that can
 * take hours, and a degraded cluster needs its backups most.
 */
async function reasonToYield({ cluster, brake }: BackupTarget): Promise<string | undefined> {
  const [recovery, pause] = await Promise.all([describeRun(recoveryWorkflowId(cluster)), describeRun(brake)]);
  if (pause && !hasEnded(pause)) return `${cluster} was paused`;
  if (!recovery || hasEnded(recovery)) return undefined;
  const [phase] = recovery.searchAttributes['RunbookPhase'] ?? [];
  return phase === 'waiting-for-approval' ? undefined : `${recovery.type} is running on ${cluster}`;
}
