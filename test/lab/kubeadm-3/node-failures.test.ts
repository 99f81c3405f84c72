import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import {
  guardWorkflowId,
  type QuorumPlan,
} from '../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { OVERWRITE_DATABASE } from '../../../lab/faults/etcd/data.ts';
import { crashContainers } from '../../../lab/faults/kubeadm/control-plane.ts';
import { powerOff, powerOn } from '../../../lab/faults/shared/power.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { cpr } from '../support/cpr.ts';
import { watchClusters } from '../support/etcd/clusters.ts';
import { untilRun } from '../support/etcd/recoveries.ts';
import type { Breakpoint } from '../support/interrupt/ssh-shim.ts';
import { assertRenewed, proposeRenewal } from '../support/kubeadm/certificates.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { labs } from '../support/use-lab.ts';

const kubeadm = await openKubeadmLab(labs['kubeadm-3']);
const { fixture, lab, apply, propose, expectCauses, expectOutcome, losingNoWrite, sh } = kubeadm;

/** The node loses power at the breakpoint. The run must block, with the API up, and finish once the node is back. */
async function losePowerAt(
  t: TestContext,
  node: string,
  breakpoint: Breakpoint,
): Promise<string | undefined> {
  await kubeadm.approveUntil(breakpoint);
  await powerOff(lab, [node]);
  kubeadm.shim.release();
  const { blocked } = await untilRun(kubeadm.current(), 'blocked', (state) => state.blocked !== undefined);
  t.diagnostic(await cpr(fixture, ['status', lab.name], 6));
  await lab.kubectl(['create', 'configmap', `without-${node}`]);
  await powerOn(lab, [node]);
  await cpr(fixture, ['resolve', lab.name, 'retry', '--by=ada', '--reason=it is back']);
  await untilRun(kubeadm.current(), 'retried', (state) => state.blocked === undefined);
  await expectOutcome(t);
  return blocked?.stepId;
}

test('the init node loses power after its learner was added, and starts no cluster of its own', async (t) => {
  await apply('etcd-data-lost', 'master-0');
  await losingNoWrite(t, async () => {
    await propose(t, 'EtcdRecovery');
    assert.equal(await losePowerAt(t, 'master-0', { script: 'add-learner', when: 'ended' }), 'add-member');
  });
  await assertHealthyAndClean(fixture);
});

test('a master loses power during a renewal, and no other master is restarted until it is back', async (t) => {
  await apply('certificates-expiring');
  await losingNoWrite(t, async () => {
    await proposeRenewal(t, kubeadm, 'rolling');
    const renewed = {
      script: 'renew-certificates',
      when: 'ended',
      address: lab.address('master-2'),
    } as const;
    assert.equal(await losePowerAt(t, 'master-2', renewed), 'restart-master-0');
  });
  await assertRenewed(kubeadm);
});

test('the init node misses a restore, returns with its old data, and joins the new cluster', async (t) => {
  await powerOff(lab, ['master-0']);
  await crashContainers(lab, ['master-2'], ['etcd'], (node) => sh(node, OVERWRITE_DATABASE));
  const { pins: params } = (await propose(t, 'EtcdQuorumRestore')).plan as QuorumPlan;
  assert.deepEqual([params.first, params.silent], ['master-1', ['master-0']]);
  await kubeadm.approve();
  await expectOutcome(t, 'owed');
  using clusters = watchClusters(lab);
  await losingNoWrite(t, async () => {
    await powerOn(lab, ['master-0']);
    await fixture.temporal.client.workflow.getHandle(guardWorkflowId(lab.name, params.runId)).result();
    await expectCauses();
  });
  assert.equal((await clusters.finish()).length, 1);
  await assertHealthyAndClean(fixture);
});
