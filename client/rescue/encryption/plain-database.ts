import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Client, Connection } from '@temporalio/client';
import { describeRun } from '../../../domain/approvals/pause-reading.ts';
import { recoveryWorkflowId } from '../../../domain/run/run.ts';
import { replaceFile } from '../../../lib/atomic-file.ts';
import { exists } from '../../../lib/files.ts';
import { withoutProxyOnLoopback } from '../../../lib/loopback.ts';
import { readApproval } from '../../../worker/approvals/read-approval.ts';
import { openReceipts } from '../../../worker/approvals/receipts.ts';
import { databaseOf, receiptDirectoryOf, type RescueState, unusable } from '../state.ts';
import { createCodec } from './codec.ts';
import { listPlainPayloads } from './plain-payloads.ts';

/**
 * Release 0.4.0 stored plain payloads and no receipts. Its database is kept only while work in it is unfinished, and
 * only the plain payloads that it had at the upgrade are accepted.
 */

function listOf({ directory }: RescueState): string {
  return join(directory, 'plain-payloads');
}

function remove(path: string): Promise<void> {
  return rm(path, { recursive: true, force: true }).catch(unusable);
}

/** Whether the database has runs of 0.4.0. A record gets its `keyId` once the database has been migrated. */
export async function hasPlainRuns(state: RescueState): Promise<boolean> {
  const isOld = state.record.keyId === undefined || (await exists(listOf(state)));
  return isOld && (await exists(databaseOf(state)));
}

/** The IDs of the plain payloads that are accepted, or undefined if the database must first be migrated. */
export async function readPlainPayloads(state: RescueState): Promise<string[] | undefined> {
  if (state.record.keyId === undefined) return undefined;
  return (await readFile(listOf(state), 'utf8').catch(unusable)).split('\n');
}

/** Deletes a database with runs of 0.4.0 once nothing needs it, because every user could read them from the server. */
export async function deletePlainRunsIfFinished(state: RescueState): Promise<void> {
  const { isRepairing, isWatching, planned, keyId } = state.record;
  // A plan that this version has shown must stay valid, or its digest could never be approved.
  const isNeeded = isRepairing || isWatching || (planned !== undefined && keyId !== undefined);
  if (await hasPlainRuns(state)) {
    if (isNeeded) return;
    if (planned) await state.update({ planned: undefined });
    await remove(receiptDirectoryOf(state));
    for (const suffix of ['', '-journal', '-wal', '-shm']) await remove(databaseOf(state) + suffix);
  }
  await remove(listOf(state));
}

/** Writes the receipts, then saves and returns the IDs of the plain payloads. No worker may be running yet. */
export async function migratePlainRuns(
  state: RescueState,
  { address, key }: { address: string; key: Uint8Array },
): Promise<string[]> {
  const connection = await Connection.connect({ address, channelArgs: withoutProxyOnLoopback(address) });
  try {
    const dataConverter = { payloadCodecs: [createCodec(key, () => true)] };
    const client = new Client({ connection, dataConverter });
    const ids = await listPlainPayloads(client);
    await writeReceipts(state, client);
    await replaceFile(listOf(state), ids.join('\n'), { mode: 0o600 });
    return ids;
  } finally {
    await connection.close();
  }
}

/** The signing keys of these approvals are gone, so the local record is the only proof, as it was for 0.4.0. */
async function writeReceipts(state: RescueState, client: Client): Promise<void> {
  const { name, approved, isRepairing } = state.record;
  const receipts = await openReceipts(receiptDirectoryOf(state), (sentence) => {
    throw new Error(sentence);
  });
  const workflowId = recoveryWorkflowId(name);
  for (const runId of approved) {
    if (!(await describeRun(client.workflow, workflowId, runId))) continue;
    const approval = await readApproval(client, { workflowId, runId }, () => 1);
    if (!approval || (await receipts.has(approval.nonce))) continue;
    await receipts.save({
      id: approval.nonce,
      plan: approval.plan,
      // An earlier run has ended or was discarded, so only its watchdogs may act.
      ...(isRepairing && runId === approved.at(-1) && { run: runId }),
      signers: [],
      verifiedAt: new Date().toISOString(),
    });
  }
}
