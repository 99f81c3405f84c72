import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { proveKubeletServes } from '../../../activities/kubelet-restart/verify-kubelet.ts';
import { fails } from '../support/failures.ts';
import { fakeApi } from '../support/fakes/api.ts';
import { clusterWith } from '../support/fakes/node.ts';
import { hung, node, runDirectory, stalledNode, type StalledNode } from './stalled-node.ts';

const manifest = 'etc/kubernetes/manifests/etcd-pod.yaml';

/** The node as a worker, or as the master that its inventory names. */
async function proved(
  t: TestContext,
  { master = 'master-0', renewedAt = new Date(), ready = 'True' },
  change?: (on: StalledNode) => void,
) {
  const on = await stalledNode(t, change);
  on.write(`${runDirectory}/restart-1`, 'invocation-before\n');
  const api = await fakeApi(t, ({ path }) => {
    if (path.includes('/leases/')) return { body: { spec: { renewTime: renewedAt.toISOString() } } };
    if (path.endsWith('/pods')) return { body: { kind: 'PodList', items: [] } };
    return { body: { metadata: { name: node }, status: { conditions: [{ type: 'Ready', status: ready }] } } };
  });
  const { signal } = new AbortController();
  const reach = { cluster: clusterWith(master, api.kubeconfig), transport: on.transport, signal };
  const input = { cluster: 'fake', node, runId: 'kr-1', soakMs: 0, timeoutMs: 1 };
  return { on, result: proveKubeletServes(reach, input) };
}

describe('the proof that a kubelet serves', { concurrency: 2 }, () => {
  it('needs no control plane on a worker, and notes there that the run is over', async (t) => {
    const { on, result } = await proved(t, {}, (each) => each.remove(manifest));
    assert.deepEqual((await result).proofs, [
      'the kubelet runs',
      'it renews its lease',
      'its Node is Ready',
      'it answers on port 10248',
      'its container runtime answers',
    ]);
    assert.equal(on.read(`${runDirectory}/concluded`), 'healed\n');
  });

  it('needs static pods and etcd on a master', async (t) => {
    const { on, result } = await proved(t, { master: node });
    await assert.rejects(result, fails('NotYetHealthy', /mirror pod.*etcd member is healthy/));
    assert.equal(on.has(`${runDirectory}/concluded`), false);
  });

  for (const [what, seen, change, message] of [
    ['its lease is older than its start', { renewedAt: new Date(0) }, undefined, /renews its lease/],
    ['its Node is not Ready', { ready: 'Unknown' }, undefined, /its Node is Ready: Unknown/],
    ['it hangs again', {}, hung, /answers on port 10248: it is silent/],
  ] as [string, object, ((on: StalledNode) => void) | undefined, RegExp][])
    it(`is missing while ${what}`, async (t) => {
      const { result } = await proved(t, seen, (on) => {
        on.remove(manifest);
        change?.(on);
      });
      await assert.rejects(result, fails('NotYetHealthy', message));
    });
});
