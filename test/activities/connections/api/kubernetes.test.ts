import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { isFailure } from '../../../../activities/common/failure.ts';
import { createBudget } from '../../../../activities/connections/api/budget.ts';
import { isConflict, isNotFound } from '../../../../activities/connections/api/kubernetes-errors.ts';
import { connectKubernetes, type Kubernetes } from '../../../../activities/connections/api/kubernetes.ts';
import { listClientCsrs } from '../../../../activities/connections/objects/reads.ts';
import type { ActivityErrorType } from '../../../../domain/run/error-types.ts';
import { classifiedAs, fails } from '../../support/failures.ts';
import { apiToken, fakeApi, type FakeApi, type FakeResponse, refused } from '../../support/fakes/api.ts';

async function connect(t: TestContext, { kubeconfig }: FakeApi, timeoutMs = 2000): Promise<Kubernetes> {
  const api = await connectKubernetes({ kubeconfig, budget: createBudget(), timeoutMs });
  t.after(() => api.close());
  return api;
}

describe('the Kubernetes connection', { concurrency: 4 }, () => {
  it('sends the identity of the kubeconfig and reads JSON', async (t) => {
    const fake = await fakeApi(t, () => ({ body: { gitVersion: 'v1.34.4' } }));
    const api = await connect(t, fake);
    assert.deepEqual(await api.get('/version'), { gitVersion: 'v1.34.4' });
    assert.equal(api.server, fake.server);
    assert.ok(Math.abs(api.clockOffsetMs()) < 10_000);
  });

  it('reads a compressed response, and counts the compressed size', async (t) => {
    const items = Array.from({ length: 5000 }, (_, number) => ({ name: `pod-${number}` }));
    const fake = await fakeApi(t, () => ({ body: { items }, gzip: true }));
    const budget = createBudget({ apiCalls: 1, bytes: 50_000 });
    const api = await connectKubernetes({ kubeconfig: fake.kubeconfig, budget });
    t.after(() => api.close());
    assert.equal((await api.get<{ items: object[] }>('/api/v1/pods')).items.length, 5000);
    assert.ok(budget.cost().bytes < JSON.stringify(items).length / 2);
  });

  const responses: { name: string; answer: FakeResponse; type: ActivityErrorType }[] = [
    { name: 'a timeout', answer: 'hang', type: 'ApiUnreachable' },
    { name: 'a dropped connection', answer: 'cut', type: 'ApiUnreachable' },
    { name: '403', answer: refused(403, 'nodes is forbidden'), type: 'ApiForbidden' },
    { name: '401', answer: refused(401, 'Unauthorized'), type: 'ApiForbidden' },
    { name: '503', answer: refused(503, 'etcdserver: leader changed'), type: 'ApiUnreachable' },
    { name: '429', answer: refused(429, 'too many requests'), type: 'ApiUnreachable' },
    { name: '422', answer: refused(422, 'invalid'), type: 'PreconditionFailed' },
    { name: 'an HTML page from a proxy', answer: { body: '<html>hello</html>' }, type: 'ApiUnreachable' },
  ];
  for (const { name, answer, type } of responses) {
    it(`reports ${name} as ${type}`, async (t) => {
      const api = await connect(t, await fakeApi(t, () => answer), answer === 'hang' ? 300 : 5000);
      await assert.rejects(api.get('/api/v1/nodes/x'), (error: Error) => {
        assert.doesNotMatch(error.message, new RegExp(apiToken));
        return isFailure(error, type);
      });
    });
  }

  it('makes 24 concurrent calls over a few connections', async (t) => {
    const fake = await fakeApi(t, () => ({ body: {} }));
    const api = await connect(t, fake, 20_000);
    await Promise.all(Array.from({ length: 24 }, (_, number) => api.get(`/${number}`)));
    assert.equal(fake.calls.length, 24);
    assert.ok(fake.connections() <= 8, `${fake.connections()} connections`);
  });

  it('distinguishes NotFound and Conflict from other failures', async (t) => {
    const fake = await fakeApi(t, ({ method }) => refused(method === 'GET' ? 404 : 409, 'no'));
    const api = await connect(t, fake);
    await assert.rejects(api.get('/x'), isNotFound);
    await assert.rejects(api.put('/x', {}), isConflict);
  });

  it('gives a reason for a rejected credential and for a missing object, whatever the message', async (t) => {
    const missing = { kind: 'Status', reason: 'NotFound', message: 'gone', details: { name: 'x' } };
    for (const [answer, expected] of [
      [refused(401, 'token expired'), { reason: 'Unauthorized' }],
      [refused(403, 'forbidden'), {}],
      [{ status: 404, body: missing }, { reason: 'ObjectNotFound' }],
      [{ status: 404, body: { ...missing, details: {} } }, {}],
    ] as const) {
      const api = await connect(t, await fakeApi(t, () => answer));
      await assert.rejects(api.get('/api/v1/nodes/x'), classifiedAs(expected));
    }
  });

  it('retries a read once after a dropped connection, but never a write', async (t) => {
    let cut = 0;
    const fake = await fakeApi(t, () => (cut++ === 0 ? 'cut' : { body: { ok: true } }));
    const api = await connect(t, fake);
    assert.deepEqual(await api.get('/x'), { ok: true });
    cut = 0;
    await assert.rejects(api.post('/x', {}), fails('ApiUnreachable'));
    assert.equal(fake.calls.filter(({ method }) => method === 'POST').length, 1);
  });

  it('refuses a server whose certificate is not signed by its CA', async (t) => {
    const fake = await fakeApi(t, () => ({ body: {} }), { trusted: false });
    const api = await connect(t, fake);
    await assert.rejects(api.get('/x'), /certificate/);
    assert.equal(fake.calls.length, 0);
  });

  it('names an unreadable kubeconfig', async () => {
    const options = { kubeconfig: '/nonexistent/kubeconfig', budget: createBudget() };
    await assert.rejects(connectKubernetes(options), /kubeconfig \/nonexistent\/kubeconfig/);
  });

  it('names a missing context', async (t) => {
    const { kubeconfig } = await fakeApi(t, () => ({ body: {} }));
    const options = { kubeconfig, context: 'other', budget: createBudget() };
    await assert.rejects(connectKubernetes(options), /context other not found/);
  });

  it('cancels its calls when aborted', async (t) => {
    const { kubeconfig } = await fakeApi(t, () => 'hang');
    const abort = new AbortController();
    const api = await connectKubernetes({
      kubeconfig,
      budget: createBudget(),
      signal: abort.signal,
    });
    t.after(() => api.close());
    setImmediate(() => abort.abort(new Error('cancelled')));
    await assert.rejects(api.get('/x'), /cancelled/);
  });

  it('stays within its budget and reports its cost', async (t) => {
    const { kubeconfig } = await fakeApi(t, () => ({ body: { some: 'bytes' } }));
    const budget = createBudget({ apiCalls: 2, bytes: 1000 });
    const api = await connectKubernetes({ kubeconfig, budget });
    t.after(() => api.close());
    await api.get('/x');
    await api.get('/x');
    await assert.rejects(api.get('/x'), /limit of 2 API calls/);
    assert.equal(budget.cost().apiCalls, 2);
    assert.equal(budget.cost().bytes, 2 * '{"some":"bytes"}'.length);
  });

  it('stops reading a response that exceeds the budget', async (t) => {
    const { kubeconfig } = await fakeApi(t, () => ({ body: { much: 'x'.repeat(500_000) } }));
    const api = await connectKubernetes({ kubeconfig, budget: createBudget({ apiCalls: 5, bytes: 10_000 }) });
    t.after(() => api.close());
    await assert.rejects(api.get('/x'), /limit of 10000 bytes/);
  });

  it('reads every page of a list', async (t) => {
    const fake = await fakeApi(t, ({ query }) => {
      const page = Number(query.get('continue') ?? 0);
      const metadata = page < 2 ? { continue: String(page + 1) } : {};
      return { body: { metadata, items: [{ metadata: { uid: `u${page}` } }] } };
    });
    const csrs = await listClientCsrs(await connect(t, fake));
    assert.deepEqual(
      csrs.map(({ metadata }) => metadata?.uid),
      ['u0', 'u1', 'u2'],
    );
    assert.equal(
      fake.calls[0]?.query.get('fieldSelector'),
      'spec.signerName=kubernetes.io/kube-apiserver-client-kubelet',
    );
  });
});
