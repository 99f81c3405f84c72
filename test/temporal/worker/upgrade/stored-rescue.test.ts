import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { Client, Connection } from '@temporalio/client';
import { Worker } from '@temporalio/worker';
import { createClusterLock } from '../../../../activities/engine/lock/cluster-lock.ts';
import { listRescues } from '../../../../client/rescue/state.ts';
import { recoveryWorkflowId } from '../../../../domain/run/run.ts';
import { terminalProgress } from '../../../../lib/progress.ts';
import { workflowBundle } from '../../../../worker/bundle.ts';
import { resolveTemporalBinary } from '../../../../worker/local-server/binary.ts';
import { startTemporalServer } from '../../../../worker/local-server/server.ts';
import { clusterWith, fakeNode } from '../../../activities/support/fakes/node.ts';
import { storingReleases, unpackStored } from '../../../support/stored.ts';
import { installQuietRuntime } from '../../support/temporal.ts';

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

    it('has an open run in its database, which replays', async (t) => {
      const { directory, record } = await find();
      const binary = await resolveTemporalBinary({ progress: terminalProgress() });
      const dbFile = join(directory, 'temporal.db');
      const server = await startTemporalServer({ binary, dbFile, durable: false, headless: true });
      t.after(() => server.stop());
      const connection = await Connection.connect({ address: server.address });
      t.after(() => connection.close());
      const workflowId = recoveryWorkflowId(record.name);
      const run = new Client({ connection }).workflow.getHandle(workflowId, record.approved.at(-1));
      assert.equal((await run.describe()).status.name, 'RUNNING');
      installQuietRuntime();
      const options = { workflowBundle: await workflowBundle() };
      await Worker.runReplayHistory(options, await run.fetchHistory(), workflowId);
    });
  });
