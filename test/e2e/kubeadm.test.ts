import { test } from 'node:test';
import { testBackups } from '../lab/support/backups/backup-lab.ts';
import { assertRenewed, proposeRenewal } from '../lab/support/kubeadm/certificates.ts';
import { openKubeadmLab } from '../lab/support/kubeadm/kubeadm-lab.ts';
import { replaceMember } from '../lab/support/kubeadm/members.ts';
import { assertRepeated, repeating } from '../lab/support/repeat.ts';
import { labs } from '../lab/support/use-lab.ts';

// Backups and two recoveries on unmodified kubeadm, in which every mutating activity runs twice. See also test/lab/kubeadm-3.
const kubeadm = await openKubeadmLab(labs['kubeadm-3'], {}, repeating);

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
