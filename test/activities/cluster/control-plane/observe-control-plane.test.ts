import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { observeControlPlane } from '../../../../activities/cluster/control-plane/observe-control-plane.ts';
import { failure } from '../../../../activities/common/failure.ts';
import { fakeApi, type FakeCall, type FakeResponse, refused } from '../../support/fakes/api.ts';
import { kubeletCsr } from '../../support/fakes/cluster.ts';
import { clusterWith } from '../../support/fakes/node.ts';
import { healthyOutput, stubTransport } from '../../support/stub-transport.ts';

const { signal } = new AbortController();
const transport = stubTransport(async ({ node }) => healthyOutput({ nodeName: node }));
const now = () => ago(0);

function ago(seconds: number): string {
  return new Date(Date.now() - seconds * 1000).toISOString();
}

/** A healthy cluster; `change` overrides individual responses. */
function healthy(change: (call: FakeCall) => FakeResponse | undefined = () => undefined) {
  return (call: FakeCall): FakeResponse => {
    const { path } = call;
    const changed = change(call);
    if (changed !== undefined) return changed;
    if (path === '/version') return { body: { gitVersion: 'v1.34.4' } };
    if (path.startsWith('/api/v1/nodes/')) {
      const conditions = [{ type: 'Ready', status: 'True', reason: 'KubeletReady' }];
      return {
        body: {
          metadata: { uid: 'u', labels: { 'node-role.kubernetes.io/master': '' } },
          status: { conditions },
        },
      };
    }
    if (path.includes('/leases/')) {
      return { body: { spec: { holderIdentity: 'x', renewTime: now(), leaseDurationSeconds: 15 } } };
    }
    if (path.includes('/secrets/')) {
      return {
        body: {
          metadata: { name: 'node-bootstrapper-token' },
          data: { token: 'c2VjcmV0LW9mLXRoZS1jbHVzdGVy' },
        },
      };
    }
    if (path.includes('/selfsubject'))
      return { body: { status: { userInfo: { username: 'cpr' }, allowed: true } } };
    return { body: { items: [] } };
  };
}

describe('observeControlPlane', { concurrency: 4 }, () => {
  it('keeps the CSRs of masters and counts the others', async (t) => {
    const others = await Promise.all(
      Array.from({ length: 60 }, (_, number) =>
        kubeletCsr(`worker-${number}`, { subject: `O=system:nodes, CN=system:node:worker-${number}` }),
      ),
    );
    const items = [...others, await kubeletCsr('own')];
    const api = await fakeApi(
      t,
      healthy(({ path }) => (path.endsWith('/certificatesigningrequests') ? { body: { items } } : undefined)),
    );
    const seen = await observeControlPlane(clusterWith('master-1', api.kubeconfig), transport, signal);
    assert.deepEqual(seen.csrs.known && seen.csrs.value.map(({ name }) => name), ['own']);
    assert.equal(seen.otherCsrs, 60);
  });

  for (const [external, expected] of [
    [
      ['master-0', 'master-1'],
      [true, true],
    ],
    [['master-1'], [true, false]],
  ] as const)
    it(`takes etcd for external only if all masters do: ${external.join()}`, async (t) => {
      const api = await fakeApi(t, healthy());
      const masters = { 'master-0': { address: '10.0.0.11' }, 'master-1': { address: '10.0.0.12' } };
      const cluster = {
        ...clusterWith('master-1', api.kubeconfig),
        platformName: 'kubeadm' as const,
        masters,
      };
      const withoutMember = {
        externalEtcd: 'https://10.0.0.5:2379',
        'health.etcd.code': '000 exit 7',
        'health.metrics.code': '000 exit 7',
      };
      const nodes = stubTransport(async ({ node }) =>
        healthyOutput({ nodeName: node, ...(external.some((name) => name === node) && withoutMember) }),
      );
      const seen = await observeControlPlane(cluster, nodes, signal);
      assert.deepEqual(
        seen.masters.map(({ etcd }) => etcd.known && etcd.value.healthy),
        expected,
      );
      assert.equal(seen.installation?.externalEtcd !== undefined, expected[1]);
      assert.deepEqual(
        api.calls.filter(({ path }) => path.includes('openshift')),
        [],
      );
    });

  it('reads everything within its budget and returns no secrets', async (t) => {
    const api = await fakeApi(t, healthy());
    const seen = await observeControlPlane(clusterWith('master-1', api.kubeconfig), transport, signal);
    assert.ok(seen.api.known);
    const { clockAheadMs, ...endpoint } = seen.api.value;
    assert.deepEqual(endpoint, { server: api.server, version: 'v1.34.4' });
    assert.equal(typeof clockAheadMs, 'number');
    const [master] = seen.masters;
    assert.equal(master?.node.known && master.node.value.ready, 'True');
    assert.equal(master?.kubelet.known, true);
    assert.equal(master?.etcd.known && master.etcd.value.healthy, true);
    assert.equal(seen.signer.known && seen.signer.value.alive, true);
    assert.equal(seen.bootstrapSecret.known && seen.bootstrapSecret.value.hasToken, true);
    assert.equal(seen.cost.apiCalls, api.calls.length);
    assert.doesNotMatch(JSON.stringify(seen), /c2VjcmV0|secret-of-the-cluster/);
  });

  it('expects no API server on an arbiter, but still checks its etcd member', async (t) => {
    const labels = { 'node-role.kubernetes.io/arbiter': '' };
    const api = await fakeApi(
      t,
      healthy(({ path }) =>
        path.startsWith('/api/v1/nodes/') ? { body: { metadata: { uid: 'u', labels } } } : undefined,
      ),
    );
    const refusing = stubTransport(async ({ node }) =>
      healthyOutput({ nodeName: node, 'health.api.code': '000', 'health.etcd.code': '503' }),
    );
    const { masters } = await observeControlPlane(clusterWith('arbiter-0', api.kubeconfig), refusing, signal);
    const [arbiter] = masters;
    assert.deepEqual(arbiter?.apiServer.known && arbiter.apiServer.value, {
      healthy: true,
      detail: 'arbiters have no API server',
    });
    assert.equal(arbiter?.etcd.known && arbiter.etcd.value.healthy, false);
  });

  it('gives a reason for every unknown value when the API is unavailable', async (t) => {
    const api = await fakeApi(t, () => refused(503, 'starting'));
    const seen = await observeControlPlane(clusterWith('master-1', api.kubeconfig), transport, signal);
    for (const reading of [seen.api, seen.csrs, seen.signer, seen.bootstrapSecret, seen.masters[0]?.node]) {
      assert.equal(reading?.known, false);
      assert.match(reading && !reading.known ? reading.why : '', /503 starting/);
      assert.equal(reading && !reading.known && reading.cause, 'ApiUnreachable');
    }
    assert.equal(seen.masters[0]?.kubelet.known, true);
    assert.equal(api.calls.length, 1, 'no further calls follow a failed first call');
  });

  it('still observes the nodes without a usable kubeconfig', async () => {
    const seen = await observeControlPlane(clusterWith('master-1', '/nonexistent'), transport, signal);
    assert.match(!seen.api.known ? seen.api.why : '', /kubeconfig \/nonexistent/);
    assert.equal(seen.masters[0]?.kubelet.known, true);
  });

  it('reports the cause when a node is unreachable', async (t) => {
    const api = await fakeApi(t, healthy());
    const dead = stubTransport(() => Promise.reject(failure('NodeUnreachable', 'connection refused')));
    const [master] = (await observeControlPlane(clusterWith('master-1', api.kubeconfig), dead, signal))
      .masters;
    for (const reading of [master?.kubelet, master?.etcd, master?.apiServer]) {
      assert.equal(reading && !reading.known && reading.cause, 'NodeUnreachable');
    }
    assert.equal(master?.node.known, true);
  });

  it('discards incomplete or invalid output from a node', async (t) => {
    const api = await fakeApi(t, healthy());
    for (const change of [
      { admin: undefined },
      { disk: 'much' },
      { certState: 'fine' },
      { unit: '' },
      { nodeTime: 'now' },
    ]) {
      const output = { ...healthyOutput(), ...change } as Record<string, string>;
      const invalid = stubTransport(async () => output);
      const [master] = (await observeControlPlane(clusterWith('master-1', api.kubeconfig), invalid, signal))
        .masters;
      assert.equal(master?.kubelet.known, false, JSON.stringify(change));
      assert.equal(master?.etcd.known, false);
    }
  });

  it('marks only one value as unknown when one read is forbidden', async (t) => {
    const api = await fakeApi(
      t,
      healthy(({ path }) => (path.includes('/secrets/') ? refused(403, 'secrets is forbidden') : undefined)),
    );
    const seen = await observeControlPlane(clusterWith('master-1', api.kubeconfig), transport, signal);
    assert.match(!seen.bootstrapSecret.known ? seen.bootstrapSecret.why : '', /secrets is forbidden/);
    assert.equal(seen.csrs.known, true);
  });

  const held = { holderIdentity: 'x', leaseDurationSeconds: 3600 };
  const leases: [string, () => object, boolean][] = [
    ['was renewed within its duration', () => ({ ...held, renewTime: ago(60) }), true],
    ['has expired', () => ({ ...held, renewTime: ago(3 * 3600) }), false],
    ['was released', () => ({ ...held, holderIdentity: '', renewTime: ago(1) }), false],
    ['has no renewal time', () => held, false],
  ];
  for (const [name, spec, alive] of leases) {
    it(`reports the signer as ${alive ? 'alive' : 'not alive'} if its Lease ${name}`, async (t) => {
      const api = await fakeApi(
        t,
        healthy(({ path }) =>
          path.endsWith('/kube-controller-manager') ? { body: { spec: spec() } } : undefined,
        ),
      );
      const { signer } = await observeControlPlane(
        clusterWith('master-1', api.kubeconfig),
        transport,
        signal,
      );
      assert.equal(signer.known && signer.value.alive, alive);
    });
  }

  it('stops when aborted', async (t) => {
    const api = await fakeApi(t, () => 'hang');
    const abort = new AbortController();
    const observing = observeControlPlane(clusterWith('master-1', api.kubeconfig), transport, abort.signal);
    setImmediate(() => abort.abort(new Error('cancelled')));
    await assert.rejects(observing, /cancelled/);
  });
});
