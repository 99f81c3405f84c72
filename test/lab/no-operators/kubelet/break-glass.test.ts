import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planOf } from '../../../../domain/run/plan.ts';
import type { KubeletPlan } from '../../../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { strategyOf } from '../../../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { untilApprovalRequest } from '../../../temporal/support/recoveries.ts';
import { requireHealthy, whileBroken } from '../../faults/broken.ts';
import { writesByCpr } from '../../support/checks/audit.ts';
import { assertHealthyAndClean } from '../../support/checks/end-state.ts';
import { captureBaseline, faultsOf, pendingCsrsSince } from '../../support/checks/node-checks.ts';
import { approveAll, useFixture } from '../../support/kubelet-lab.ts';
import { waitForResult } from '../../support/lab-fixture.ts';
import { labs } from '../../support/use-lab.ts';

const node = 'master-1';
const options = { progress: silentProgress() };
const fixture = await useFixture(labs['no-operators']);
const { lab } = fixture;
await fixture.startWorker();

test("with the signer down, two approvers grant the node's admin kubeconfig, and the kubelet gets its own identity once the signer is back", async (t) => {
  await requireHealthy(lab);
  const healthy = await captureBaseline(lab, node);
  const names = ['signer-stopped', 'bootstrap-rejected', 'kubelet-certificate-missing'];
  try {
    for (const name of names) await faultNamed(name).break(lab, node, options);
    await t.test('without break-glass, the run is refused and writes nothing', async () => {
      const since = new Date().toISOString();
      const withoutBreakGlass = await waitForResult(await fixture.recover());
      assert.equal(withoutBreakGlass.outcome.reason, 'SignerDown', withoutBreakGlass.outcome.sentence);
      assert.deepEqual(await writesByCpr(lab, since), []);
    });
    const recovery = await fixture.recover({ breakGlass: true });
    const { gate, plan } = await untilApprovalRequest(recovery);
    await t.test('the plan states the risk and needs two approvals', () => {
      assert.ok(plan?.runbook === 'KubeletAuthRecovery');
      assert.equal(
        strategyOf(planOf<KubeletPlan>('KubeletAuthRecovery', plan).pins),
        'adminKubeconfig',
        plan.because,
      );
      assert.deepEqual([gate?.risk, gate?.votesNeeded], ['break-glass', 2]);
      assert.match(JSON.stringify(plan), /system:masters/);
    });
    const { at, voters } = await approveAll(recovery);
    assert.equal(voters.length, 2);
    const { outcome } = await waitForResult(recovery);
    t.diagnostic(`approval to Ready with the temporary identity: ${(Date.now() / 1000 - at).toFixed(1)} s`);
    await t.test('the outcome is "follow-up required", not "recovered"', () => {
      assert.deepEqual(
        [outcome.status, outcome.owed?.keptBy],
        ['owed', `workflow follow-up/${lab.name}/${node}`],
      );
    });

    await t.test('a follow-up workflow is running', async () => {
      const open = fixture.temporal.client.workflow.list({
        query: "WorkflowType = 'KubeletFollowUp' AND ExecutionStatus = 'Running'",
      });
      const found = async (): Promise<true | string> => {
        for await (const _ of open) return true;
        return 'no follow-up is running';
      };
      await waitUntil('a follow-up', found, { withinMs: 30_000 });
    });

    await faultNamed('signer-stopped').healByForce(lab, node, options);
    // The signer now issues the kubelet's pending CSR, which would make a plan outdated.
    const hasOwnCertificate = async () => {
      const file = '/var/lib/kubelet/pki/kubelet-client-current.pem';
      const { stdout } = await lab.sh(node, ['openssl', 'x509', '-noout', '-subject', '-in', file]);
      return stdout.includes(`system:node:${node}`) || stdout;
    };
    await waitUntil('the kubelet has its own certificate', hasOwnCertificate, { withinMs: 120_000 });
    // The follow-up would start the same recovery within minutes, but a user can start it sooner.
    const second = await fixture.recover();
    const { plan: finalizingPlan, at: again } = await approveAll(second);
    t.diagnostic(`the follow-up uses strategy ${strategyOf(finalizingPlan.pins)}`);
    const { outcome: end } = await waitForResult(second);
    assert.equal(end.status, 'healed', end.sentence);
    t.diagnostic(`second approval to the node's own identity: ${(Date.now() / 1000 - again).toFixed(1)} s`);
    assert.deepEqual(await faultsOf(lab, node, healthy, 0), []);
  } finally {
    for (const name of names.toReversed()) await faultNamed(name).healByForce(lab, node, options);
  }
  await assertHealthyAndClean(fixture);
});

test('if cpr may not approve CSRs, two approvers grant a temporary cluster-admin bootstrap kubeconfig, and the same run removes it', async (t) => {
  await requireHealthy(lab);
  const healthy = await captureBaseline(lab, node);
  await fixture.endRecovery();
  await grantCsrApprovalTo('nobody');
  try {
    await whileBroken(lab, 'kubelet-anonymous', node, async () => {
      const withoutBreakGlass = await waitForResult(await fixture.recover());
      assert.equal(withoutBreakGlass.outcome.reason, 'PowersMissing', 'break-glass was not requested');

      const recovery = await fixture.recover({ breakGlass: true });
      const { gate } = await untilApprovalRequest(recovery);
      assert.deepEqual([gate?.risk, gate?.votesNeeded], ['break-glass', 2]);
      const { plan, at } = await approveAll(recovery);
      assert.equal(strategyOf(plan.pins), 'adminBootstrap', plan.because);
      assert.match(JSON.stringify(plan), /system:masters/);
      const { outcome } = await waitForResult(recovery);
      assert.equal(outcome.status, 'healed', outcome.sentence);
      t.diagnostic(`approval to recovered, finalized and verified: ${(Date.now() / 1000 - at).toFixed(1)} s`);
      assert.deepEqual(await faultsOf(lab, node, healthy, at), []);
      assert.deepEqual(await pendingCsrsSince(lab, node, at), []);
    });
  } finally {
    await grantCsrApprovalTo('cpr');
  }
  await assertHealthyAndClean(fixture);
});

/** Grants the permission to approve kubelet CSRs to this service account only. */
async function grantCsrApprovalTo(serviceAccount: string): Promise<void> {
  const patch = [{ op: 'replace', path: '/subjects/0/name', value: serviceAccount }];
  const binding = 'control-plane-recovery:approve-kubelet-client';
  await lab.kubectl(['patch', 'clusterrolebinding', binding, '--type=json', '-p', JSON.stringify(patch)]);
}
