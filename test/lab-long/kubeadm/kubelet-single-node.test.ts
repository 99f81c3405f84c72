import assert from 'node:assert/strict';
import { test } from 'node:test';
import { whileBroken } from '../../lab/support/broken.ts';
import { kubeletLab, testKubeletIncidents } from '../support/kubeadm-kubelets.ts';

const kubelets = await kubeletLab(1);
const { lab, expectCauses, repair, sh } = kubelets;
const node = 'master-0';

testKubeletIncidents(kubelets);

test('a kubelet that was given a copy of admin.conf gets its own identity back', async (t) => {
  const adminFiles = 'sha256sum /etc/kubernetes/*admin.conf';
  const before = await sh(node, adminFiles);
  await sh(
    node,
    'rm /var/lib/kubelet/pki/kubelet-client-*; cp /etc/kubernetes/admin.conf /etc/kubernetes/kubelet.conf; systemctl restart kubelet',
  );
  await expectCauses(`AdminCredentialOnNode ${node}`);
  await repair(t, node);
  await expectCauses();
  assert.equal(await sh(node, adminFiles), before);
});

test('a hung containerd is restarted', async (t) => {
  await whileBroken(lab, 'runtime-hung', node, async () => {
    await expectCauses(`ContainerRuntimeHung ${node}`);
    assert.ok((await repair(t, node)).acts.includes('restarted containerd'));
  });
});

test('the leftovers of a terminated run are cleaned up', async (t) => {
  const files = '/etc/kubernetes/kubelet.conf.cpr-0ld /var/lib/etcd/.cpr-snapshot-0ld.part';
  await sh(node, `mkdir -p /var/lib/kubelet-recovery/0ld; touch ${files}`);
  await expectCauses(`UnfinishedRecoveryOnNode ${node}`);
  assert.equal((await repair(t, node)).plan.runbook, 'Cleanup');
  assert.equal(await sh(node, `ls ${files} 2>/dev/null || :`), '');
});
