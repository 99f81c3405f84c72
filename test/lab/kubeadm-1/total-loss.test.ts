import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { adminKubeconfig } from '../../../lab/handle.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { WORKER } from '../../../lab/settings.ts';
import { createIdentity } from '../../../worker/storage/identities.ts';
import { startS3Server, withoutS3 } from '../../support/backups/s3-server.ts';
import { identityOf } from '../support/backups/backup-lab.ts';
import { giveFile, restoreWithoutCpr, takeBackup } from '../support/drills/backups.ts';
import { expectNoKeys, openDrillLab } from '../support/drills/drill-lab.ts';
import { bootBlankMachine } from '../support/drills/machines.ts';
import { expectHealthyAfterReboot, replaceIn } from '../support/rescue/address.ts';
import { approve, hostKeyPrompt } from '../support/rescue/rescue-lab.ts';

const { lab, sh, host, admin, stranger, expectMaster, expectRescued, startWriting } = await openDrillLab({
  platform: 'kubeadm',
  masters: 1,
  worker: true,
});

async function expectNewPodOnWorker(): Promise<void> {
  const [image] = /\S+pause:[\d.]+/.exec((await sh(WORKER, 'crictl images')).replaceAll(/ +/g, ':'))!;
  const name = `drill-${crypto.randomUUID()}`;
  await lab.kubectl(['create', 'deployment', name, `--image=${image}`]);
  const runs = async () => {
    const pods = await lab.kubectl(['get', 'pods', '-l', `app=${name}`, '-o', 'wide']);
    return new RegExp(`Running .* ${WORKER}`).test(pods) || pods;
  };
  await waitUntil('a new pod runs', runs, { withinMs: 180_000, everyMs: 2000 });
  assert.match(await lab.kubectl(['get', 'node', WORKER]), / Ready /);
}

test(
  "a reinstalled master is rebuilt from 0.3.0's backup in a bucket, although cpr is killed",
  { skip: withoutS3 },
  async (t) => {
    await using s3 = await startS3Server();
    const bucket = s3.bucket('etcd');
    const expectNoLoss = await startWriting(t);
    const { record } = await takeBackup(lab, { release: '0.3.0', s3: bucket });
    const keys = Object.entries(s3.env).map(([name, value]) => `${name}=${value}`);
    const command = (node: string, key = 'prod.age-key') =>
      `env ${keys.join(' ')} cpr rescue ${host(node)} --from s3://${bucket.bucket}/etcd --endpoint ${bucket.endpoint} --backup-key ${key}`;
    const person = await stranger();
    giveFile(person, identityOf(lab), 'prod.age-key');
    writeFileSync(join(person.home, 'wrong.key'), (await createIdentity()).text);
    const expectRefusal = async (line: string, pattern: RegExp) => {
      const { code, text } = await person.sh(line);
      t.diagnostic(text);
      assert.match(text, pattern);
      assert.ok(code !== exitCodes.done && code !== exitCodes.waiting);
    };
    await bootBlankMachine(lab, 'master-1');
    person.trustHostKeys(['master-1', WORKER]);
    await expectRefusal(command('master-1', 'wrong.key'), /encrypted for a different key/);
    await expectRefusal(command(WORKER), /belongs to a cluster/);
    await expectRefusal(command('master-1'), /old control plane still responds/);
    await sh('master-1', 'crictl rmi $(crictl images | awk "/kube-scheduler/ { print \\$3 }")');
    await expectRefusal(command('master-1'), /lacks images .*kube-scheduler/);
    await person.sh('rm -r .local/state');

    await bootBlankMachine(lab, 'master-0');
    const killed = person.start(command('master-0'));
    await killed.answer(hostKeyPrompt, 'yes');
    await approve(killed, 'ControlPlaneRebuild');
    await sh(
      'master-0',
      'timeout 50 sh -c "until [ -e /var/lib/cpr-runbooks/*/claimed ]; do sleep 0.1; done"',
    );
    killed.signal('SIGKILL');
    await killed.exits(137);
    t.diagnostic(killed.screen());
    assert.match(
      await expectRescued(t, person, person.start(command('master-0'))),
      /cpr setup .* --backup-key prod.age-key --backup-bucket s3:/,
    );

    await expectMaster('master-0');
    await expectNewPodOnWorker();
    await expectNoKeys(person);
    assert.equal(await sh('master-0', 'ls -A /var/lib/etcd; crictl pods -q --name cpr-'), 'member\n');
    await expectNoLoss(
      (revision) => revision > record.revision && revision < record.revision + 1_000_000_000,
    );
  },
);

test('certificates that expired since the backup: without cpr, and then with a new name and address', async (t) => {
  // etcd keeps its certificates, because it reads them again for the backup's connection.
  const setExpiry = readFileSync(
    new URL('../../../lab/faults/kubeadm/set-expiry.sh', import.meta.url),
    'utf8',
  );
  await sh(
    'master-0',
    `cp -a /etc/kubernetes/pki/etcd /run/; set -- -60\n${setExpiry}\ncp -a /run/etcd pki/`,
  );
  const { path } = await takeBackup(lab);
  await bootBlankMachine(lab, 'master-0');
  await restoreWithoutCpr(lab, path);
  await expectMaster('master-0');
  await expectNewPodOnWorker();

  const [from, to] = [lab.address('master-0'), `${lab.settings.subnet}.21`];
  await bootBlankMachine(lab, 'master-0', { hostname: 'spare', address: to });
  replaceIn(adminKubeconfig(lab.settings), from, to);
  const person = await admin();
  giveFile(person, identityOf(lab), 'key');
  giveFile(person, path, 'downloaded.age');
  const terminal = person.start(`cpr rescue ${host()} --from downloaded.age --backup-key key`);
  await approve(terminal, 'ControlPlaneRebuild');
  assert.match(
    terminal.screen().replaceAll(/\s+/g, ' '),
    new RegExp(`replace ${from} with ${to} in their /etc/kubernetes/kubelet.conf.* Renew the expired`),
  );
  await sh(WORKER, `sed -i s/${from}/${to}/ /etc/kubernetes/kubelet.conf; systemctl restart kubelet`);
  await expectRescued(t, person, terminal);
  await expectMaster('master-0');
  await expectNewPodOnWorker();
  await expectHealthyAfterReboot(lab, 'master-0', person);
});
