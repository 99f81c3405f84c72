import assert from 'node:assert/strict';
import { it, type TestContext } from 'node:test';
import { inspectEtcd, readFromEtcd } from '../../../activities/etcd-quorum-restore/inspect.ts';
import { fakeApi, type FakeResponse } from '../support/fakes/api.ts';
import { clusterWith } from '../support/fakes/node.ts';
import { preparedMaster } from './master.ts';

/** The recheck before a step of a restore, on a master where etcd is not running. */
async function recheck(t: TestContext, response: FakeResponse) {
  const { kubeconfig } = await fakeApi(t, () => response);
  const { transport } = preparedMaster(t);
  const access = { cluster: clusterWith('master-1', kubeconfig), transport, signal: t.signal };
  const { masters, apiReads } = await inspectEtcd(access, { scope: 'data', runId: 'observe' });
  return { listening: masters.map(({ seen }) => seen.known && seen.value.listening), apiReads };
}

it('a recheck notices an API that reads from an etcd elsewhere', async (t) => {
  const body = { kind: 'Node', apiVersion: 'v1', metadata: { name: 'master-1' } };
  assert.deepEqual(await recheck(t, { body }), { listening: [false], apiReads: true });
});

it('a recheck keeps its result when it stops waiting for an API without etcd', async (t) => {
  assert.deepEqual(await recheck(t, 'hang'), { listening: [false], apiReads: false });
});

function notFound(name: string): FakeResponse {
  return { status: 404, body: { kind: 'Status', reason: 'NotFound', details: { kind: 'nodes', name } } };
}

it('an API without the Node of any master does not show quorum elsewhere', async (t) => {
  assert.deepEqual(await recheck(t, notFound('master-1')), { listening: [false], apiReads: false });
});

it('the API reads from etcd although the first master has no Node', async (t) => {
  const { kubeconfig } = await fakeApi(t, ({ path }) =>
    path.endsWith('/master-1') ? { body: { kind: 'Node' } } : notFound('master-0'),
  );
  const cluster = clusterWith('master-1', kubeconfig);
  cluster.masters = { 'master-0': { address: '10.0.0.11' }, ...cluster.masters };
  assert.equal(await readFromEtcd({ cluster, transport: {}, signal: t.signal }), true);
});

it("a proxy's error page is not a response from etcd", async (t) => {
  const { kubeconfig } = await fakeApi(t, () => ({ status: 404, body: 'no such route' }));
  const cluster = clusterWith('master-1', kubeconfig);
  await assert.rejects(readFromEtcd({ cluster, transport: {}, signal: t.signal }), /404/);
});
