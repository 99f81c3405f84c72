import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../../client/exit-codes.ts';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { renew } from '../../../../lab/faults/kubeadm/certificates.ts';
import { restartContainers } from '../../../../lab/faults/kubeadm/control-plane.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { poll } from '../../../../lib/wait.ts';
import { stateQuery } from '../../../../workflows/messages.ts';
import { cpr } from '../../support/cpr.ts';
import { reached } from '../../support/interrupt/reached.ts';
import { makeSshShim } from '../../support/interrupt/ssh-shim.ts';
import { approve as approveAtSite, openLabFixture, waitForResult } from '../../support/lab-fixture.ts';
import { expectHealthyAfterReboot } from '../../support/rescue/address.ts';
import { approvalPrompt, approve, hostKeyPrompt, openRescueLab } from '../../support/rescue/rescue-lab.ts';
import { labs } from '../../support/use-lab.ts';

const { lab, sh, host, stranger, admin, apply, expectRescued } = await openRescueLab(labs['kubeadm-1']);
const rescue = `cpr rescue ${host()}`;
const files = () => sh('master-0', 'ls -lR --full-time /var/lib/kubelet/pki /etc/kubernetes');
const changes = () => sh('master-0', 'journalctl -q -t control-plane-recovery');

test('one command renews certificates that expired during a shutdown, and its last screen sets the cluster up', async (t) => {
  await apply('certificates-expired-after-shutdown');
  const ada = await stranger();
  const terminal = ada.start(rescue);
  await terminal.answer(hostKeyPrompt, 'yes');
  await approve(terminal, 'ControlPlaneCertificates');
  await expectRescued(t, ada, terminal);
  const [save = '', setup = ''] =
    terminal.screen().match(/cpr (rescue .* --save-kubeconfig|setup) .*/g) ?? [];
  assert.equal((await ada.sh(save)).code, 0);
  assert.match((await ada.sh(save)).text, /already exists/);
  const planned = await ada.sh(`${setup} --dry-run`);
  assert.equal(planned.code, 0, planned.text);
  assert.match(planned.text, /SSH user \(core\), key and jump host default to those of `cpr rescue`/);
});

test('certificates that were renewed without a restart are not described as due', async (t) => {
  await apply('certificates-expired');
  // A leader exits when it loses its Lease. Its successor keeps running with the expired certificate.
  await restartContainers(lab, 'master-0', ['kube-controller-manager', 'kube-scheduler']);
  for (const name of ['kube-controller-manager', 'kube-scheduler']) {
    const log = () => sh('master-0', `crictl logs $(crictl ps -q --name ${name}) 2>&1 || :`);
    assert.ok(
      await poll(async () => (await log()).includes('certificate has expired'), {
        everyMs: 1000,
        maxTries: 120,
      }),
    );
  }
  await renew(lab, 'master-0');
  const ada = await admin();
  const terminal = ada.start(rescue);
  await approve(terminal, 'ControlPlaneCertificates');
  assert.match(await expectRescued(t, ada, terminal), /Problem Certificates on master-0 were renewed, but/);
  await expectHealthyAfterReboot(lab, 'master-0', ada);
});

test('a fault that ends between the diagnosis and the plan is not a refusal', async (t) => {
  await apply('certificates-expiring');
  const terminal = (await admin()).start(rescue);
  await terminal.expect(/Cause/);
  terminal.signal('SIGSTOP');
  t.after(() => terminal.wake());
  await faultNamed('certificates-expiring').healByForce(lab, 'master-0', { progress: silentProgress() });
  terminal.wake();
  assert.match(await terminal.exits(0), /found nothing left to repair\. Diagnosing again.* healthy/);
  t.diagnostic(terminal.screen());
});

test('nothing changes until a script approves the digest of its dry run', async () => {
  await apply('kubelet-certificate-missing');
  const ada = await admin();
  const before = await files();
  const declined = ada.start(rescue);
  await declined.answer(approvalPrompt, 'no');
  assert.match(await declined.exits(exitCodes.usage), /Nothing was changed/);
  assert.equal((await ada.sh(rescue)).code, exitCodes.waiting);
  const dry = await ada.sh(`${rescue} --dry-run -o json`);
  assert.equal(dry.code, 0, dry.text);
  const wrong = await ada.sh(`${rescue} --digest 0123456789ab`);
  assert.equal(wrong.code, exitCodes.refused, wrong.text);
  assert.equal(await files(), before);
  const done = await ada.sh(`${rescue} --digest ${JSON.parse(dry.stdout).digest} -o json`);
  assert.equal(done.code, 0, done.text);
  const { healthy, runs } = JSON.parse(done.stdout);
  assert.deepEqual([healthy, runs.length, runs[0].state.outcome.status], [true, 1, 'healed']);
});

test('a failed step can be retried, and Ctrl-C keeps the repair and its lock', async (t) => {
  await apply('kubelet-certificate-missing');
  const [ada, grace] = [await admin(), await admin('grace')];
  await sh('master-0', 'mkdir -p /var/lib/kubelet-recovery; mount -o bind,ro /var/lib/kubelet-recovery{,}');
  const first = ada.start(rescue);
  await approve(first, 'KubeletAuthRecovery');
  await first.expect(/Type retry, abort or quit: /);
  await sh('master-0', 'umount /var/lib/kubelet-recovery');
  first.type('retry\r');
  await first.expect(/▸ +\d+ +Verify/);
  first.type('\u0003');
  assert.match(await first.exits(exitCodes.usage), /Interrupted\..* The repair is unfinished/);
  t.diagnostic(first.screen());
  assert.match((await grace.sh(rescue)).text, /a rescue by ada@\S+ holds the cluster lock/);
  assert.equal((await ada.sh(`${rescue} --dry-run`)).code, exitCodes.refused);
  assert.match(await expectRescued(t, ada, ada.start(rescue)), /Resuming KubeletAuthRecovery/);
});

test('a rescue whose machine sleeps is taken over only on request, and then changes nothing more', async (t) => {
  await apply('kubelet-certificate-missing');
  const [ada, grace] = [await admin(), await admin('grace')];
  const sleeping = ada.start(rescue);
  await approve(sleeping, 'KubeletAuthRecovery');
  await sleeping.expect(/Approved/);
  sleeping.signal('SIGSTOP');
  t.after(() => sleeping.wake());
  assert.equal((await grace.sh(`${rescue} --take-over`)).code, exitCodes.refused);
  const isStale = async () => (await grace.sh(rescue)).text.includes('The lock is stale');
  assert.ok(await poll(isStale, { everyMs: 10_000, maxTries: 20 }));
  const second = grace.start(`${rescue} --take-over`);
  await approve(second, 'KubeletAuthRecovery');
  await expectRescued(t, grace, second);
  const before = await changes();
  sleeping.wake();
  assert.match(await sleeping.exits(exitCodes.refused), /Another rescue has taken over the lock/);
  const again = await ada.sh(rescue);
  assert.equal(again.code, 0, again.text);
  assert.equal(await changes(), before);
});

test("a rescue and a site's worker exclude each other", async (t) => {
  await apply('kubelet-certificate-missing');
  await using site = await openLabFixture();
  const shim = makeSshShim();
  t.after(() => shim.remove());
  await site.startWorker({ path: shim.directory });
  const ada = await admin();
  const terminal = ada.start(rescue);
  await terminal.expect(approvalPrompt);
  const recovery = await site.recover({ node: 'master-0' });
  await approveAtSite(recovery);
  const blocked = await poll(async () => (await recovery.query(stateQuery)).blocked, {
    everyMs: 500,
    maxTries: 240,
  });
  assert.equal(blocked?.errorType, 'ClusterLocked');
  terminal.type('\u0003');
  await terminal.exits(exitCodes.usage);
  shim.holdAt({ script: 'back-up-kubelet', when: 'ended' });
  await cpr(site, ['resolve', site.lab.name, 'retry', '--reason=the rescue was canceled']);
  await reached(shim, recovery);
  assert.match(
    (await ada.sh(rescue)).text,
    /KubeletAuthRecovery .* on the worker at \S+ holds the cluster lock/,
  );
  shim.release();
  assert.equal((await waitForResult(recovery)).outcome.status, 'healed');
  assert.ok(await poll(async () => (await ada.sh(rescue)).code === 0, { everyMs: 1000, maxTries: 5 }));
});
