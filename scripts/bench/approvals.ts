import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { injectFault } from '../../activities/simulator/practice.ts';
import { poll } from '../../lib/wait.ts';
import { type KeyRing, keyRing } from '../../test/support/approvals/signing-keys.ts';
import { sendResponse } from '../../test/temporal/support/approvals/commands.ts';
import { signedResponse } from '../../test/temporal/support/approvals/signed-approvals.ts';
import {
  type Recovery,
  startRecovery,
  untilApprovalRequest,
} from '../../test/temporal/support/recoveries.ts';
import { startTestTemporal } from '../../test/temporal/support/temporal.ts';
import { spawnWorker } from '../../test/temporal/support/worker-process.ts';
import { allowedChanges } from '../../worker/approvals/allowed-changes.ts';
import { openReceipts } from '../../worker/approvals/receipts.ts';
import { verifyApproval } from '../../worker/approvals/verify-approval.ts';
import { loadInventory } from '../../worker/config/inventory.ts';

const RUNS = 20;
/** An hour, at the default interval. */
const RECHECKS = 60;

/** Times are in milliseconds. */
export interface ApprovalTimes {
  /** From the start of a new worker's process until every waiting run answers a query. */
  resume: number;
  bytesPerRecheck: number;
  /** The median time that a worker takes to verify an approval before a run's first change. */
  verification: number;
  /** The median time of a bare call to Temporal, as a baseline. */
  call: number;
}

/** Lets runs on practice clusters wait for signed approvals, kills their worker, and then verifies their approvals. */
export async function measureApprovals(
  say: (text: string) => void,
  signal: AbortSignal,
): Promise<ApprovalTimes> {
  await using cleanup = new AsyncDisposableStack();
  const { path: directory } = cleanup.use(await mkdtempDisposable(join(tmpdir(), 'cpr-bench-')));
  const keys = cleanup.adopt(keyRing(), (ring) => ring.remove());
  const temporal = cleanup.adopt(await startTestTemporal(), (one) => one.close());
  const names = Array.from({ length: RUNS }, (_, index) => `simulated-${index}`);
  const config = await writeInventory(directory, names, keys, signal);
  const env = { CPR_CONFIG: config, TEMPORAL_ADDRESS: temporal.server.address, XDG_STATE_HOME: directory };
  const entry = join(import.meta.dirname, 'approvals-worker.ts');
  const start = async (more = {}) =>
    cleanup.adopt(await spawnWorker({ entry, env: { ...env, ...more } }), (one) => one.kill());

  say(`Letting ${RUNS} runs recheck their plans ${RECHECKS} times.`);
  const first = await start({ BENCH_RECHECK_MS: '500' });
  const runs = await Promise.all(names.map((cluster) => startRecovery(temporal, { cluster })));
  for (const run of runs) await untilApprovalRequest(run);
  const sizeOf = async () => (await runs[0]!.describe()).historySize ?? 0;
  const before = await sizeOf();
  const waits = { everyMs: 5000, timeoutMs: 1_800_000, signal };
  for (const run of runs) await poll(async () => (await rechecksOf(run)) >= RECHECKS, waits);
  await first.kill();
  const bytesPerRecheck = ((await sizeOf()) - before) / (await rechecksOf(runs[0]!));

  say('Starting a new worker.');
  const began = performance.now();
  const second = await start();
  // A query is answered only after the run has been replayed.
  await Promise.all(runs.map((run) => untilApprovalRequest(run)));
  const resume = performance.now() - began;

  say('Verifying their approvals.');
  const inventory = await loadInventory(config);
  const verifier = { inventory, receipts: await openReceipts(join(directory, 'bench'), say), now: Date.now };
  for (const run of runs)
    await sendResponse(run, signedResponse(await untilApprovalRequest(run), { keys, by: 'anna' }));
  await second.kill();
  const verification = await medianMs(runs, async ({ firstExecutionRunId: run }, index) => {
    const result = await verifyApproval(verifier, temporal.client, {
      cluster: names[index]!,
      run,
      caller: 'run',
    });
    if ('refused' in result) throw new Error(result.refused);
    allowedChanges(result.receipt.plan, 'run');
  });
  return { resume, bytesPerRecheck, verification, call: await medianMs(runs, (run) => run.describe()) };
}

async function writeInventory(
  directory: string,
  names: string[],
  keys: KeyRing,
  signal: AbortSignal,
): Promise<string> {
  keys.make('anna');
  const approvers = { allowedSigners: keys.write('allowed_signers', `anna ${keys.publicKey('anna')}\n`) };
  const clusters: Record<string, object> = {};
  for (const name of names) {
    const path = join(directory, `${name}.db`);
    await injectFault({ path, signal }, 'kubelet-anonymous');
    clusters[name] = { simulated: path, approvals: 'signed', approvers };
  }
  const file = join(directory, 'clusters.yaml');
  await writeFile(file, stringify({ clusters }));
  return file;
}

async function rechecksOf(run: Recovery): Promise<number> {
  const { events } = await run.fetchHistory();
  const attempts = (events ?? []).map((event) => event.activityTaskStartedEventAttributes?.attempt ?? 0);
  // The first plan takes three activities.
  return attempts.reduce((sum, count) => sum + count, -3);
}

async function medianMs(
  runs: Recovery[],
  work: (run: Recovery, index: number) => Promise<unknown>,
): Promise<number> {
  const times: number[] = [];
  for (const [index, run] of runs.entries()) {
    const began = performance.now();
    await work(run, index);
    times.push(performance.now() - began);
  }
  return times.toSorted((one, other) => one - other)[Math.floor(times.length / 2)]!;
}

export function approvalsTable({ resume, bytesPerRecheck, verification, call }: ApprovalTimes): string {
  return [
    `Verifying an approval      ${verification.toFixed(0)} ms (${(verification / call).toFixed(0)} x one call to Temporal)`,
    `Resuming ${RUNS} waiting runs   ${(resume / 1000).toFixed(1)} s`,
    `History for each recheck   ${(bytesPerRecheck / 1000).toFixed(1)} kB`,
  ].join('\n');
}
