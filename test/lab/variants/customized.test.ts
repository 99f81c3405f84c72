import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import type { QuorumPlan } from '../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { backUp, identityOf, testOneBackup } from '../support/backups/backup-lab.ts';
import { assertSecretReads, writeSecret } from '../support/backups/disaster.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { cpr } from '../support/cpr.ts';
import { assertDataLossMatchesPlan } from '../support/etcd/restore-fixture.ts';
import { assertRenewed, proposeRenewal } from '../support/kubeadm/certificates.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { startWriter } from '../support/writer.ts';

const kubeadm = await openKubeadmLab(
  { platform: 'kubeadm', customized: true },
  { votes: { quorumRestore: 1 } },
);
const { fixture, lab, apply, complete } = kubeadm;
const sh = (script: string) => kubeadm.sh('master-0', script);

test('nothing is in the default places, and doctor and diagnose find no fault', async () => {
  assert.equal(await sh('ls -A /var/lib/etcd; find /etc/kubernetes -name pki; ss -Hltn sport = 6443'), '');
  assert.match(await cpr(fixture, ['doctor', lab.name]), /^Ready/m);
  await assertHealthyAndClean(fixture);
});

test('expired certificates are renewed, and keep their key algorithm', async (t) => {
  await apply('certificates-expired');
  await proposeRenewal(t, kubeadm, 'urgent');
  await complete(t);
  assert.match(await sh('openssl x509 -noout -text -in /etc/kubernetes/ssl/apiserver.crt'), /id-ecPublicKey/);
  const pid = '$(crictl inspect $(crictl ps -q --name virtual-ip) | jq .info.pid)';
  // Like kube-vip, this pod mounts the single file, and keeps the old one until it restarts.
  await sh(`cmp /etc/kubernetes/admin.conf /proc/${pid}/root/etc/kubernetes/admin.conf`);
  await assertRenewed(kubeadm);
});

testOneBackup(fixture);

test('a corrupt database is restored, with its encrypted Secrets', async (t) => {
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  const secret = crypto.randomUUID();
  await writeSecret(lab, secret);
  await backUp(fixture);
  await apply('etcd-all-corrupt');
  const restore = [
    'snapshots',
    'restore',
    lab.name,
    `--identity=${identityOf(lab)}`,
    '--by=ada',
    '--timeout=100s',
  ];
  await cpr(fixture, restore, exitCodes.waiting);
  const { state } = await complete(t);
  await assertSecretReads(lab, secret);
  await assertDataLossMatchesPlan(t, writer, (state.plan as QuorumPlan).pins);
  await assertHealthyAndClean(fixture);
});
