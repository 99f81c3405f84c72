import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OVERWRITE_DATABASE } from '../../../lab/faults/etcd/data.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { repair, testKubeletIncidents } from '../support/kubeadm/kubelets.ts';
import { replaceMember } from '../support/kubeadm/members.ts';
import { labs } from '../support/use-lab.ts';

const kubeadm = await openKubeadmLab(labs['kubeadm-3']);
const { expectCauses, sh } = kubeadm;

testKubeletIncidents(kubeadm);

/** What a reboot leaves behind if the kubelet does not come up. */
const stopEverything = 'systemctl stop kubelet; crictl --timeout 60s rmp -af';

test('after a power loss that emptied the certificate and kubelet.conf, the master recovers without its own API server', async (t) => {
  await sh(
    'master-1',
    `${stopEverything}; truncate -s0 /var/lib/kubelet/pki/kubelet-client-*.pem /etc/kubernetes/kubelet.conf; systemctl start kubelet`,
  );
  await expectCauses('KubeletClientCredentialLost master-1');
  const { acts } = await repair(t, kubeadm, ['KubeletAuthRecovery', 'master-1']);
  assert.match(acts.join('\n'), /kubelet\.conf now references/);
  await assertHealthyAndClean(kubeadm.fixture);
});

test('a kubelet that did not start after a reboot is started, although its own API server is down', async (t) => {
  await sh('master-1', stopEverything);
  await expectCauses('KubeletStopped master-1');
  await repair(t, kubeadm, ['KubeletRestart', 'master-1']);
  await assertHealthyAndClean(kubeadm.fixture);
});

for (const [runbook, fault] of [
  ['KubeletAuthRecovery', 'rm /var/lib/kubelet/pki/kubelet-client-*.pem; systemctl start kubelet'],
  ['KubeletRestart', ':'],
] as const)
  test(`after a reboot, ${runbook} does not wait for an etcd member with a damaged database`, async (t) => {
    await sh('master-1', `${stopEverything}; ${OVERWRITE_DATABASE}; ${fault}`);
    await kubeadm.propose(t, runbook);
    await kubeadm.approve();
    const { outcome } = await kubeadm.expectOutcome(t, 'owed');
    assert.equal(outcome.nextRunbook, 'EtcdRecovery');
    await replaceMember(t, kubeadm, 'master-1');
  });
