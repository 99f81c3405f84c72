import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { describe, it, type TestContext } from 'node:test';
import { noteWaitingRequest } from '../../../../activities/cluster/kubelet/approve-csr.ts';
import { csrPredicate } from '../../../../domain/cluster/kubelet/names.ts';
import { fails } from '../../support/failures.ts';
import { fakeApi } from '../../support/fakes/api.ts';
import { fakeCluster, type FakeCluster, kubeletCsr } from '../../support/fakes/cluster.ts';
import { clusterWith } from '../../support/fakes/node.ts';
import { healthyOutput, stubTransport } from '../../support/stub-transport.ts';

const node = 'master-1';
const { signal } = new AbortController();
const what = { cluster: 'fake', node, csr: csrPredicate(node) };

/** Formats a time as systemd does, to the second. */
function systemd(ms: number): string {
  const [day, clock] = new Date(ms).toISOString().split(/[T.]/);
  return `Sun ${day} ${clock} UTC`;
}

/** A node whose kubelet started a minute ago, and whose clock is offset from the API server clock. */
function transportOf(nodeAheadMs: number) {
  const nodeNow = Date.now() + nodeAheadMs;
  const unit = healthyOutput()['unit']!.replace(/Timestamp=.*/, `Timestamp=${systemd(nodeNow - 60_000)}`);
  return stubTransport(async () => healthyOutput({ nodeTime: new Date(nodeNow).toISOString(), unit }));
}

async function addCsr({ csrs }: FakeCluster, name: string, agoMs: number): Promise<void> {
  const csr = await kubeletCsr(name);
  const createdAt = new Date(Date.now() - agoMs).toISOString().replace(/\.\d+/, '');
  csrs.push({ ...csr, metadata: { ...csr.metadata, creationTimestamp: createdAt } });
}

/** The endpoint drops connections, but the API server on the master works. */
async function detour(t: TestContext, cluster: FakeCluster) {
  const endpoint = await fakeApi(t, () => 'cut');
  cluster.interfere = ({ path }) => {
    if (path === '/readyz') return { body: 'ok' };
    return path.startsWith('/api/v1/nodes/') ? { body: {} } : undefined;
  };
  const port = Number(new URL(cluster.api.server).port);
  const transport = { ...transportOf(0), dial: () => connect(port, '127.0.0.1') };
  return { cluster: clusterWith(node, endpoint.kubeconfig), transport, signal };
}

describe('the CSR of the running kubelet', { concurrency: 4 }, () => {
  for (const minutes of [-10, 0, 10]) {
    it(`is distinguished from an older one although the node's clock is ${minutes} minutes ahead`, async (t) => {
      const cluster = await fakeCluster(t);
      await addCsr(cluster, 'of-its-predecessor', 90_000);
      await addCsr(cluster, 'its-own', 50_000);
      const access = { cluster: cluster.connection, transport: transportOf(minutes * 60_000), signal };
      assert.deepEqual((await noteWaitingRequest(access, what)).before, ['uid-of-its-predecessor']);
    });
  }

  it('is missing while only the previous kubelet has created one, regardless of clock skew', async (t) => {
    const cluster = await fakeCluster(t);
    await addCsr(cluster, 'of-its-predecessor', 90_000);
    const access = { cluster: cluster.connection, transport: transportOf(-600_000), signal };
    await assert.rejects(noteWaitingRequest(access, what), fails('CsrNotYetThere'));
  });

  it('is found through a master when the endpoint is unreachable', async (t) => {
    const cluster = await fakeCluster(t);
    await addCsr(cluster, 'its-own', 50_000);
    assert.deepEqual((await noteWaitingRequest(await detour(t, cluster), what)).before, []);
  });
});
