import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { createBudget } from '../../../../activities/connections/api/budget.ts';
import { connectKubernetes } from '../../../../activities/connections/api/kubernetes.ts';
import {
  listClusterOperators,
  listPoolsAsTable,
  readClusterVersionAsTable,
} from '../../../../activities/connections/objects/platform-reads.ts';
import { listNodes } from '../../../../activities/connections/objects/reads.ts';
import { fakeApi, type FakeCall, type FakeResponse, refused } from '../../support/fakes/api.ts';
import { table } from '../../support/fakes/tables.ts';

async function connect(t: TestContext, answer: (call: FakeCall) => FakeResponse) {
  const fake = await fakeApi(t, answer);
  const api = await connectKubernetes({ kubeconfig: fake.kubeconfig, budget: createBudget() });
  t.after(() => api.close());
  return { api, calls: fake.calls };
}

const operators = 'Name Version Available Progressing Degraded Since';
const healthy = (name: string) => [name, '4.16.21', 'True', 'False', 'False', '5d'];
const degraded = (name: string) => [name, '4.16.21', 'True', 'False', 'True', '5d'];
const fullObject = (name: string) => ({
  metadata: { name },
  status: { conditions: [{ type: 'Degraded', status: 'True', message: `why ${name} is degraded` }] },
});

describe('a brief list', { concurrency: 4 }, () => {
  it('makes one call when every object is healthy', async (t) => {
    const { api, calls } = await connect(t, () => table(operators, healthy('dns'), healthy('etcd')));
    const [dns, etcd] = await listClusterOperators(api);
    assert.deepEqual([dns?.metadata?.name, etcd?.metadata?.name], ['dns', 'etcd']);
    assert.equal(calls.length, 1);
    assert.equal(calls[0]?.query.get('includeObject'), 'None');
  });

  it('reads only unhealthy objects in full', async (t) => {
    const { api, calls } = await connect(t, ({ asTable }) =>
      asTable
        ? table(operators, healthy('dns'), degraded('etcd'))
        : { body: { items: [fullObject('etcd')] } },
    );
    const [, etcd] = await listClusterOperators(api);
    assert.equal(etcd?.status?.conditions?.[0]?.message, 'why etcd is degraded');
    assert.deepEqual(
      calls.map(({ query }) => query.get('fieldSelector')),
      [null, 'metadata.name=etcd'],
    );
  });

  it('omits an object that was deleted in the meantime', async (t) => {
    const { api } = await connect(t, ({ asTable }) =>
      asTable ? table(operators, healthy('dns'), degraded('etcd')) : { body: { items: [] } },
    );
    assert.equal((await listClusterOperators(api)).length, 1);
  });

  it('reads at most ten objects in full, and uses table rows for the rest', async (t) => {
    const names = Array.from({ length: 30 }, (_, number) => `operator-${number}`);
    const { api, calls } = await connect(t, ({ asTable, query }) =>
      asTable
        ? table(operators, ...names.map(degraded))
        : { body: { items: [fullObject(query.get('fieldSelector')?.split('=')[1] ?? '')] } },
    );
    const seen = await listClusterOperators(api);
    assert.equal(calls.length, 11);
    assert.equal(seen.length, 30);
    assert.ok(seen.every(({ status }) => status?.conditions?.some(({ type }) => type === 'Degraded')));
  });

  it('falls back to the full list when the columns are missing', async (t) => {
    const { api } = await connect(t, ({ asTable }) =>
      asTable ? table('Name Age', ['etcd', '5d']) : { body: { items: [fullObject('etcd')] } },
    );
    assert.equal((await listClusterOperators(api))[0]?.status?.conditions?.length, 1);
  });

  it('falls back to the full list when the server does not support tables', async (t) => {
    const { api, calls } = await connect(t, () => ({ body: { items: [fullObject('etcd')] } }));
    assert.equal((await listClusterOperators(api))[0]?.status?.conditions?.length, 1);
    assert.equal(calls.length, 1);
  });

  it('fails, instead of returning an empty list, when the server is unavailable', async (t) => {
    const { api } = await connect(t, () => refused(503, 'starting'));
    await assert.rejects(listClusterOperators(api), /starting/);
  });
});

describe('a table row', { concurrency: 4 }, () => {
  it('shows whether a node is ready or cordoned, and its role', async (t) => {
    const rows = [
      ['master-0', 'Ready', 'control-plane,master'],
      ['worker-0', 'Ready,SchedulingDisabled', 'worker'],
      ['worker-1', 'NotReady', 'worker'],
    ];
    const object = {
      metadata: { name: 'worker-1' },
      status: { conditions: [{ type: 'Ready', status: 'False' }] },
    };
    const { api } = await connect(t, ({ asTable }) =>
      asTable ? table('Name Status Roles', ...rows) : { body: { items: [object] } },
    );
    const nodes = await listNodes(api);
    assert.deepEqual(
      nodes.map(({ status, spec }) => [status?.conditions?.[0]?.status, spec?.unschedulable ?? false]),
      [
        ['True', false],
        ['True', true],
        ['False', false],
      ],
    );
    assert.ok(nodes[0]?.metadata?.labels && 'node-role.kubernetes.io/master' in nodes[0].metadata.labels);
  });

  it('is enough for a pool or the cluster version, unless it is updating', async (t) => {
    const { api, calls } = await connect(t, ({ path, asTable }) => {
      if (!asTable) return { body: { status: { history: [{ state: 'Partial', version: '4.17.1' }] } } };
      return path.endsWith('/version')
        ? table('Name Version Available Progressing', ['version', '4.16.21', 'True', 'True'])
        : table('Name Updated Updating Degraded', ['master', 'True', 'False', 'False']);
    });
    assert.equal((await listPoolsAsTable(api))[0]?.status?.conditions?.[0]?.status, 'False');
    assert.equal(calls.length, 1);
    assert.equal((await readClusterVersionAsTable(api)).status?.history?.[0]?.state, 'Partial');
  });
});
