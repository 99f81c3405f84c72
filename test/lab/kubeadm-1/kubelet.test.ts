import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { repair, testKubeletIncidents } from '../support/kubeadm/kubelets.ts';
import { labs } from '../support/use-lab.ts';

const kubeadm = await openKubeadmLab(labs['kubeadm-1']);
const { expectCauses, sh } = kubeadm;
const node = 'master-0';

testKubeletIncidents(kubeadm);

test('a kubelet that was given a copy of admin.conf gets its own identity back', async (t) => {
  const adminFiles = 'sha256sum /etc/kubernetes/*admin.conf';
  const before = await sh(node, adminFiles);
  await sh(
    node,
    'rm /var/lib/kubelet/pki/kubelet-client-*; cp /etc/kubernetes/admin.conf /etc/kubernetes/kubelet.conf; systemctl restart kubelet',
  );
  await expectCauses(`AdminCredentialOnNode ${node}`);
  await repair(t, kubeadm, ['KubeletAuthRecovery', node]);
  assert.equal(await sh(node, adminFiles), before);
  await assertHealthyAndClean(kubeadm.fixture);
});

test('the leftovers of a terminated run are cleaned up', async (t) => {
  const files = '/etc/kubernetes/kubelet.conf.cpr-0ld /var/lib/etcd/.cpr-snapshot-0ld.part';
  await sh(node, `mkdir -p /var/lib/kubelet-recovery/0ld; touch ${files}`);
  await expectCauses(`UnfinishedRecoveryOnNode ${node}`);
  await repair(t, kubeadm, ['Cleanup', node]);
  assert.equal(await sh(node, `ls ${files} 2>/dev/null || :`), '');
  await assertHealthyAndClean(kubeadm.fixture);
});
