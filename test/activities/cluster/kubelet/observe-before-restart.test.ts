import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { observeBeforeRestart } from '../../../../activities/cluster/kubelet/observe-before-restart.ts';
import { observeNodeHealth } from '../../../../activities/cluster/kubelet/observe-kubelet.ts';
import { failure } from '../../../../activities/common/failure.ts';
import type { NodeScriptCall } from '../../../../activities/connections/node/transport.ts';
import { checkBeforeRestart } from '../../../../domain/runbooks/kubelet-auth-recovery/before-restart.ts';
import { fakeApi } from '../../support/fakes/api.ts';
import { clusterWith, fakeNode } from '../../support/fakes/node.ts';
import { healthyOutput, stubTransport } from '../../support/stub-transport.ts';

const { signal } = new AbortController();

interface Change {
  /** Overrides the output of a master. */
  output?: (call: NodeScriptCall) => Record<string, string> | undefined;
  /** The master that is not Ready. */
  notReady?: string;
  /** Seconds since the signer renewed its Lease. */
  renewed?: number;
}

async function observe(t: TestContext, { output, notReady, renewed = 0 }: Change = {}) {
  const calls: string[] = [];
  const api = await fakeApi(t, ({ path, query }) => {
    assert.equal(query.get('resourceVersion'), null, 'reads must bypass the cache');
    if (path === '/version') return { body: { gitVersion: 'v1.34.4' } };
    const renewTime = new Date(Date.now() - renewed * 1000).toISOString();
    if (path.includes('/leases/'))
      return { body: { spec: { holderIdentity: 'x', renewTime, leaseDurationSeconds: 15 } } };
    const status = path.endsWith(`/${notReady}`) ? 'False' : 'True';
    return { body: { metadata: { uid: 'u' }, status: { conditions: [{ type: 'Ready', status }] } } };
  });
  const transport = stubTransport(async (call) => {
    calls.push(`${call.node} ${call.args?.[1]}`);
    return healthyOutput({ nodeName: call.node, ...output?.(call) });
  });
  const { masters, ...cluster } = clusterWith('master-1', api.kubeconfig);
  const three = { ...masters, 'master-0': { address: '10.0.0.11' }, 'master-2': { address: '10.0.0.13' } };
  const seen = await observeBeforeRestart({ ...cluster, masters: three }, transport, 'master-1', signal);
  return { seen, calls: calls.toSorted() };
}

describe('observeBeforeRestart', { concurrency: 4 }, () => {
  it('checks only the health of the other masters, which is enough to decide', async (t) => {
    const { seen, calls } = await observe(t, { notReady: 'master-1' });
    assert.deepEqual(calls, ['master-0 health', 'master-1 15', 'master-2 health']);
    assert.ok(seen);
    assert.equal(checkBeforeRestart(seen, 'master-1'), undefined);
  });

  const problems: Record<string, Change> = {
    'the API server of another master is not ready': {
      output: ({ node }) => (node === 'master-2' ? { 'health.api.code': '500' } : undefined),
    },
    'the etcd member of another master is unresponsive': {
      output: ({ node }) => (node === 'master-0' ? { 'health.etcd.code': '000 exit 28' } : undefined),
    },
    'another master is unreachable': {
      output: ({ node }) => {
        if (node === 'master-2') throw failure('NodeUnreachable', 'connection refused');
        return undefined;
      },
    },
    'another master is not Ready': { notReady: 'master-2' },
    'the signer is down': { renewed: 600 },
  };
  for (const [problem, change] of Object.entries(problems)) {
    it(`requires a full observation when ${problem}`, async (t) => {
      assert.equal((await observe(t, change)).seen, undefined);
    });
  }

  it('runs only one curl on the other masters', async (t) => {
    const node = fakeNode(t);
    node.write('fake/http-6443', 'ok');
    node.write('fake/http-9980', 'ok');
    node.write('fake/runtime', 'no-crictl');
    const { etcd, apiServer } = await observeNodeHealth(node.transport, 'master-1', {});
    assert.deepEqual([etcd.healthy, apiServer.healthy], [true, true]);
  });
});
