import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../../client/exit-codes.ts';
import { renew } from '../../../../lab/faults/kubeadm/certificates.ts';
import { powerOff, powerOn } from '../../../../lab/faults/shared/power.ts';
import { expectHealthyAfterReboot } from '../../support/rescue/address.ts';
import {
  approvalPrompt,
  approve,
  confirm,
  hostKeyPrompt,
  openRescueLab,
} from '../../support/rescue/rescue-lab.ts';
import { labs } from '../../support/use-lab.ts';
import { startWriter } from '../../support/writer.ts';

const { lab, host, stranger, admin, apply, expectRescued } = await openRescueLab(labs['kubeadm-3']);
const rescue = `cpr rescue ${host()}`;

test('certificates that expired during a shutdown are renewed, and a concurrent rescue is refused', async (t) => {
  await apply('certificates-expired-after-shutdown');
  const [ada, grace] = [await stranger(), await admin('grace')];
  const terminal = ada.start(rescue);
  for (const _ of lab.masters) await terminal.answer(hostKeyPrompt, 'yes');
  await terminal.expect(approvalPrompt);
  const other = grace.start(`cpr rescue ${host('master-2')}`);
  assert.match(await other.exits(exitCodes.refused), /a rescue by ada@\S+ holds the cluster lock/);
  t.diagnostic(other.screen());
  assert.match(
    await ada.start(`cpr rescue ${host('master-1')}`).exits(exitCodes.refused),
    /is running on this machine/,
  );
  confirm(terminal, 'ControlPlaneCertificates');
  await expectRescued(t, ada, terminal);
});

test('after a renewal on only one master, one command renews the others and then restarts that one', async (t) => {
  await apply('certificates-expired');
  await renew(lab, 'master-2');
  const ada = await admin();
  const terminal = ada.start(rescue);
  await approve(terminal, 'ControlPlaneCertificates');
  await approve(terminal, 'ControlPlaneCertificates');
  assert.match(
    await expectRescued(t, ada, terminal),
    /Problem Certificates on master-0 and master-1 have expired.* Cause The certificates on master-2 changed.* Problem Certificates on master-2 were renewed/,
  );
  await expectHealthyAfterReboot(lab, 'master-0', ada);
});

test('a corrupt member is replaced, although the command is killed after the removal', async (t) => {
  await apply('etcd-data-corrupt');
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  const ada = await admin();
  const first = ada.start(rescue);
  await approve(first, 'EtcdRecovery');
  await first.expect(/✓ +\d+ +Remove the old member/);
  first.signal('SIGKILL');
  await first.exits(137);
  t.diagnostic(first.screen());
  assert.match(await expectRescued(t, ada, ada.start(rescue)), /Resuming EtcdRecovery/);
  const { acknowledged, lost } = await writer.finish();
  t.diagnostic(`${acknowledged} writes were acknowledged`);
  assert.deepEqual([acknowledged > 20, lost], [true, []]);
});

test('a lost quorum is restored, starting from a master that lost its data', async (t) => {
  await lab.kubectl(['create', 'configmap', 'before-the-loss']);
  await apply('etcd-quorum-lost', 'master-1');
  const ada = await admin();
  const terminal = ada.start(`${rescue} --confirmation-wait 20s`);
  await approve(terminal, 'EtcdQuorumRestore');
  await expectRescued(t, ada, terminal);
  await lab.kubectl(['delete', 'configmap', 'before-the-loss']);
});

test('masters that were off during a restore are fenced and added by later commands', async (t) => {
  await powerOff(lab, ['master-1', 'master-2']);
  const ada = await admin();
  const restore = ada.start(`${rescue} --off master-1,master-2 --confirmation-wait 20s`);
  await approve(restore, 'EtcdQuorumRestore');
  assert.match(await restore.exits(exitCodes.findings), /data on master-1 and master-2 is not fenced/);
  t.diagnostic(restore.screen());
  await powerOn(lab, ['master-1']);
  assert.match((await ada.sh(rescue)).text, /data on master-2 is not fenced/);
  await powerOn(lab, ['master-2']);
  const last = await ada.sh(rescue);
  assert.equal(last.code, 0, last.text);
  assert.doesNotMatch(last.text, /OldMemberGuard/);
});
