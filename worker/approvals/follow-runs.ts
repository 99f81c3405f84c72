import type { Client } from '@temporalio/client';
import { hasEnded } from '../../activities/engine/temporal/executions.ts';
import { describeRun } from '../../domain/approvals/pause-reading.ts';
import { recoveryWorkflowId } from '../../domain/run/run.ts';
import { sleepUnlessAborted } from '../../lib/wait.ts';
import { belongsTo, verifyFor, watchdogIds } from './authorize.ts';
import type { Receipt } from './receipts.ts';
import type { Verifier } from './verify-approval.ts';

const INTERVAL_MS = 15_000;

/** Keeps the receipts of these clusters up to date until the signal aborts. */
export async function followRuns(
  verifier: Verifier,
  client: Client,
  clusters: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    // After an error, the next round tries again. Each change is verified regardless.
    await client.withAbortSignal(signal, () => updateReceipts(verifier, client, clusters)).catch(() => {});
    await sleepUnlessAborted(INTERVAL_MS, signal);
  }
}

export async function updateReceipts(
  verifier: Verifier,
  client: Client,
  clusters: readonly string[],
): Promise<void> {
  const receipts = (await verifier.receipts.list()).filter(({ plan }) => clusters.includes(plan.cluster));
  for (const receipt of receipts) await spendIfEnded(verifier, client, receipt);
  // Another worker may make a run's first changes, and this one may get the next change days later. By then, the
  // approval would have expired for this worker, or Temporal would have deleted the history.
  for await (const execution of client.workflow.list({ query: executing })) {
    const cluster = execution.workflowId.split('/')[1] ?? '';
    if (!clusters.includes(cluster) || receipts.some((one) => belongsTo(one, cluster, execution))) continue;
    await verifyFor(verifier, client, cluster, execution).catch(() => {});
  }
}

const executing = `ExecutionStatus = 'Running' AND (RunbookPhase IN ('acting', 'verifying', 'blocked') OR WorkflowType IN ('OldMemberGuard', 'ReplacedMasterGuard'))`;

async function spendIfEnded(
  { receipts }: Verifier,
  client: Client,
  { run, ...receipt }: Receipt,
): Promise<void> {
  const { plan } = receipt;
  if (run !== undefined) {
    // A run that is not found may belong to another Temporal server, whose worker shares the directory.
    const described = await describeRun(client.workflow, recoveryWorkflowId(plan.cluster), run);
    if (!described || !(hasEnded(described) || described.status.name === 'CONTINUED_AS_NEW')) return;
  }
  const watchdogs = await Promise.all(watchdogIds(plan).map((id) => describeRun(client.workflow, id)));
  const isWatched = watchdogs.some((watchdog) => watchdog && !hasEnded(watchdog));
  const isUnknown = run === undefined && watchdogs.every((watchdog) => !watchdog);
  if (!isWatched && !isUnknown) await receipts.spend(receipt);
  else if (run !== undefined) await receipts.save(receipt);
}
