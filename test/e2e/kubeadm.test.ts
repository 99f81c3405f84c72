import { test } from 'node:test';
import { faultNamed } from '../../lab/faults/index.ts';
import { silentProgress } from '../../lab/host/progress.ts';
import { approveRenewal, expectRenewed, proposeRenewal } from '../lab-long/support/certificates.ts';
import { replaceMember } from '../lab-long/support/kubeadm-members.ts';
import { ownFixture } from '../lab-long/support/kubelet-lab.ts';
import { assertRepeated, repeating } from '../lab/support/repeat.ts';

// Two recoveries on unmodified kubeadm, in which every mutating activity runs twice. See also test/lab-long/kubeadm.
const policy = { reobserveEvery: '5s', soak: '1s', etcd: { seenFor: '5s' } };
const fixture = await ownFixture('kubeadm', (cluster) => (cluster.policy = policy), 3);
const worker = await fixture.startWorker(repeating);
const apply = (fault: string) =>
  faultNamed(fault).break(fixture.lab, 'master-0', { progress: silentProgress() });

test('EtcdRecovery replaces the member on the init node', async (t) => {
  await apply('etcd-data-lost');
  await replaceMember(t, fixture, 'master-0');
  assertRepeated([worker], ['takeSnapshot', 'quarantineEtcd', 'removeMember', 'addMember']);
});

test('ControlPlaneCertificates renews certificates that expired while the cluster was running', async (t) => {
  await apply('certificates-expired');
  await proposeRenewal(fixture, 'urgent');
  await approveRenewal(fixture);
  await expectRenewed(t, fixture);
  assertRepeated([worker], ['backUpCertificates', 'renewWithKubeadm', 'restartControlPlane']);
});
