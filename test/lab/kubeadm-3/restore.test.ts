import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { QuorumPlan } from '../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { OVERWRITE_DATABASE } from '../../../lab/faults/etcd/data.ts';
import { restartContainers } from '../../../lab/faults/kubeadm/control-plane.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { cpr } from '../support/cpr.ts';
import { watchClusters } from '../support/etcd/clusters.ts';
import { assertDataLossMatchesPlan } from '../support/etcd/restore-fixture.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { replaceMember } from '../support/kubeadm/members.ts';
import { waitForResult } from '../support/lab-fixture.ts';
import { exclusive, labs } from '../support/use-lab.ts';
import { startWriter } from '../support/writer.ts';

const kubeadm = await openKubeadmLab(exclusive(labs['kubeadm-3']));
const { fixture, lab, apply, propose, complete, losingNoWrite, sh } = kubeadm;

test('quorum is lost, and the worker is killed three times: one cluster accepts writes, and the init node joins it', async (t) => {
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  await apply('etcd-quorum-lost', 'master-1');
  using clusters = watchClusters(lab);
  const { plan, gate } = await propose(t, 'EtcdQuorumRestore');
  const { pins: params } = plan as QuorumPlan;
  assert.deepEqual([params.first, gate?.votesNeeded], ['master-1', 2]);
  await complete(
    t,
    { script: 'fence-etcd', when: 'ended' },
    { script: 'start-etcd', when: 'begun' },
    { script: 'join-etcd', when: 'ended', address: lab.address('master-0') },
  );
  assert.equal((await clusters.finish()).length, 1);
  await assertDataLossMatchesPlan(t, writer, params);
  assert.match(
    await sh('master-0', 'cat /etc/kubernetes/manifests/etcd.yaml'),
    /--initial-cluster-state=existing/,
  );
  await assertHealthyAndClean(fixture);
});

test('a member lost its data and leads an empty cluster, and another is corrupt: the third is restored', async (t) => {
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  await lab.kubectl(['create', 'configmap', 'before-the-outage']);
  await sleep(2000);
  // Otherwise the empty cluster would acknowledge its writes.
  writer.stop();
  // Back to the manifest that `kubeadm init` wrote.
  const asInitNode = `sed -i '/--initial-cluster-state/d; s,--initial-cluster=.*,--initial-cluster=master-0=https://${lab.address('master-0')}:2380,' /etc/kubernetes/manifests/etcd.yaml`;
  await restartContainers(lab, 'master-1', ['etcd'], () => sh('master-1', OVERWRITE_DATABASE));
  await restartContainers(lab, 'master-0', ['etcd'], () =>
    sh('master-0', `rm -r /var/lib/etcd/member; ${asInitNode}`),
  );
  await waitUntil(
    'an empty cluster',
    () => lab.etcdctl('master-0', ['put', 'split', 'yes']).then(() => true),
    { withinMs: 180_000 },
  );
  const { pins: params } = (await propose(t, 'EtcdQuorumRestore')).plan as QuorumPlan;
  assert.deepEqual([params.first, params.empty], ['master-2', ['master-0']]);
  await complete(t);
  await lab.kubectl(['get', 'configmap', 'before-the-outage']);
  await assertDataLossMatchesPlan(t, writer, params);
  await assertHealthyAndClean(fixture);
});

test('etcd is full, and the worker is killed during defragmentation: no write is lost', async (t) => {
  await losingNoWrite(t, async () => {
    await apply('etcd-full');
    await propose(t, 'EtcdSpace');
    await complete(t, { script: 'defragment-etcd', when: 'begun' });
  });
  await assertHealthyAndClean(fixture);
});

test('a restore is aborted before any master has joined: two more runs add them', async (t) => {
  await apply('etcd-quorum-lost', 'master-1');
  await propose(t, 'EtcdQuorumRestore');
  await kubeadm.approveUntil({ script: 'start-etcd', when: 'ended' });
  await cpr(fixture, ['abort', lab.name, '--by=ada', '--reason=by mistake']);
  kubeadm.shim.release();
  assert.equal((await waitForResult(kubeadm.current())).outcome.status, 'aborted');
  await losingNoWrite(t, async () => {
    assert.match((await propose(t, 'EtcdRecovery')).shown, /Until later runs add master-2/);
    assert.match(await cpr(fixture, ['status', lab.name], 6), /Quorum +No margin/);
    await kubeadm.approve();
    assert.equal((await kubeadm.expectOutcome(t, 'owed')).outcome.nextRunbook, 'EtcdRecovery');
  });
  await replaceMember(t, kubeadm, 'master-2');
});
