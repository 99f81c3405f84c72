import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { bundleWorkflowCode, DefaultLogger } from '@temporalio/worker';
import type { Activities } from '../../../activities/contract.ts';
import { simulate } from '../../simulator/simulator.ts';
import { brokenCluster } from '../../simulator/state.ts';
import { startRecovery } from '../support/recoveries.ts';
import { temporalActivities } from '../support/temporal-activities.ts';
import { startTestTemporal } from '../support/temporal.ts';
import { withWorker } from '../support/workers.ts';

test('a runbook of the registry runs without a workflow of its own', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-unnamed-'));
  t.after(() => rmSync(directory, { recursive: true }));
  const { code } = await bundleWorkflowCode({
    workflowsPath: join(import.meta.dirname, 'unnamed-workflows.ts'),
    payloadConverterPath: join(import.meta.dirname, '../../../workflows/payload-converter.ts'),
    logger: new DefaultLogger('ERROR'),
  });
  const codePath = join(directory, 'workflows.js');
  writeFileSync(codePath, code);
  const temporal = await startTestTemporal();
  t.after(() => temporal.close());
  const activities = { ...simulate(brokenCluster('lab')).activities, ...temporalActivities } as Activities;
  await withWorker(temporal, { activities, bundle: { codePath } }, async () => {
    const recovery = await startRecovery(temporal, { cluster: 'lab', dryRun: true });
    const { outcome, state } = await recovery.result();
    assert.equal(outcome.status, 'dry-run', outcome.sentence);
    assert.ok(state.plan?.steps.some(({ id }) => id === 'restart'));
  });
});
