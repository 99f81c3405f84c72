import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openOpenShiftOutages } from '../support/rescue/openshift-outages.ts';
import { approve } from '../support/rescue/rescue-lab.ts';
import { labs } from '../support/use-lab.ts';

const { lab, ada, host, node, apply, expectRepaired, expectRescued } = await openOpenShiftOutages(
  labs['openshift-1'],
);

for (const [fault, runbook] of [
  ['kubelet-stopped', 'KubeletRestart'],
  ['kubelet-anonymous', 'KubeletAuthRecovery'],
  ['etcd-no-space', 'EtcdSpace'],
] as const)
  test(`${runbook} repairs ${fault} on a single node, and keeps its data`, async (t) => {
    await lab.kubectl(['create', 'configmap', fault]);
    await apply(fault, node);
    await expectRepaired(t, runbook, '--confirmation-wait 10s');
    assert.match(await lab.kubectl(['get', 'configmaps']), new RegExp(fault));
  });

test('a single node that was off for weeks gets its client and serving certificates', async (t) => {
  await apply('all-masters-off-for-weeks', node);
  const terminal = ada.start(`cpr rescue ${host()}`);
  await approve(terminal, 'KubeletAuthRecovery');
  await approve(terminal, 'NodeCertificates');
  await expectRescued(t, ada, terminal);
  await lab.api.get(`/api/v1/nodes/${node}/proxy/healthz`);
});
