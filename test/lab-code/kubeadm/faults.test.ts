import assert from 'node:assert/strict';
import { test } from 'node:test';
import { faultNamed, faultsOf, type LabShape, whyNotApplicable } from '../../../lab/faults/index.ts';
import { withInitFlags, withQuota } from '../../../lab/faults/kubeadm/etcd.ts';
import type { Lab } from '../../../lab/lab.ts';
import { MASTERS } from '../../../lab/settings.ts';
import { silentProgress } from '../../../lib/progress.ts';

const three: LabShape = { platform: 'kubeadm', masters: MASTERS };
const one: LabShape = { platform: 'kubeadm', masters: ['master-0'] };
const openShift: LabShape = { platform: 'main', masters: MASTERS };

test('a fault that does not apply to the lab or the node is refused with the reason', () => {
  const cases: [LabShape, string, string, string | undefined][] = [
    [three, 'etcd-data-lost', 'master-1', undefined],
    [one, 'etcd-all-corrupt', 'master-0', undefined],
    [three, 'etcd-split', 'master-0', undefined],
    [openShift, 'etcd-split', 'master-1', undefined],
    [three, 'etcd-split', 'master-1', 'etcd-split applies only to master-0.'],
    [one, 'etcd-data-lost', 'master-0', 'etcd-data-lost needs three masters, and this lab has one.'],
    [three, 'metal3-stuck', 'master-1', 'metal3-stuck applies only to the OpenShift-like labs.'],
    [openShift, 'certificates-expired', 'master-1', 'certificates-expired applies only to the kubeadm lab.'],
  ];
  for (const [lab, name, node, why] of cases) assert.equal(whyNotApplicable(lab, name, node), why);
});

test('a fault that is looked up by name checks the lab before it touches a node', async () => {
  const fault = faultNamed('etcd-quorum-lost');
  for (const action of ['break', 'healByForce'] as const)
    await assert.rejects(
      fault[action](one as Lab, 'master-0', { progress: silentProgress() }),
      /needs three masters/,
    );
});

test('without a lab, the faults of every lab are listed', () => {
  const all = faultsOf().map(({ name }) => name);
  for (const { name } of [three, one, openShift].flatMap((lab) => faultsOf(lab)))
    assert.ok(all.includes(name), name);
});

test("the quota is set once, and removing it restores etcd's manifest byte for byte", () => {
  const manifest = '  name: etcd\n  containers:\n  - command:\n    - etcd\n    - --name=a\n    name: etcd\n';
  const lowered = withQuota(withQuota(manifest, 1), 64);
  assert.equal(lowered, manifest.replace('    - --name', '    - --quota-backend-bytes=64\n    - --name'));
  assert.equal(withQuota(lowered, undefined), manifest);
});

test("a joined member's manifest gets the bootstrap flags of kubeadm init, and the init node's is unchanged", () => {
  const init = '    - etcd\n    - --initial-cluster=a=https://a:2380\n    - --name=a\n';
  const joined = init.replace('2380\n', '2380,b=https://b:2380\n    - --initial-cluster-state=existing\n');
  for (const manifest of [init, joined]) assert.equal(withInitFlags(manifest, 'a=https://a:2380'), init);
});
