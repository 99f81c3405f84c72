import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { proveKubeletServes } from '../../../activities/kubelet-restart/restart.ts';
import { scriptHashes } from '../../../activities/shell/scripts.ts';
import { fails } from '../support/failures.ts';
import { fakeApi } from '../support/fakes/api.ts';
import { clusterWith } from '../support/fakes/node.ts';
import { hung, node, runDirectory, stalledNode, type StalledNode } from './stalled-node.ts';

const manifest = 'etc/kubernetes/manifests/etcd-pod.yaml';

/** Verifies the node as a worker node, or as a master if `master` names it. */
async function verify(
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
  const access = { cluster: clusterWith(master, api.kubeconfig), transport: on.transport, signal };
  const input = { cluster: 'fake', node, runId: 'kr-1', scripts: scriptHashes(), soakMs: 0, timeoutMs: 1 };
  return { on, result: proveKubeletServes(access, input) };
}

describe('verifying a restarted kubelet', { concurrency: 2 }, () => {
  it('needs no control plane on a worker node, and marks the run as finished there', async (t) => {
    const { on, result } = await verify(t, {}, (each) => each.remove(manifest));
    assert.deepEqual((await result).proofs, [
      'the kubelet is running',
      'the kubelet is renewing its Lease',
      'the Node is Ready',
      'the kubelet responds on port 10248',
      'the container runtime responds',
    ]);
    assert.equal(on.read(`${runDirectory}/concluded`), 'healed\n');
  });

  it('needs static pods and etcd on a master', async (t) => {
    const { on, result } = await verify(t, { master: node });
    await assert.rejects(result, fails('NotYetHealthy', /mirror pod.*etcd member is healthy/));
    assert.equal(on.has(`${runDirectory}/concluded`), false);
  });

  for (const [what, seen, change, message] of [
    ['the Lease predates the restart', { renewedAt: new Date(0) }, undefined, /is renewing its Lease/],
    ['the Node is not Ready', { ready: 'Unknown' }, undefined, /the Node is Ready: Unknown/],
    ['the kubelet hangs again', {}, hung, /responds on port 10248: probe result: no response/],
  ] as [string, object, ((on: StalledNode) => void) | undefined, RegExp][])
    it(`fails while ${what}`, async (t) => {
      const { result } = await verify(t, seen, (on) => {
        on.remove(manifest);
        change?.(on);
      });
      await assert.rejects(result, fails('NotYetHealthy', message));
    });
});
