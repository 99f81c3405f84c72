import { test } from 'node:test';
import { testBackups } from '../lab-long/backups/support/backup-lab.ts';
import { assertRenewed, proposeRenewal } from '../lab-long/kubeadm/support/certificates.ts';
import { openKubeadmLab } from '../lab-long/kubeadm/support/kubeadm-lab.ts';
import { replaceMember } from '../lab-long/kubeadm/support/members.ts';
import { assertRepeated, repeating } from '../lab/support/repeat.ts';

// Backups and two recoveries on unmodified kubeadm, in which every mutating activity runs twice. See also test/lab-long/kubeadm.
const kubeadm = await openKubeadmLab(3, {}, repeating);

testBackups(kubeadm.fixture);

test('EtcdRecovery replaces the member on the init node', async (t) => {
  await kubeadm.apply('etcd-data-lost');
  await replaceMember(t, kubeadm, 'master-0');
  assertRepeated([kubeadm.worker()], ['takeSnapshot', 'quarantineEtcd', 'removeMember', 'addMember']);
});

test('ControlPlaneCertificates renews certificates that expired while the cluster was running', async (t) => {
  await kubeadm.apply('certificates-expired');
  await proposeRenewal(t, kubeadm, 'urgent');
  await kubeadm.complete(t);
  await assertRenewed(kubeadm);
  assertRepeated([kubeadm.worker()], ['backUpCertificates', 'renewWithKubeadm', 'restartControlPlane']);
});
