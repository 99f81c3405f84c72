import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { recoveries } from '../../../domain/runbooks/index.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import {
  backUp,
  documented,
  identityOf,
  temporaryDirectory,
  untilNothingLeft,
} from '../support/backups/backup-lab.ts';
import { assertSecretReads, writeSecret } from '../support/backups/disaster.ts';
import { cpr, runCpr, untilFindings } from '../support/cpr.ts';
import { enableEncryption } from '../support/encryption.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { exclusive, labs } from '../support/use-lab.ts';

const kubeadm = await openKubeadmLab(exclusive(labs['kubeadm-1']));
const { fixture, lab } = kubeadm;
const sh = (script: string) => kubeadm.sh('master-0', script);
const identity = `--identity=${identityOf(lab)}`;

async function leaders(): Promise<string[]> {
  const leases = ['lease/kube-controller-manager', 'lease/kube-scheduler'];
  const holders = '--output=jsonpath={.items[*].spec.holderIdentity}';
  return (await lab.kubectl(['get', '--namespace=kube-system', ...leases, holders])).split(' ');
}

test('etcd under systemd passes the checks', async (t) => {
  const before = await leaders();
  await sh(readFileSync(new URL('../support/backups/to-systemd-etcd.sh', import.meta.url), 'utf8'));
  // The old Leases look valid for a while, and expire before the restarted controllers acquire them.
  await waitUntil(
    'the controllers have new leaders',
    async () => (await leaders()).find((holder) => before.includes(holder)) ?? true,
    { withinMs: 120_000 },
  );
  await kubeadm.expectCauses();
  const shown = await cpr(fixture, ['diagnose', lab.name, '-o', 'wide']);
  t.diagnostic(shown);
  assert.match(shown, /runs etcd under systemd/);
  assert.match(shown, /etcd\s+members/);
  assert.match((await runCpr(fixture, ['doctor', lab.name])).stdout, /etcd runs under systemd/);
});

test('a stopped kubelet is still repaired', async (t) => {
  await sh('systemctl stop kubelet');
  await kubeadm.propose(t, 'KubeletRestart');
  await kubeadm.complete(t);
});

test('its backup is tested', async () => {
  await enableEncryption(lab);
  await writeSecret(lab, 'in-backup');
  assert.equal((await backUp(fixture)).record.backup?.test.result, 'passed');
  await untilNothingLeft(lab);
  await writeSecret(lab, 'after-backup');
});

test("a corrupt database is reported with the unit's error, and every repair is refused", async (t) => {
  await sh(`systemctl stop etcd
    dd if=/dev/urandom of=/var/lib/etcd/member/snap/db bs=4096 count=4 conv=notrunc
    systemctl start --no-block etcd`);
  const [first] = await untilFindings(fixture, 'etcd is down', ([one]) => one?.code === 'EtcdQuorumLost');
  t.diagnostic((await runCpr(fixture, ['diagnose', lab.name])).stdout);
  assert.match(first?.errors?.[0]?.fact ?? '', /etcd exited with .*database/);
  const runbooks = recoveries.filter(({ installation }) => installation?.needsLocalEtcd);
  for (const command of [
    ['recover', lab.name],
    ...runbooks.map(({ name }) => ['recover', lab.name, `--runbook=${name}`]),
    ['snapshots', 'restore', lab.name, identity],
  ]) {
    const { code, stdout, stderr } = await runCpr(fixture, command);
    t.diagnostic(stdout + stderr);
    assert.equal(code, exitCodes.refused);
    assert.match(stdout, /cpr\s+explain\s+systemd-etcd/);
  }
  assert.equal(await sh('ls -d /var/lib/etcd-recovery/staged-* 2>/dev/null || :'), '');
});

test("the documented restore works, also after etcd's configuration and certificates are lost", async () => {
  const unpacked = join(temporaryDirectory(), 'backup');
  await cpr(fixture, ['snapshots', 'decrypt', lab.name, identity, `--unpack=${unpacked}`]);
  await sh(`systemctl disable --now etcd
    rm -rf /etc/etcd.env /etc/ssl/etcd /etc/systemd/system/etcd.service /root/backup
    systemctl daemon-reload
    mkdir /root/backup`);
  for (const name of readdirSync(unpacked))
    await lab.ssh('master-0', ['sudo', 'dd', `of=/root/backup/${name}`], {
      input: readFileSync(join(unpacked, name)),
    });
  await sh(documented('Missing files', 0, 'systemd-etcd'));
  for (const step of [0, 1, 2]) await sh(documented('Restore', step, 'systemd-etcd'));
  await kubeadm.expectCauses();
  await assertSecretReads(lab, 'in-backup');
  await assert.rejects(assertSecretReads(lab, 'after-backup'), /NotFound/);
  await sh('test -s /etc/ssl/etcd/ssl/ca-key.pem');
  assert.equal((await backUp(fixture)).record.backup?.test.result, 'passed');
});
