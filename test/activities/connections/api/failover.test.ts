import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect as connectTcp } from 'node:net';
import type { Duplex } from 'node:stream';
import { describe, it, type TestContext } from 'node:test';
import { parse, stringify } from 'yaml';
import { isFailure } from '../../../../activities/common/failure.ts';
import { createBudget } from '../../../../activities/connections/api/budget.ts';
import { isConflict, isNotFound } from '../../../../activities/connections/api/kubernetes-errors.ts';
import { connectKubernetes, type Kubernetes } from '../../../../activities/connections/api/kubernetes.ts';
import { openshift } from '../../../../domain/platform/openshift.ts';
import { poll } from '../../../../lib/wait.ts';
import { servingCertificate } from '../../support/certificates.ts';
import { fails } from '../../support/failures.ts';
import {
  apiToken,
  fakeApi,
  type FakeApi,
  type FakeCall,
  type FakeResponse,
  refused,
} from '../../support/fakes/api.ts';

const serverNames = openshift.layout.localServerNames;

const names = ['master-0', 'master-1', 'master-2'] as const;
type Responder = (call: FakeCall) => FakeResponse;

interface Cluster {
  endpoint: FakeApi;
  masters: FakeApi[];
  api: Kubernetes;
  /** How each server responds; tests may change it. Index 0 is the endpoint. */
  responders: Responder[];
  /** Open connections to masters. */
  open: Set<Duplex>;
}

const healthy: Responder = ({ path }) => ({ body: path === '/readyz' ? 'ok' : { path } });
const cut: Responder = () => 'cut';
const losesPosts: Responder = (call) => (call.method === 'POST' ? 'cut' : healthy(call));
const hang: Responder = () => 'hang';
const unready: Responder = ({ path }) =>
  path === '/readyz'
    ? { status: 500, body: '[+]ping ok\n[+]log ok\n[-]etcd failed: reason withheld\nreadyz check failed' }
    : healthy({ path } as FakeCall);

const ready =
  (status: number): Responder =>
  ({ path }) =>
    path === '/readyz' ? { status, body: 'ok' } : { body: { path } };

/** An API endpoint and three masters of one cluster. */
async function clusterWith(
  t: TestContext,
  first: Responder,
  masters: Responder[] = [healthy, healthy, healthy],
  { timeoutMs = 3000, budget = createBudget() } = {},
): Promise<Cluster> {
  const responders = [first, ...masters];
  const [endpoint, ...rest] = await Promise.all(
    responders.map((_, index) => fakeApi(t, (call) => responders[index]!(call))),
  );
  const open = new Set<Duplex>();
  const dialers = rest.map(({ server }, index) => ({
    name: names[index]!,
    dial: () => {
      const socket = connectTcp(Number(new URL(server).port), '127.0.0.1');
      open.add(socket);
      socket.once('close', () => open.delete(socket));
      return socket;
    },
    serverNames,
  }));
  const { kubeconfig } = endpoint!;
  const api = await connectKubernetes({ kubeconfig, budget, timeoutMs, masters: dialers });
  t.after(() => api.close());
  return { endpoint: endpoint!, masters: rest, api, responders, open };
}

describe('the route to the API', { concurrency: 4 }, () => {
  it('is the endpoint while it responds, and no master is contacted', async (t) => {
    const { api, masters } = await clusterWith(t, healthy);
    assert.deepEqual(await api.get('/x'), { path: '/x' });
    assert.deepEqual(await api.post('/x', {}), { path: '/x' });
    assert.equal(api.detour(), undefined);
    assert.deepEqual(
      masters.flatMap(({ calls }) => calls),
      [],
    );
  });

  it('fails over to the first master with the same credential, and reports why', async (t) => {
    const { api, masters } = await clusterWith(t, cut);
    assert.deepEqual(await api.get('/x'), { path: '/x' });
    assert.equal(api.detour()?.master, 'master-0');
    assert.match(api.detour()?.because ?? '', /socket hang up|ECONNRESET/);
    assert.deepEqual(masters.map(requestedPaths), [['/x'], [], []]);
  });

  const refusals: [what: string, answer: FakeResponse, is: (error: unknown) => boolean][] = [
    ['401', refused(401, 'Unauthorized'), (error) => isFailure(error, 'ApiForbidden')],
    ['403', refused(403, 'nodes is forbidden'), (error) => isFailure(error, 'ApiForbidden')],
    ['404', refused(404, 'not found'), isNotFound],
    ['409', refused(409, 'the object has been modified'), isConflict],
    ['422', refused(422, 'invalid'), (error) => isFailure(error, 'PreconditionFailed')],
    ['429', refused(429, 'too many requests'), (error) => isFailure(error, 'ApiUnreachable')],
    ['a 503 from the API server', refused(503, 'no leader'), (error) => isFailure(error, 'ApiUnreachable')],
    ['a 403 page from a proxy', { status: 403, body: '<html>' }, (error) => isFailure(error, 'ApiForbidden')],
  ];
  for (const [what, answer, is] of refusals) {
    it(`does not fail over after ${what}`, async (t) => {
      const { api, masters } = await clusterWith(t, () => answer);
      await assert.rejects(api.get('/x'), is);
      assert.deepEqual(
        masters.flatMap(({ calls }) => calls),
        [],
      );
    });
  }

  it('fails over when a load balancer has no backends', async (t) => {
    const page = { status: 503, body: '<html><h1>503 Service Unavailable</h1></html>' };
    const { api } = await clusterWith(t, () => page);
    assert.deepEqual(await api.get('/x'), { path: '/x' });
    assert.match(api.detour()?.because ?? '', /HTTP 503 .*Kubernetes API/);
  });

  it('skips masters that are not ready or do not respond', async (t) => {
    const { api, masters } = await clusterWith(t, cut, [unready, cut, healthy]);
    assert.deepEqual(await api.get('/x'), { path: '/x' });
    assert.equal(api.detour()?.master, 'master-2');
    assert.deepEqual(masters.map(requestedPaths), [[], [], ['/x']]);
  });

  it('skips a master that does not report that it is ready', async (t) => {
    const { api } = await clusterWith(t, cut, [ready(403), ready(404), healthy]);
    assert.deepEqual(await api.get('/x'), { path: '/x' });
    assert.equal(api.detour()?.master, 'master-2');
  });

  it('does not wait for a master that hangs', async (t) => {
    const { api } = await clusterWith(t, cut, [hang, healthy, healthy]);
    assert.deepEqual(await api.get('/x'), { path: '/x' });
    assert.equal(api.detour()?.master, 'master-1');
  });

  it('is kept while it works, and concurrent calls share one probe', async (t) => {
    const { api, responders, endpoint, masters } = await clusterWith(t, cut);
    await Promise.all(['/a', '/b', '/c', '/d'].map((path) => api.get(path)));
    const probes = masters[0]!.calls.filter(({ path }) => path === '/readyz').length;
    assert.equal(probes, 1);
    responders[0] = healthy;
    const soFar = endpoint.calls.length;
    await api.put('/e', {});
    await api.get('/f');
    assert.equal(endpoint.calls.length, soFar);
    assert.deepEqual(requestedPaths(masters[0]!).toSorted(), ['/a', '/b', '/c', '/d', '/e', '/f']);
  });

  it('stays on the endpoint after a dropped connection', async (t) => {
    let calls = 0;
    const { api, masters } = await clusterWith(t, (call) => (calls++ % 3 === 0 ? 'cut' : healthy(call)));
    for (const path of ['/a', '/b', '/c', '/d']) assert.deepEqual(await api.get(path), { path });
    assert.equal(api.detour(), undefined);
    assert.deepEqual(
      masters.flatMap((master) => requestedPaths(master)),
      [],
    );
  });

  it('returns to the endpoint when the master fails', async (t) => {
    const { api, responders } = await clusterWith(t, cut);
    await api.get('/a');
    responders[0] = healthy;
    responders[1] = cut;
    assert.deepEqual(await api.get('/b'), { path: '/b' });
    assert.equal(api.detour(), undefined);
  });

  it('does not resend a write whose response was lost', async (t) => {
    const { api, responders, endpoint, masters } = await clusterWith(t, losesPosts);
    await assert.rejects(api.post('/x', {}), fails('ApiUnreachable'));
    const posts = [endpoint, ...masters].flatMap(({ calls }) =>
      calls.filter(({ method }) => method === 'POST'),
    );
    assert.equal(posts.length, 1);
    responders[0] = cut;
    assert.deepEqual(await api.get('/x'), { path: '/x' }, 'the next read fails over');
    assert.equal(api.detour()?.master, 'master-0');
  });

  it('is verified before the first write, which is sent only once', async (t) => {
    const { api, endpoint, masters } = await clusterWith(t, cut);
    assert.deepEqual(await api.post('/x', {}), { path: '/x' });
    assert.ok(endpoint.calls.every(({ method }) => method === 'GET'));
    const posts = masters.map(({ calls }) => calls.filter(({ method }) => method === 'POST').length);
    assert.deepEqual(posts, [1, 0, 0]);
  });

  it('fails with the reason for each master, and no secret, when nothing responds', async (t) => {
    const { api } = await clusterWith(t, cut, [cut, unready, cut]);
    await assert.rejects(api.get('/x'), (error: Error) => {
      for (const name of names) assert.match(error.message, new RegExp(`through ${name}: `));
      assert.match(error.message, /through master-1: GET \/readyz: 500 \[-\]etcd failed/);
      assert.doesNotMatch(error.message, new RegExp(apiToken));
      return isFailure(error, 'ApiUnreachable');
    });
  });

  it('is probed again by the next call', async (t) => {
    const { api, responders } = await clusterWith(t, cut, [cut, cut, cut]);
    await assert.rejects(api.get('/x'), fails('ApiUnreachable'));
    responders[2] = healthy;
    assert.deepEqual(await api.get('/x'), { path: '/x' });
    assert.equal(api.detour()?.master, 'master-1');
  });

  it('is probed within the observation budget', async (t) => {
    const budget = createBudget({ apiCalls: 6, bytes: 10_000 });
    const { api, masters } = await clusterWith(t, cut, [healthy, healthy, healthy], { budget });
    await api.get('/x');
    const spent = 'one failed call, two endpoint probes, two master probes, one successful call';
    assert.equal(budget.cost().apiCalls, 6, spent);
    await assert.rejects(api.get('/y'), /limit of 6 API calls/);
    assert.deepEqual(
      masters.slice(1).flatMap(({ calls }) => calls),
      [],
    );
  });

  it('keeps no connection that a pending call opens after the client has closed', async (t) => {
    const { api, open } = await clusterWith(t, cut);
    await api.get('/x');
    const pending = Array.from({ length: 8 }, () => api.get('/x'));
    api.close();
    await Promise.allSettled(pending);
    await poll(() => open.size === 0, { everyMs: 1, maxTries: 50 });
    assert.equal(open.size, 0);
  });

  it('closes its connections to masters when the client closes', async (t) => {
    const { api, open } = await clusterWith(t, cut);
    await api.get('/x');
    assert.ok(open.size > 0);
    const closed = [...open].map((stream) => new Promise((resolve) => stream.once('close', resolve)));
    api.close();
    await Promise.all(closed);
  });

  it('never uses a server whose certificate is not signed by a CA in the kubeconfig', async (t) => {
    const untrusted = await fakeApi(t, healthy, { serving: servingCertificate('stranger') });
    const { kubeconfig } = await fakeApi(t, cut);
    const api = await connectVia(t, kubeconfig, untrusted);
    await assert.rejects(api.get('/x'), /through master-0: .*certificate/);
    assert.deepEqual(untrusted.calls, []);
  });

  it('accepts the ten-year recovery certificate when the regular one has expired', async (t) => {
    const serving = servingCertificate('localhost-recovery');
    const master = await fakeApi(t, healthy, { serving });
    const { kubeconfig } = await fakeApi(t, cut);
    addCa(kubeconfig, (await serving).pem);
    const api = await connectVia(t, kubeconfig, master);
    assert.deepEqual(await api.get('/x'), { path: '/x' });
  });
});

/** The requested paths, excluding probes. */
function requestedPaths({ calls }: FakeApi): string[] {
  return calls
    .map(({ path }) => path)
    .filter((path) => path !== '/readyz' && path !== '/api/v1/nodes/master-0');
}

async function connectVia(t: TestContext, kubeconfig: string, { server }: FakeApi): Promise<Kubernetes> {
  const dial = () => connectTcp(Number(new URL(server).port), '127.0.0.1');
  const masters = [{ name: 'master-0', dial, serverNames }];
  const api = await connectKubernetes({ kubeconfig, budget: createBudget(), masters });
  t.after(() => api.close());
  return api;
}

interface Kubeconfig {
  clusters: { cluster: { 'certificate-authority-data': string } }[];
}

function addCa(kubeconfig: string, pem: string): void {
  const config = parse(readFileSync(kubeconfig, 'utf8')) as Kubeconfig;
  const { cluster } = config.clusters[0]!;
  const all = Buffer.from(cluster['certificate-authority-data'], 'base64').toString() + pem;
  cluster['certificate-authority-data'] = Buffer.from(all).toString('base64');
  writeFileSync(kubeconfig, stringify(config));
}
