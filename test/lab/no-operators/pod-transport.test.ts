import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { observeNode } from '../../../activities/cluster/kubelet/observe-kubelet.ts';
import { isFailure } from '../../../activities/common/failure.ts';
import { createSshTransport } from '../../../activities/connections/node/ssh-transport.ts';
import { createPodTransport } from '../../../activities/connections/pod/pod-transport.ts';
import { createClusterLock } from '../../../activities/engine/lock/cluster-lock.ts';
import { loadInventory, realClusters } from '../../../worker/config/inventory.ts';
import { until } from '../../temporal/support/processes.ts';
import { requireHealthy, withFault } from '../faults/broken.ts';
import { healthCheckWorkflow, isFault } from '../support/health-check.ts';
import { useFixture } from '../support/kubelet-lab.ts';
import { labs } from '../support/use-lab.ts';

const rbac = join(import.meta.dirname, '../../../deploy/rbac/pod-lane/pod-lane.yaml');
const namespace = 'control-plane-recovery-nodes';
// A lab that was already running is kept. Hooks run in order, so this precedes the fixture's teardown.
after(() => fixture.lab.kubectl(['delete', '--wait=false', '-f', rbac]));
const fixture = await useFixture(labs['no-operators'], (cluster) =>
  Object.assign(cluster, { nodeAccess: 'pod' }),
);
await fixture.lab.kubectl(['apply', '-f', rbac]);

async function pods(): Promise<string[]> {
  const names = await fixture.lab.kubectl(['-n', namespace, 'get', 'pods', '-o', 'name']);
  return names.split('\n').filter(Boolean);
}

test('with SSH closed on every master, all three are inspected from pods, and the pods are removed', async (t) => {
  const { lab } = fixture;
  await fixture.startWorker();
  await requireHealthy(lab);
  await withSshClosed(lab.masters, async () => {
    const { findings, cost } = await healthCheckWorkflow(fixture);
    t.diagnostic(`${cost.apiCalls} API calls, ${cost.milliseconds} ms`);
    assert.deepEqual(findings.filter(isFault), []);
    await until(async () => (await pods()).length === 0);
  });
});

test('a master with a stopped kubelet is reported as unreachable through pods, not as healthy or faulty', async () => {
  const { lab } = fixture;
  await requireHealthy(lab);
  await withFault(lab, 'kubelet-stopped', 'master-1', async () => {
    const clusters = realClusters(await loadInventory(fixture.inventory));
    const transport = createPodTransport(
      clusters[lab.name] ?? assert.fail('the lab is not in its inventory'),
    );
    await assert.rejects(observeNode(transport, 'master-1', {}), (error) =>
      isFailure(error, 'NodeUnreachable'),
    );
    const { kubelet } = await observeNode(transport, 'master-0', {});
    assert.equal(kubelet.nodeName, 'master-0');
  });
});

test('a lock that is taken through pods excludes a rescue over SSH, although one kubelet is stopped', async () => {
  const { lab } = fixture;
  const cluster = realClusters(await loadInventory(fixture.inventory))[lab.name]!;
  const site = createClusterLock(
    { cluster, transport: createPodTransport(cluster) },
    { kind: 'worker', id: 'site', description: 'a site' },
  );
  const rescue = createClusterLock(
    { cluster, transport: createSshTransport(cluster) },
    { kind: 'rescue', id: 'rescue', description: 'a rescue' },
  );
  const states = async () => (await rescue.check()).map(({ state }) => state);
  await requireHealthy(lab);
  await withFault(lab, 'kubelet-stopped', 'master-1', async () => {
    assert.equal(await site.acquire(), undefined);
    assert.equal((await rescue.acquire())?.holder, 'a site');
    assert.deepEqual(await states(), ['held', 'free', 'held']);
    assert.deepEqual(await site.release(), []);
    assert.deepEqual(await states(), ['free', 'free', 'free']);
  });
});

/** Closes SSH on all of these masters while `work` runs. */
async function withSshClosed(masters: readonly string[], work: () => Promise<void>): Promise<void> {
  const [first, ...rest] = masters;
  if (first === undefined) return await work();
  await withFault(fixture.lab, 'ssh-closed', first, () => withSshClosed(rest, work));
}
