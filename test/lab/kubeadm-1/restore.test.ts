import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import type { QuorumPlan } from '../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { restartContainers } from '../../../lab/faults/kubeadm/control-plane.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { assertDataLossMatchesPlan } from '../support/etcd/restore-fixture.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { exclusive, labs } from '../support/use-lab.ts';
import { startWriter } from '../support/writer.ts';

const { fixture, lab, apply, propose, complete, sh } = await openKubeadmLab(exclusive(labs['kubeadm-1']), {
  votes: { quorumRestore: 1 },
});
const bash = (script: string) => sh('master-0', script);

test('the database is corrupt, and the worker is killed twice: one person restores the snapshot on the node', async (t) => {
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  await sleep(2000);
  await bash('mkdir -p /var/backups/etcd');
  await lab.etcdctl('master-0', ['snapshot', 'save', '/var/backups/etcd/monday.db']);
  await lab.kubectl(['create', 'configmap', 'after-the-backup']);
  await apply('etcd-all-corrupt');
  const { plan, gate } = await propose(t, 'EtcdQuorumRestore');
  const { pins: params, residualRisk } = plan as QuorumPlan;
  assert.equal(gate?.votesNeeded, 1);
  assert.equal(params.restore?.source.path, '/var/backups/etcd/monday.db');
  assert.match(residualRisk.join(), /Downtime/);
  const { report } = await complete(
    t,
    { script: 'prepare-restore', when: 'begun' },
    { script: 'start-etcd', when: 'ended' },
  );
  assert.match(report, /## Data loss[^#]*configmaps\/default\/after-the-backup: create/);
  assert.doesNotMatch(await lab.kubectl(['get', 'configmaps']), /after-the-backup/);
  await assertDataLossMatchesPlan(t, writer, params);
  assert.doesNotMatch(await bash('ls -a /etc/kubernetes/manifests /var/lib/etcd-recovery/*/'), /cpr|tools/);
  await assertHealthyAndClean(fixture);
});

test('etcd starts empty in a custom directory with a custom peer port: a named snapshot is restored there', async (t) => {
  await lab.kubectl(['create', 'configmap', 'in-the-backup']);
  await lab.etcdctl('master-0', ['snapshot', 'save', '/srv/named.snapshot']);
  const edit =
    "sed -i 's,path: /var/lib/etcd$,path: /srv/etcd,; s,:2380,:12380,' /etc/kubernetes/manifests/etcd.yaml";
  await restartContainers(lab, 'master-0', ['etcd', 'kube-apiserver'], () =>
    bash(`${edit}; rm -r /var/lib/etcd/member`),
  );
  const isEmpty = async () =>
    (await lab.etcdctl('master-0', ['member', 'list'])).includes(':12380') || 'the old member is running';
  await waitUntil('an empty cluster', isEmpty, { withinMs: 180_000 });
  const { pins: params } = (await propose(t, 'EtcdQuorumRestore', '--snapshot=/srv/named.snapshot'))
    .plan as QuorumPlan;
  await complete(t);
  await lab.kubectl(['get', 'configmap', 'in-the-backup']);
  await bash(`test -d /srv/etcd-quarantine-${params.runId}/member`);
  assert.match(await lab.etcdctl('master-0', ['member', 'list']), /master-0, https:\/\/[\d.]+:12380,/);
  await assertHealthyAndClean(fixture, '/srv/etcd');
});
