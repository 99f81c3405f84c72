import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { OVERWRITE_DATABASE } from '../../../lab/faults/etcd/data.ts';
import { crashContainers } from '../../../lab/faults/kubeadm/control-plane.ts';
import { checkHealthy } from '../../robustness/invariants/health.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { replaceMember } from '../support/kubeadm/members.ts';

const kubeadm = await openKubeadmLab({ platform: 'kubeadm', masters: 5 });
const { fixture, lab, apply, propose, complete, losingNoWrite, sh } = kubeadm;

test('one of five members is replaced', async (t) => {
  await losingNoWrite(t, async () => {
    await apply('etcd-data-lost', 'master-3');
    await propose(t, 'EtcdRecovery');
    await complete(t);
  });
  await assertHealthyAndClean(fixture);
  await checkHealthy(lab);
});

test('quorum is restored after three of five members lose their databases', async (t) => {
  await lab.kubectl(['create', 'configmap', 'before-the-outage']);
  await crashContainers(lab, ['master-0', 'master-2', 'master-4'], ['etcd'], (node) =>
    sh(node, OVERWRITE_DATABASE),
  );
  assert.match((await propose(t, 'EtcdQuorumRestore')).shown, /the member still running on master-[13]/);
  await complete(t);
  await lab.kubectl(['get', 'configmap', 'before-the-outage']);
  await assertHealthyAndClean(fixture);
  await checkHealthy(lab);
});

test('two of five members are replaced after the documented manual steps', async (t) => {
  const page = readFileSync(new URL('../../../docs/refusals.md', import.meta.url), 'utf8');
  const commands = /## TwoMembersBad.*?```sh(.*?)```/s.exec(page)![1]!;
  const failed = ['master-0', 'master-3'];
  await losingNoWrite(t, async () => {
    await crashContainers(lab, failed, ['etcd'], (node) => sh(node, OVERWRITE_DATABASE));
    for (const node of failed) await sh(node, commands);
    for (const line of (await lab.etcdctl('master-1', ['member', 'list'])).split('\n'))
      if (failed.some((node) => line.includes(node)))
        await lab.etcdctl('master-1', ['member', 'remove', line.split(',')[0]!]);
    await propose(t, 'EtcdRecovery');
    await kubeadm.approve();
    await kubeadm.expectOutcome(t, 'owed');
  });
  await replaceMember(t, kubeadm, 'master-3');
});
