import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planRunbook, simulateCluster } from 'control-plane-recovery/testing';

const module = new URL('./runbook.ts', import.meta.url);

test('verifies each master before it stops the next', () => {
  const verdict = planRunbook(module, simulateCluster('kubeadm'));
  assert.equal(verdict.kind, 'proceed', verdict.because);
  assert.deepEqual(
    verdict.plan.steps.slice(0, 4).map(({ id }) => id),
    ['run-stop-master-0', 'run-start-master-0', 'verify-healthy-master-0', 'run-stop-master-1'],
  );
});

test('refuses while the etcd member of another master is down', () => {
  const cluster = simulateCluster('kubeadm', { 'master-2': 'etcd-data-corrupt' });
  const verdict = planRunbook(module, cluster, { node: 'master-0' });
  assert.equal(verdict.kind, 'refuse');
  assert.equal(verdict.reason, 'OtherMasterUnhealthy');
});
