import { after, test } from 'node:test';
import { crashContainers } from '../../../lab/faults/kubeadm/control-plane.ts';
import { startS3Server } from '../../support/backups/s3-server.ts';
import { onAll, testBackups } from '../support/backups/backup-lab.ts';
import { assertRestored, loseEverything } from '../support/backups/disaster.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { exclusive, labs } from '../support/use-lab.ts';

const s3 = await startS3Server();
after(() => s3[Symbol.asyncDispose]());
const backups = { every: '1m', s3: s3.bucket('etcd/') };
const kubeadm = await openKubeadmLab(
  exclusive(labs['kubeadm-3']),
  { votes: { quorumRestore: 1 } },
  {},
  { backups },
);
const { fixture, lab } = kubeadm;
const erase = () => onAll(lab, 'rm -rf /var/lib/etcd/*');

testBackups(fixture);

test('after three masters lose all data, a scheduled backup from S3 restores the cluster', async (t) => {
  await loseEverything(t, fixture, () =>
    crashContainers(lab, lab.masters, ['etcd', 'kube-apiserver'], erase),
  );
  await kubeadm.complete(t);
  await assertRestored(fixture);
});
