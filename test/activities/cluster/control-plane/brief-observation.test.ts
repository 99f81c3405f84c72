import assert from 'node:assert/strict';
import { once } from 'node:events';
import { copyFileSync } from 'node:fs';
import { describe, it, type TestContext } from 'node:test';
import { observeControlPlane } from '../../../../activities/cluster/control-plane/observe-control-plane.ts';
import { known, type Reading } from '../../../../domain/cluster/reading.ts';
import { diagnose } from '../../../../domain/diagnosis/diagnose.ts';
import { apiToken, fakeApi, type FakeCall, type FakeResponse, refused } from '../../support/fakes/api.ts';
import { clusterWith } from '../../support/fakes/node.ts';
import {
  healthyMasters,
  masters,
  nodeColumns,
  openshift,
  operatorColumns,
  requestColumns,
  workers,
} from '../../support/fakes/openshift.ts';
import { table } from '../../support/fakes/tables.ts';
import { ownToken } from '../../support/own-tokens.ts';
import { stubTransport } from '../../support/stub-transport.ts';

function valueIn<T>(reading: Reading<T | 'none'> | undefined): T {
  assert.ok(reading?.known && reading.value !== 'none');
  return reading.value;
}

const refuse = () => refused(401, 'Unauthorized');
const nothingOpen = known({ runs: [], leaseWatched: false }, 'test');

async function observe(
  t: TestContext,
  change: (call: FakeCall) => FakeResponse | undefined = () => undefined,
  briefIfWell = true,
  output: Record<string, string> = {},
  token = apiToken,
) {
  const api = await fakeApi(t, openshift(change), { tokens: [token] });
  const { transport, observedNodes } = healthyMasters(output);
  const address = { address: '192.0.2.1' };
  const cluster = {
    ...clusterWith('master-0', api.kubeconfig),
    masters: Object.fromEntries(masters.map((name) => [name, address])),
  };
  const { signal } = new AbortController();
  const seen = await observeControlPlane(cluster, transport, signal, { briefIfWell });
  const reads = api.calls.filter(({ method }) => method === 'GET');
  const requests = reads.map(({ path, query, asTable }) => `${path}?${query.toString()} ${asTable}`);
  return { seen, calls: api.calls, requests, observedNodes, findings: diagnose(seen, nothingOpen) };
}

// Not concurrent: on a shared event loop, the observations would exceed their own response limit.
describe('a brief observation', () => {
  describe('observing a healthy cluster', () => {
    it('makes at most 18 API calls and has no findings', async (t) => {
      const { seen, calls, findings } = await observe(t);
      assert.deepEqual(findings, []);
      assert.ok(calls.length <= 18, calls.map(({ path }) => path).join('\n'));
      assert.equal(seen.cost.apiCalls, calls.length);
    });

    it('warns about an expiring cpr token without additional calls', async (t) => {
      const usual = await observe(t);
      const token = ownToken({ old: 25 });
      const { seen, calls, findings } = await observe(t, undefined, true, {}, token);
      assert.deepEqual(
        findings.map(({ code, severity }) => [code, severity]),
        [['OwnTokenEnding', 'warning']],
      );
      assert.equal(calls.length, usual.calls.length);
      assert.equal(seen.ownToken?.account, 'control-plane-recovery/cpr');
      assert.doesNotMatch(JSON.stringify([seen, findings]), /eyJ/);
    });

    it('does not report an outage when the cpr token has expired', async (t) => {
      const { findings } = await observe(t, refuse, true, {}, ownToken({ old: 31 }));
      assert.deepEqual(
        findings.map(({ code }) => code),
        ['OwnTokenEnding'],
      );
    });

    it('reports the nodes, version and pools', async (t) => {
      const { seen } = await observe(t);
      const { version, pools, hosts } = seen.platform;
      const [nodes, waiting] = [valueIn(seen.workers), valueIn(seen.waitingRequests)];
      assert.deepEqual(
        nodes.map(({ name, ready }) => [name, ready]),
        workers.map((name) => [name, 'True']),
      );
      assert.deepEqual([waiting, valueIn(hosts)], [[], []]);
      assert.equal(valueIn(version).version, '4.16.21');
      assert.deepEqual(
        valueIn(pools).map(({ updating }) => updating),
        [false, false],
      );
      assert.ok(seen.masters.every(({ node }) => valueIn(node).ready === 'True' && valueIn(node).isMaster));
    });

    it('lists pods from the API server cache, not from etcd', async (t) => {
      for (const briefIfWell of [true, false]) {
        const { calls } = await observe(t, () => undefined, briefIfWell);
        const lists = calls.filter(({ path }) => path.endsWith('/pods'));
        assert.ok(lists.length >= 3);
        assert.ok(lists.every(({ query }) => query.get('resourceVersion') === '0'));
      }
    });

    it('reads only from the cache, so that it works while etcd is unresponsive', async (t) => {
      const { calls } = await observe(t, notReady);
      const exact = calls.filter(
        ({ method, query }) => method === 'GET' && query.get('resourceVersion') !== '0',
      );
      assert.deepEqual(
        exact.map(({ path }) => path),
        ['/version'],
      );
    });

    it('reads Nodes and Leases uncached when a change may follow', async (t) => {
      const { calls } = await observe(t, () => undefined, false);
      const requests = calls.filter(({ path }) => /\/(nodes|leases)\/[^/]+$/.test(path));
      assert.ok(requests.length >= masters.length);
      assert.ok(requests.every(({ query }) => !query.has('resourceVersion')));
    });

    it('skips data that only a plan needs', async (t) => {
      const { seen, calls } = await observe(t);
      for (const reading of [seen.powers, seen.bootstrapSecret, seen.csrs, seen.platform.operators])
        assert.equal(!reading.known && reading.cause, 'NotAsked');
      assert.ok(calls.every(({ method, path }) => method === 'GET' && !path.includes('/secrets/')));
    });
  });

  it('consecutive observations share connections, and a new kubeconfig takes effect immediately', async (t) => {
    const [api, other] = await Promise.all([fakeApi(t, openshift()), fakeApi(t, openshift())]);
    const { transport } = healthyMasters();
    const { signal } = new AbortController();
    const observeOnce = () => observeControlPlane(clusterWith('master-0', api.kubeconfig), transport, signal);
    await observeOnce();
    const first = api.connections();
    await observeOnce();
    assert.equal(api.connections(), first);
    copyFileSync(other.kubeconfig, api.kubeconfig);
    assert.equal((await observeOnce()).api.known, true);
    assert.equal(api.connections(), first);
    assert.ok(other.connections() > 0);
  });

  it('returns what it has read when its time is up', async (t) => {
    const api = await fakeApi(t, openshift());
    const transport = stubTransport(async ({ signal }) => {
      if (!signal!.aborted) await once(signal!, 'abort');
      throw signal!.reason;
    });
    const cluster = clusterWith('master-0', api.kubeconfig);
    const seen = await observeControlPlane(cluster, transport, t.signal, { briefIfWell: true, withinMs: 1 });
    assert.partialDeepStrictEqual(seen, {
      cost: { timedOut: true },
      masters: [{ kubelet: { reason: 'TimedOut' } }],
    });
    assert.deepEqual(diagnose(seen, nothingOpen), []);
  });

  describe('an observation with a finding', () => {
    it('also reads the details', async (t) => {
      const { seen, findings } = await observe(t, notReady);
      assert.deepEqual(
        findings.map(({ code, node }) => [code, node]),
        [['NodeNotReady', 'master-1']],
      );
      assert.equal(seen.csrs.known, true);
      assert.notEqual(!seen.powers.known && seen.powers.cause, 'NotAsked');
    });

    it('repeats no API call, and checks each master once', async (t) => {
      const { requests, observedNodes } = await observe(t, notReady);
      assert.deepEqual(
        requests.filter((call, index) => requests.indexOf(call) !== index),
        [],
      );
      assert.deepEqual(observedNodes.toSorted(), masters);
    });
  });

  describe('pending CSRs', () => {
    const path = '/apis/certificates.k8s.io/v1/certificatesigningrequests';
    const waiting = (count: number) => (call: FakeCall) => {
      if (call.path !== path) return undefined;
      const names = Array.from({ length: count }, (_, number) => `csr-${number}`);
      const spec = { signerName: 'kubernetes.io/kubelet-serving', username: 'system:node:master-1' };
      const rows = names.map((name) => [name, '5m', spec.signerName, spec.username, null, 'Pending']);
      if (call.asTable) return table(requestColumns, ...rows);
      const name = call.query.get('fieldSelector')?.replace('metadata.name=', '');
      const items = names.filter((one) => one === name);
      const creationTimestamp = '2026-11-22T20:00:00Z';
      return { body: { items: items.map((one) => ({ metadata: { name: one, creationTimestamp }, spec })) } };
    };

    it('are reported with their node and creation time', async (t) => {
      const { seen } = await observe(t, waiting(1));
      assert.deepEqual(valueIn(seen.waitingRequests), [
        {
          name: 'csr-0',
          kind: 'serving',
          requester: 'system:node:master-1',
          createdAt: '2026-11-22T20:00:00Z',
          node: 'master-1',
        },
      ]);
    });

    it('are counted when there are thousands, and only ten are read in full', async (t) => {
      const { seen, calls } = await observe(t, waiting(4000));
      assert.equal(valueIn(seen.waitingRequests).length + (seen.otherWaiting ?? 0), 4000);
      assert.ok(JSON.stringify(seen).length < 200_000, 'the result is stored in the workflow history');
      const fullReads = calls.filter(
        (call) => call.path === path && !call.asTable && /name=/.test(call.query.get('fieldSelector') ?? ''),
      );
      assert.ok(fullReads.length <= 11, `${fullReads.length} calls`);
    });
  });

  describe('the etcd operator log', () => {
    const pods = '/api/v1/namespaces/openshift-etcd-operator/pods';
    const logLine = 'dial tcp 10.0.0.12:2379: connect: no route to host';
    const operator = ({ path }: FakeCall): FakeResponse | undefined => {
      if (path === `${pods}/etcd-operator-7/log`) return { body: logLine };
      if (path !== pods) return undefined;
      return { body: { items: [{ metadata: { name: 'etcd-operator-7' }, status: { phase: 'Running' } }] } };
    };

    it('is read with a size limit while a member is unhealthy', async (t) => {
      const { seen, calls } = await observe(t, operator, true, { 'health.etcd.code': '503' });
      assert.deepEqual(valueIn(seen.platform.unreached), [
        { address: '10.0.0.12', because: 'no route to host', times: 1 },
      ]);
      const read = calls.find(({ path }) => path.endsWith('/log'));
      assert.ok(Number(read?.query.get('limitBytes')) <= 256 * 1024);
    });

    it('is requested only once if the master that runs the operator is down', async (t) => {
      const { seen, calls } = await observe(
        t,
        (call) => (call.path.endsWith('/log') ? 'hang' : operator(call)),
        true,
        { 'health.etcd.code': '503' },
      );
      assert.match(
        seen.platform.unreached?.known === false ? seen.platform.unreached.why : '',
        /no response/,
      );
      assert.equal(calls.filter(({ path }) => path.endsWith('/log')).length, 1);
    });

    it('is not read while all members are healthy', async (t) => {
      const { seen } = await observe(t, (call) => operator(call) ?? notReady(call));
      assert.equal(seen.platform.unreached, undefined);
    });
  });

  describe('a limited observation', () => {
    it('still works with the RBAC role of an earlier release', async (t) => {
      const { seen, findings, calls } = await observe(t, ({ path }) => {
        const isNew = /\/(nodes|leases|clusterversions\/version|machineconfigpools|baremetalhosts)$/.test(
          path,
        );
        if (isNew) return refused(403, 'is forbidden');
        const name = path.split('/').at(-1) ?? '';
        if (!masters.includes(name)) return undefined;
        if (path.includes('/leases/')) return { body: { spec: { renewTime: new Date().toISOString() } } };
        const status = { conditions: [{ type: 'Ready', status: 'True' }] };
        return { body: { metadata: { labels: { 'node-role.kubernetes.io/master': '' } }, status } };
      });
      assert.deepEqual(
        findings.filter(({ severity }) => severity !== 'info'),
        [],
      );
      assert.ok(seen.masters.every(({ node }) => node.known));
      assert.equal(seen.workers?.known, false);
      assert.ok(calls.length < 25, `${calls.length} calls`);
    });

    it('completes all other calls when one times out', async (t) => {
      const { seen } = await observe(t, ({ path }) =>
        path.endsWith('/machineconfigpools') ? 'hang' : undefined,
      );
      assert.match(
        seen.platform.pools?.known === false ? seen.platform.pools.why : '',
        /no response within 4 s/,
      );
      assert.equal(valueIn(seen.platform.version).version, '4.16.21');
      assert.ok(seen.masters.every(({ node }) => node.known));
    });

    it('reports an exhausted budget and keeps what it has read', async (t) => {
      const names = Array.from({ length: 40_000 }, (_, number) => `operator-${number}-${'x'.repeat(400)}`);
      const { seen } = await observe(t, ({ path }) =>
        path.endsWith('/clusteroperators')
          ? table(operatorColumns, ...names.map((name) => [name, '4', 'True', 'False', 'False', '1d']))
          : undefined,
      );
      assert.match(seen.cost.cutShort ?? '', /the limit of \d+ bytes was reached/);
      assert.match(
        seen.platform.clusterOperators.known ? '' : seen.platform.clusterOperators.why,
        /the limit of \d+ bytes/,
      );
      assert.equal(seen.api.known, true);
    });
  });
});

/** Reports master-1 as NotReady. */
function notReady({ path, asTable }: FakeCall): FakeResponse | undefined {
  const status = { conditions: [{ type: 'Ready', status: 'False', reason: 'KubeletNotReady' }] };
  const node = { metadata: { name: 'master-1', labels: { 'node-role.kubernetes.io/master': '' } }, status };
  if (path === '/api/v1/nodes/master-1') return { body: node };
  if (path !== '/api/v1/nodes') return undefined;
  if (!asTable) return { body: { items: [node] } };
  const rows = masters.map((name) => [
    name,
    name === 'master-1' ? 'NotReady' : 'Ready',
    'master',
    '1d',
    'v1',
  ]);
  return table(nodeColumns, ...rows);
}
