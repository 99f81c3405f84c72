import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { powerOff, switchOn } from '../../../lab/faults/shared/power.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { WORKER } from '../../../lab/settings.ts';
import { commandIn, expectNoKeys, openDrillLab, openSite } from '../support/drills/drill-lab.ts';
import { bootBlankMachine } from '../support/drills/machines.ts';
import { labs } from '../support/use-lab.ts';

const { lab, sh, host, admin, expectMaster, startWriting } = await openDrillLab(labs['kubeadm-3']);
const { done, refused, waiting, findings } = exitCodes;

type Site = Awaited<ReturnType<typeof openSite>>;

const untilTrue = (node: string, script: string) =>
  waitUntil(script, () => sh(node, script).then(() => true as const, String), { withinMs: 180_000 });

/** Compares the fingerprint as the refusal says, and returns the command that confirms it. */
async function confirmHostKey(site: Site, node: string, command: string): Promise<string> {
  const screen = await site.run(command, refused);
  const [, fingerprint] = (await sh(node, commandIn(screen, /^ssh-keygen/))).split(' ');
  const confirmed = commandIn(screen, /--host-key/);
  assert.ok(confirmed.endsWith(` ${fingerprint}`));
  return confirmed;
}

test('two masters are gone for good: a restore and two replacements, each naming the next command', async (t) => {
  const person = await admin();
  const site = await openSite(t, person, host());
  const expectNoLoss = await startWriting(t);
  await site.until('cpr diagnose prod', /prod: healthy/);
  await powerOff(lab, ['master-1', 'master-2']);
  await site.until('cpr diagnose prod', /etcd has lost quorum.* cpr recover prod/);
  assert.match(await site.run('cpr recover prod', refused), /`--off <master>` for each/);
  await site.run('cpr recover prod --off master-1 --off master-2', waiting);
  await site.approve();
  let screen = await site.run('cpr watch prod', findings);
  for (const node of ['master-1', 'master-2']) {
    await bootBlankMachine(lab, node);
    await site.run(
      await confirmHostKey(site, node, commandIn(screen, new RegExp(`--replace ${node}`))),
      waiting,
    );
    await site.approve();
    screen = await site.run('cpr watch prod', node === 'master-1' ? findings : done);
    await expectMaster(node);
  }
  await site.run('cpr diagnose prod', done);
  await expectNoLoss();
});

test('a dead master is replaced under another name and address despite a crash, and is fenced when it returns', async (t) => {
  const person = await admin();
  const site = await openSite(t, person, host(), '--backup-every 6h --new-backup-key');
  const expectNoLoss = await startWriting(t);
  assert.match(await site.run('cpr recover prod --replace master-2', refused), /NoMasterLost/);
  await powerOff(lab, ['master-2']);
  await bootBlankMachine(lab, WORKER, { hostname: 'master-3' });
  const advised = commandIn(await site.until('cpr diagnose prod', /--replace master-2/), /--replace/);
  assert.match(await site.run(advised, refused), /--with ADDRESS/);
  await site.run(await confirmHostKey(site, WORKER, `${advised} --with ${lab.address(WORKER)}`), waiting);
  await site.approve();
  await untilTrue(WORKER, '[ -e /etc/kubernetes/manifests/kube-apiserver.yaml ]');
  await site.crash();
  await site.run('cpr watch prod', done);

  await expectMaster(WORKER);
  assert.deepEqual(Object.keys(site.masters()), ['master-0', 'master-1', 'master-3']);
  await site.run('cpr snapshots create prod', done);
  assert.doesNotMatch(await site.run('cpr diagnose prod', done), /master-2|Forbidden/);
  assert.match(await lab.kubectl(['get', 'roles', '-A', '-o', 'yaml']), /- kube-scheduler-master-3/);
  await expectNoKeys(person);

  await switchOn(lab, 'master-2');
  await untilTrue(
    'master-2',
    '[ -e /var/lib/cpr-runbooks/*/manifests/etcd.yaml ] && ! pidof kubelet etcd kube-apiserver',
  );
  assert.doesNotMatch(await site.run('cpr setup prod --kubeconfig admin.conf --dry-run', done), /differs/);
  await expectNoLoss();
});
