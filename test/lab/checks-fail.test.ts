import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { createSshTransport } from '../../activities/connections/node/ssh-transport.ts';
import { verifyKubeletRecovery } from '../../activities/kubelet/verify-recovery.ts';
import { apiIntName } from '../../lab/settings.ts';
import { loadInventory, realClusters } from '../../worker/config/inventory.ts';
import { requireHealthy } from './support/broken.ts';
import {
  makeDurable,
  plantAdminCertificate,
  plantTemporaryToken,
  withStaleMirrorPod,
} from './support/plants.ts';
import { type Before, faultsOf, rememberHealthy } from './support/proof/node-proof.ts';
import { openStage, type Stage } from './support/stage.ts';

const node = 'master-1';
let stage: Stage;
let healthy: Before;
before(async () => {
  stage = await openStage();
  await requireHealthy(stage.lab);
  await makeDurable(stage.lab, node);
  healthy = await rememberHealthy(stage.lab, node);
});
after(() => stage[Symbol.asyncDispose]());

/** Verifies the end state twice: with the test's independent checks, and with the product's activity. */
async function proofs(restartedAt: number): Promise<{ ours: string[]; product: string }> {
  return {
    ours: await faultsOf(stage.lab, node, healthy, restartedAt),
    product: await productSays(restartedAt),
  };
}

test('both verifications pass on a node with finalized credentials', async () => {
  assert.deepEqual(await proofs(0), { ours: [], product: 'verified' });
});

test('a leftover admin certificate fails both verifications', async (t) => {
  for (const place of ['/var/lib/kubelet/pki', '/var/lib/kubelet-recovery/old-run']) {
    await t.test(place, async () => {
      await using planted = await plantAdminCertificate(stage.lab, node, place);
      const { ours, product } = await proofs(0);
      assert.deepEqual(ours, [`certificate of system:masters in ${planted.path}`]);
      assert.match(product, new RegExp(`no system:masters certificate .*${planted.path}`));
    });
  }
});

test('an admin kubeconfig in the backups fails both verifications', async () => {
  await using planted = await plantAdminCertificate(
    stage.lab,
    node,
    '/var/lib/kubelet-recovery/old-run',
    'kubeconfig',
  );
  const { ours, product } = await proofs(0);
  assert.deepEqual(ours, [`certificate of system:masters in ${planted.path}`]);
  assert.match(product, /no system:masters certificate/);
});

test('a leftover temporary token fails both verifications', async () => {
  await using planted = await plantTemporaryToken(stage.lab, node);
  const { ours, product } = await proofs(0);
  assert.ok(ours.includes(`temporary token in ${planted.path}`), ours.join('\n'));
  assert.match(product, /the bootstrap credential does not expire|no temporary credential remains/);
});

test('stale mirror pods, from another manifest or an unresponsive kubelet, fail both verifications', async () => {
  await withStaleMirrorPod(stage.lab, node, async ({ pod, silentSince }) => {
    const { ours, product } = await proofs(silentSince);
    assert.ok(
      ours.some((fault) => fault.startsWith(`mirror pod ${pod} is stale: hash`)),
      ours.join('\n'),
    );
    assert.equal(ours.filter((fault) => fault.includes('its status is older than the restart')).length, 3);
    assert.match(product, /could not verify that each of the 4 manifests has a mirror pod/);
  });
});

async function productSays(restartedAt: number): Promise<string> {
  const { lab, inventory } = stage;
  const clusters = realClusters(await loadInventory(inventory));
  const cluster = clusters[lab.name];
  assert.ok(cluster);
  const input = {
    cluster: lab.name,
    node,
    runId: 'proof',
    since: new Date(restartedAt * 1000).toISOString(),
    server: `https://${apiIntName(lab.settings)}:6443`,
    soakMs: 0,
    timeoutMs: 1,
    stage: 'graduated' as const,
  };
  const { signal } = new AbortController();
  try {
    await verifyKubeletRecovery(cluster, createSshTransport(cluster), input, signal);
    return 'verified';
  } catch (error) {
    return (error as Error).message;
  }
}
