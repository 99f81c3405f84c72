import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OVERWRITE_DATABASE } from '../../../lab/faults/etcd/data.ts';
import { crashContainers } from '../../../lab/faults/kubeadm/control-plane.ts';
import { assertHealthyAndClean } from '../../lab/support/checks/end-state.ts';
import { checkHealthy } from '../../robustness/invariants/health.ts';
import { openKubeadmLab } from './support/kubeadm-lab.ts';

const { fixture, lab, apply, propose, complete, losingNoWrite, sh } = await openKubeadmLab(5);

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
