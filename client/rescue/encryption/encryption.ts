import type { DataConverter } from '@temporalio/common';
import type { RescueState } from '../state.ts';
import { createCodec } from './codec.ts';
import { failureConverterPath } from './failure-converter.ts';
import { keyIdOf, readOrCreateKey } from './key.ts';
import {
  deletePlainRunsIfFinished,
  hasPlainRuns,
  migratePlainRuns,
  readPlainPayloads,
} from './plain-database.ts';
import { plainPayloadId } from './plain-payloads.ts';

/** Keeps the other users of this machine, who can all reach the embedded server, from reading or writing payloads. */
export interface Encryption {
  /** For every client and worker of the embedded server. */
  dataConverter: DataConverter;
  /** The database still has unencrypted runs of 0.4.0. */
  hasPlainRuns: boolean;
  /** Migrates a database of 0.4.0. Call it once the server runs, and before the worker starts. */
  migrate: (address: string) => Promise<void>;
}

/** Call this before the server starts, because it may delete the database. */
export async function openEncryption(state: RescueState): Promise<Encryption> {
  await deletePlainRunsIfFinished(state);
  const key = await readOrCreateKey(state);
  const saveKeyId = () => state.update({ keyId: keyIdOf(key) });
  const isOld = await hasPlainRuns(state);
  const listed = isOld ? await readPlainPayloads(state) : [];
  // Saved before the server creates a database, which would otherwise look like one of 0.4.0 after a crash.
  if (!isOld) await saveKeyId();
  let plain = new Set(listed);
  const codec = createCodec(key, (workflowId, payload) => plain.has(plainPayloadId(workflowId, payload)));
  return {
    dataConverter: { payloadCodecs: [codec], failureConverterPath },
    hasPlainRuns: isOld,
    async migrate(address) {
      if (listed) return;
      plain = new Set(await migratePlainRuns(state, { address, key }));
      await saveKeyId();
    },
  };
}
