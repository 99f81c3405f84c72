import { recoveries } from '../../../domain/runbooks.ts';
import type { Context } from '../../context.ts';
import { CommandFailure } from '../../failure.ts';
import type { Gateway } from '../../gateway.ts';
import { runbookFor } from '../../runs/runbook-for.ts';
import { printNote } from '../../terminal/output.ts';
import { showWaiting } from '../../terminal/show-waiting.ts';

/** A health check has a minute for each of its three looks, and makes them all where etcd has lost its quorum. */
const DIAGNOSIS_TIMEOUT_MS = 180_000;

/**
 * The runbook that `cpr recover` starts: that of the open recovery, or else the one that fits the findings. If none fits, or
 * the cluster cannot be diagnosed, it is one that looks for itself and says why it refuses.
 */
export async function chooseRunbook(
  context: Context,
  gateway: Gateway,
  cluster: string,
  { node, supersede }: { node?: string; supersede?: boolean },
): Promise<string> {
  const open = supersede ? undefined : await gateway.newestRun(cluster);
  const joined = open?.status === 'RUNNING' && recoveries.find(({ name }) => name === open.runbook);
  if (joined) return joined.name;
  const options = { timeoutMs: DIAGNOSIS_TIMEOUT_MS, signal: context.io.signal };
  try {
    const diagnosis = showWaiting(context, `Looking at ${cluster}`, () => gateway.diagnose(cluster, options));
    return runbookFor(await diagnosis, node);
  } catch (error) {
    if (!(error instanceof CommandFailure) || context.io.signal.aborted) throw error;
    printNote(context, `The cluster could not be diagnosed: ${error.message}`);
    return recoveries[0]!.name;
  }
}
