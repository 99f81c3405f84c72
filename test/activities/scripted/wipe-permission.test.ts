import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { MockActivityEnvironment } from '@temporalio/testing';
import { createRepairActivities } from '../../../activities/scripted/repair-activities.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { fakeApi } from '../support/fakes/api.ts';
import { clusterWith } from '../support/fakes/node.ts';
import { healthyOutput, stubTransport } from '../support/stub-transport.ts';

const names = ['master-0', 'master-1', 'master-2'];
const action = { step: 'wipe', node: 'master-1', title: '', timeoutSeconds: 60, script: 'wipe-storage.sh' };

/** Runs the step on master-1, and returns whether the script was permitted to wipe. */
async function isPermitted(t: TestContext, changes: Record<string, Record<string, string>>) {
  const ready = { status: { conditions: [{ type: 'Ready', status: 'True' }] } };
  const api = await fakeApi(t, ({ path }) => {
    if (path === '/version') return { body: { gitVersion: 'v1.34.4' } };
    return { body: path.startsWith('/api/v1/nodes/') ? ready : { items: [] } };
  });
  const masters = Object.fromEntries(names.map((name, index) => [name, { address: `192.0.2.${index + 1}` }]));
  const cluster = { ...clusterWith('master-1', api.kubeconfig), masters };
  let hasInput = false;
  const transport = stubTransport(async ({ node, script, input }) => {
    if (script !== action.script) return healthyOutput({ nodeName: node, ...changes[node] });
    hasInput = Boolean(input);
    return input ? { output: 'wiped' } : { needsInput: 'yes' };
  });
  const { runRepairScript } = createRepairActivities({
    inventory: () => cluster,
    transportOf: () => transport,
  });
  const input = { cluster: 'fake', node: 'master-1', runId: 'r1', scripts: scriptHashes(), action };
  await new MockActivityEnvironment()
    .run(runRepairScript, { ...input, mode: 'run' as const })
    .catch((error: { type?: string }) => assert.equal(error.type, 'PreconditionFailed'));
  return hasInput;
}

describe('the activity that wipes the storage checks the other masters itself', () => {
  const [etcdDown, apiDown] = [{ 'health.etcd.code': '503' }, { 'health.api.code': '500' }];
  for (const [when, changes, expected] of [
    ['only the target is unhealthy', { 'master-1': { ...etcdDown, ...apiDown } }, true],
    ['another etcd member is unhealthy', { 'master-2': etcdDown }, false],
    ['another API server is unhealthy', { 'master-0': apiDown }, false],
    ['another master cannot be inspected', { 'master-0': { disk: 'garbled' } }, false],
  ] as const)
    it(`and ${expected ? 'wipes' : 'refuses'} if ${when}`, async (t) =>
      assert.equal(await isPermitted(t, changes), expected));
});
