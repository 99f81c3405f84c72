import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { Client, Connection } from '@temporalio/client';
import { defaultPayloadConverter } from '@temporalio/common';
import { createClusterLock } from '../../../../activities/engine/lock/cluster-lock.ts';
import { openEncryption } from '../../../../client/rescue/encryption/encryption.ts';
import { databaseOf, listRescues, receiptDirectoryOf } from '../../../../client/rescue/state.ts';
import { hasRunEnded } from '../../../../client/rescue/worker.ts';
import { unreadable } from '../../../../domain/approvals/input.ts';
import { nodeRunId, recoveryWorkflowId } from '../../../../domain/run/run.ts';
import { decodePayload } from '../../../../lib/payloads.ts';
import { terminalProgress } from '../../../../lib/progress.ts';
import { authorize } from '../../../../worker/approvals/authorize.ts';
import { openReceipts } from '../../../../worker/approvals/receipts.ts';
import { workflowBundle } from '../../../../worker/bundle.ts';
import { needsSignedApproval } from '../../../../worker/interceptors/approval-guard.ts';
import { resolveTemporalBinary } from '../../../../worker/local-server/binary.ts';
import { startTemporalServer } from '../../../../worker/local-server/server.ts';
import { replayOpenRuns } from '../../../../worker/upgrade/replay-open-runs.ts';
import { clusterWith, fakeNode } from '../../../activities/support/fakes/node.ts';
import { stateIn } from '../../../client/rescue/support/state.ts';
import { storingReleases, unpackStored } from '../../../support/stored.ts';
import { installQuietRuntime } from '../../support/temporal.ts';
import { testInventory } from '../../support/workers.ts';

for (const release of storingReleases)
  describe(`An unfinished rescue of release ${release}`, () => {
    const home = mkdtempSync(join(tmpdir(), 'cpr-stored-'));
    before(() => unpackStored(release, 'rescue-state', home));
    after(() => rmSync(home, { recursive: true }));
    const find = async () => (await listRescues({ XDG_STATE_HOME: home }))[0]!;

    it('is found with every field of its record', async () => {
      const { directory, record } = await find();
      assert.partialDeepStrictEqual(record, JSON.parse(readFileSync(join(directory, 'rescue.json'), 'utf8')));
      assert.equal(record.isRepairing, true);
    });

    it('still holds its lock on the master, and keeps others out', async (t) => {
      const { record } = await find();
      const node = fakeNode(t, 'master-0');
      await unpackStored(release, 'master', node.root);
      const access = { cluster: clusterWith('master-0'), transport: node.transport };
      const check = (id: string) =>
        createClusterLock(access, { kind: 'rescue', id, description: '' }).check();
      assert.partialDeepStrictEqual(await check(record.lockId), [{ state: 'own' }]);
      assert.partialDeepStrictEqual(await check('other'), [{ state: 'held', holder: 'a rescue by ada' }]);
    });

    it('resumes without a new approval, and accepts only the plain payloads that it had', async (t) => {
      const { directory, record } = await find();
      const state = stateIn(directory, record);
      const encryption = await openEncryption(state);
      assert.equal(encryption.hasPlainRuns, true);
      const binary = await resolveTemporalBinary({ progress: terminalProgress() });
      const dbFile = databaseOf(state);
      const server = await startTemporalServer({ binary, dbFile, durable: false, headless: true });
      t.after(() => server.stop());
      await encryption.migrate(server.address);

      // This is the next command, which must not migrate what another user has added in the meantime.
      const connection = await Connection.connect({ address: server.address });
      t.after(() => connection.close());
      const execution = { workflowId: recoveryWorkflowId(record.name), runId: record.approved.at(-1)! };
      const { workflowId, runId } = execution;
      await new Client({ connection }).workflow.getHandle(workflowId).signal('stray', 'added later');
      const { dataConverter, migrate } = await openEncryption(state);
      await migrate(server.address);
      const client = new Client({ connection, dataConverter });
      const added = defaultPayloadConverter.toPayload('added later');
      assert.deepEqual(await decodePayload(client, workflowId, added), unreadable);

      assert.equal((await client.workflow.getHandle(workflowId, runId).describe()).status.name, 'RUNNING');
      installQuietRuntime();
      const limits = { withinMs: Infinity, historyBytes: Infinity };
      const { fine, ...others } = await replayOpenRuns(client, await workflowBundle(), 'other code', limits);
      assert.deepEqual(others, { stuck: [], unknown: [] });
      assert.ok(fine > 0);

      const receipts = await openReceipts(receiptDirectoryOf(state), assert.fail);
      const verifier = { inventory: testInventory([record.name]), receipts, now: Date.now };
      // The run is blocked at its last activity, which a retry schedules again.
      const { events } = await client.workflow.getHandle(workflowId, runId).fetchHistory();
      const last = events!.flatMap((event) => event.activityTaskScheduledEventAttributes ?? []).at(-1)!;
      const input = await decodePayload(client, workflowId, last.input!.payloads![0]);
      const request = { cluster: record.name, execution, activity: last.activityType!.name!, input };
      assert.ok(needsSignedApproval(request.activity));
      assert.equal(await authorize(verifier, client, request), undefined);
    });

    it('loses its plain runs once nothing is unfinished', async () => {
      const { directory, record } = await find();
      const state = stateIn(directory, { ...record, isRepairing: false, planned: undefined });
      assert.equal((await openEncryption(state)).hasPlainRuns, false);
      assert.deepEqual(
        readdirSync(directory).filter((name) =>
          /^(temporal\.db(-\w+)?|plain-payloads|approvals)$/.test(name),
        ),
        [],
      );
      assert.equal(hasRunEnded(state.record, nodeRunId(record.approved[0]!)), true);
      assert.equal(hasRunEnded(record, nodeRunId(record.approved[0]!)), false);
    });
  });
