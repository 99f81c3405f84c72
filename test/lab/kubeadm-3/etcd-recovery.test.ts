import assert from 'node:assert/strict';
import { test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import { cpr } from '../support/cpr.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { replaceMember } from '../support/kubeadm/members.ts';
import { labs } from '../support/use-lab.ts';

const kubeadm = await openKubeadmLab(labs['kubeadm-3']);
const { fixture, lab, apply, expectCauses, sh } = kubeadm;

test('lost data on the init node is repaired, although the worker is killed after the removal', async (t) => {
  await apply('etcd-data-lost', 'master-0');
  await expectCauses('EtcdMemberDataLost master-0');
  t.diagnostic(await cpr(fixture, ['diagnose', lab.name], exitCodes.findings));
  await replaceMember(t, kubeadm, 'master-0', { script: 'change-member', when: 'ended' });
});

test('lost data on a joined node is repaired, although the worker is killed while the learner starts', async (t) => {
  await apply('etcd-data-lost', 'master-1');
  await expectCauses('EtcdMemberDataLost master-1');
  await replaceMember(t, kubeadm, 'master-1', { script: 'join-etcd', when: 'begun' });
});

test('a new run completes one that was terminated after it added the learner', async (t) => {
  await apply('etcd-data-corrupt', 'master-2');
  await expectCauses('EtcdMemberDataCorrupt master-2');
  await kubeadm.propose(t, 'EtcdRecovery');
  await kubeadm.approveUntil({ script: 'add-learner', when: 'ended' });
  await fixture.endRecovery();
  await kubeadm.restartWorker();
  kubeadm.shim.release();
  assert.equal(await sh('master-2', 'crictl ps -aq --name ^etcd$'), '');
  await expectCauses('EtcdMemberNotRejoined master-2', 'EtcdDataKept master-2');
  await replaceMember(t, kubeadm, 'master-2');
});

test('a member that formed its own cluster is diagnosed, and replaced once it is stopped as advised', async (t) => {
  await apply('etcd-split', 'master-0');
  const [split] = await expectCauses('EtcdSplit master-0');
  t.diagnostic(await cpr(fixture, ['diagnose', lab.name], exitCodes.findings));
  const refusal = await cpr(fixture, ['recover', lab.name, '--runbook=EtcdRecovery'], exitCodes.refused);
  assert.match(refusal.replaceAll(/\s+/g, ' '), /surviving members disagree/);

  await sh('master-0', split!.commands!.join('\n'));
  // The first test has left a quarantine with a copy of the manifest that is now missing.
  await expectCauses('EtcdMemberNotRejoined master-0', 'EtcdDataKept master-0');
  await replaceMember(t, kubeadm, 'master-0');
});
