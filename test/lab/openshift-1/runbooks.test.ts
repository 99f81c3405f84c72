import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openOpenShiftOutages } from '../support/rescue/openshift-outages.ts';
import { labs } from '../support/use-lab.ts';

const { lab, node, apply, expectRepaired } = await openOpenShiftOutages(labs['openshift-1']);

for (const [fault, runbook] of [
  ['kubelet-stopped', 'KubeletRestart'],
  ['kubelet-anonymous', 'KubeletAuthRecovery'],
  ['etcd-no-space', 'EtcdSpace'],
  ['all-masters-off-for-weeks', 'NodeCertificates'],
] as const)
  test(`${runbook} repairs ${fault} on a single node, and keeps its data`, async (t) => {
    await lab.kubectl(['create', 'configmap', fault]);
    await apply(fault, node);
    await expectRepaired(t, runbook, '--confirmation-wait 10s');
    assert.match(await lab.kubectl(['get', 'configmaps']), new RegExp(fault));
  });
