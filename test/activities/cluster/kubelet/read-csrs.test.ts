import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { describe, it, type TestContext } from 'node:test';
import { noteWaitingRequest, recordCsrs } from '../../../../activities/cluster/kubelet/read-csrs.ts';
import { csrPredicate } from '../../../../domain/cluster/kubelet/names.ts';
import { certificate } from '../../support/certificates.ts';
import { fails } from '../../support/failures.ts';
import { fakeApi } from '../../support/fakes/api.ts';
import { fakeCluster, type FakeCluster, kubeletCsr } from '../../support/fakes/cluster.ts';
import { clusterWith } from '../../support/fakes/node.ts';
import { healthyOutput, noTransport, stubTransport } from '../../support/stub-transport.ts';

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

/** The node's output for a kubelet that started `ageSeconds` ago, or that has no start time. */
function kubeletIn(state: string, ageSeconds?: number, change: Record<string, string> = {}) {
  const now = Date.now();
  const [activeState, subState] = state.split('/');
  const started = ageSeconds === undefined ? '' : systemd(now - ageSeconds * 1000);
  const unit = `ActiveState=${activeState}\nSubState=${subState}\nExecMainStartTimestamp=${started}`;
  return healthyOutput({ nodeTime: new Date(now).toISOString(), unit, ...change });
}

/** Records the CSRs of a node that gives these answers in turn, and checks that every answer was requested. */
async function record(cluster: FakeCluster, answers: Array<() => Promise<Record<string, string>>>) {
  let calls = 0;
  const transport = stubTransport(() => answers[calls++]!());
  const { uids, waited } = await recordCsrs({ cluster: cluster.connection, transport, signal }, what);
  assert.equal(calls, answers.length);
  return { uids, waited };
}

describe('the CSRs that exist before a restart', { concurrency: 4 }, () => {
  it('include the CSR of a kubelet that systemd was about to start', async (t) => {
    const cluster = await fakeCluster(t);
    await addCsr(cluster, 'old', 300_000);
    const exited = kubeletIn('activating/auto-restart', 9);
    const recorded = await record(cluster, [
      async () => exited,
      async () => exited,
      async () => kubeletIn('activating/start-pre'),
      async () => kubeletIn('active/running', 0),
      async () => {
        await addCsr(cluster, 'first', 0);
        return kubeletIn('active/running', 1);
      },
    ]);
    assert.deepEqual(recorded, { uids: ['uid-old', 'uid-first'], waited: true });
  });

  for (const [outcome, state, ageSeconds] of [
    ['exits again', 'activating/auto-restart', 1],
    ['keeps running without submitting a CSR', 'active/running', 12],
  ] as const) {
    it(`are recorded once the next process ${outcome}`, async (t) => {
      const answers = [kubeletIn('activating/auto-restart', 9), kubeletIn(state, ageSeconds)];
      const recorded = await record(
        await fakeCluster(t),
        answers.map((answer) => async () => answer),
      );
      assert.deepEqual(recorded, { uids: [], waited: true });
    });
  }

  const withoutWait = {
    'has been running for a while': async () => kubeletIn('active/running', 60),
    'is stopped': async () => kubeletIn('inactive/dead', 1),
    'has a damaged certificate file': async () =>
      kubeletIn('activating/auto-restart', 1, { certState: 'corrupt' }),
    'has a valid certificate': async () => {
      const { pem } = await certificate('O=system:nodes, CN=system:node:master-1');
      const file = { certState: 'present', certLink: 'kubelet-client-1.pem', certPem: pem };
      return kubeletIn('activating/auto-restart', 1, file);
    },
  };
  for (const [condition, answer] of Object.entries(withoutWait)) {
    it(`are recorded immediately if the kubelet ${condition}`, async (t) => {
      assert.deepEqual(await record(await fakeCluster(t), [answer]), { uids: [], waited: false });
    });
  }

  it('are recorded although the node is unreachable', async (t) => {
    const cluster = await fakeCluster(t);
    await addCsr(cluster, 'old', 300_000);
    const access = { cluster: cluster.connection, transport: noTransport(), signal };
    assert.deepEqual((await recordCsrs(access, what)).uids, ['uid-old']);
  });
});
