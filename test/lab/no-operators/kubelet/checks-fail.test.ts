import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { verifyKubeletRecovery } from '../../../../activities/cluster/kubelet/verify-recovery.ts';
import { createSshTransport } from '../../../../activities/connections/node/ssh-transport.ts';
import { apiIntName } from '../../../../lab/settings.ts';
import { loadInventory, realClusters } from '../../../../worker/config/inventory.ts';
import { requireHealthy } from '../../faults/broken.ts';
import {
  makeDurable,
  plantAdminCertificate,
  plantTemporaryToken,
  withStaleMirrorPod,
} from '../../faults/planted-faults.ts';
import { type Baseline, captureBaseline, faultsOf } from '../../support/checks/node-checks.ts';
import { type LabFixture, openLabFixture } from '../../support/lab-fixture.ts';
import { labs, useLab } from '../../support/use-lab.ts';

await useLab(labs['no-operators']);

const node = 'master-1';
let fixture: LabFixture;
let healthy: Baseline;
before(async () => {
  fixture = await openLabFixture();
  await requireHealthy(fixture.lab);
  await makeDurable(fixture.lab, node);
  healthy = await captureBaseline(fixture.lab, node);
});
after(() => fixture[Symbol.asyncDispose]());

/** Verifies the end state twice: with the test's independent checks, and with the product's activity. */
async function verifyBoth(restartedAt: number): Promise<{ ours: string[]; product: string }> {
  return {
    ours: await faultsOf(fixture.lab, node, healthy, restartedAt),
    product: await verifyWithProduct(restartedAt),
  };
}

test('both verifications pass on a node with finalized credentials', async () => {
  assert.deepEqual(await verifyBoth(0), { ours: [], product: 'verified' });
});

test('a leftover admin certificate fails both verifications', async (t) => {
  for (const directory of ['/var/lib/kubelet/pki', '/var/lib/kubelet-recovery/old-run']) {
    await t.test(directory, async () => {
      await using planted = await plantAdminCertificate(fixture.lab, node, directory);
      const { ours, product } = await verifyBoth(0);
      assert.deepEqual(ours, [`certificate of system:masters in ${planted.path}`]);
      assert.match(product, new RegExp(`no system:masters certificate .*${planted.path}`));
    });
  }
});

test('an admin kubeconfig in the backups fails both verifications', async () => {
  await using planted = await plantAdminCertificate(
    fixture.lab,
    node,
    '/var/lib/kubelet-recovery/old-run',
    'kubeconfig',
  );
  const { ours, product } = await verifyBoth(0);
  assert.deepEqual(ours, [`certificate of system:masters in ${planted.path}`]);
  assert.match(product, /no system:masters certificate/);
});

test('a leftover temporary token fails both verifications', async () => {
  await using planted = await plantTemporaryToken(fixture.lab, node);
  const { ours, product } = await verifyBoth(0);
  assert.ok(ours.includes(`temporary token in ${planted.path}`), ours.join('\n'));
  assert.match(product, /the bootstrap credential does not expire|no temporary credential remains/);
});

test('stale mirror pods, from another manifest or an unresponsive kubelet, fail both verifications', async () => {
  await withStaleMirrorPod(fixture.lab, node, async ({ pod, silentSince }) => {
    const { ours, product } = await verifyBoth(silentSince);
    assert.ok(
      ours.some((fault) => fault.startsWith(`mirror pod ${pod} is stale: hash`)),
      ours.join('\n'),
    );
    assert.equal(ours.filter((fault) => fault.includes('its status is older than the restart')).length, 3);
    assert.match(product, /could not verify that each of the 4 manifests has a mirror pod/);
  });
});

async function verifyWithProduct(restartedAt: number): Promise<string> {
  const { lab, inventory } = fixture;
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
