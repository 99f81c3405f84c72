import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { requireHealthy, whileBroken } from '../../faults/broken.ts';
import { assertHealthyAndClean } from '../../support/checks/end-state.ts';
import { lastMirrorPodAt } from '../../support/checks/mirror-pods.ts';
import { captureBaseline, faultsOf, pendingCsrsSince } from '../../support/checks/node-checks.ts';
import { kubeletStarts, nodeNow } from '../../support/checks/times.ts';
import { type HealthCheckResult, healthCheckWorkflow, isFault } from '../../support/health-check.ts';
import { approve, type LabFixture, openLabFixture, waitForResult } from '../../support/lab-fixture.ts';
import { labs, useLab } from '../../support/use-lab.ts';
import { startWriter } from '../../support/writer.ts';

await useLab(labs['no-operators']);

const node = 'master-1';
let fixture: LabFixture;
before(async () => {
  fixture = await openLabFixture();
});
after(() => fixture[Symbol.asyncDispose]());

test('the incident is diagnosed and recovered after approval without disrupting etcd', async (t) => {
  const { lab } = fixture;
  await fixture.startWorker();
  await requireHealthy(lab);
  const healthy = await captureBaseline(lab, node);
  const writer = await startWriter(lab);
  t.after(() => writer.stop());

  await whileBroken(lab, 'kubelet-anonymous', node, async () => {
    const { findings } = await healthCheckWorkflow(fixture);
    await t.test(
      'one finding reports the node, the missing certificate and the rejected bootstrap credential',
      () => assertFinding(findings),
    );

    const recovery = await fixture.recover();
    const approvedAt = await approve(recovery);
    const { outcome, report } = await waitForResult(recovery);
    const endedAt = nodeNow();
    assert.equal(outcome.status, 'healed', outcome.sentence);
    const lastPod = (await lastMirrorPodAt(lab, node)) - approvedAt;
    t.diagnostic(`approval to the last mirror pod: ${lastPod.toFixed(1)} s`);
    t.diagnostic(`approval to recovered and verified: ${(endedAt - approvedAt).toFixed(1)} s`);

    const starts = await kubeletStarts(lab, node, approvedAt);
    await t.test('the kubelet was restarted once', () => assert.equal(starts.length, 1));
    await t.test('independent checks on the node confirm the recovery', async () =>
      assert.deepEqual(
        [
          ...(await faultsOf(lab, node, healthy, approvedAt)),
          ...(await pendingCsrsSince(lab, node, approvedAt)),
        ],
        [],
      ),
    );
    await t.test('the report records the node, the outcome and the approval', () => {
      for (const text of [node, 'recovered', 'grace', 'as planned']) assert.match(report, new RegExp(text));
    });
  });

  const { acknowledged, failed, lost } = await writer.finish();
  t.diagnostic(`the writer: ${acknowledged} writes acknowledged`);
  await t.test('no write to etcd failed, and every acknowledged one is read back', () => {
    assert.deepEqual({ failed, lost }, { failed: [], lost: [] });
    assert.ok(
      acknowledged > 50,
      `only ${acknowledged} writes were acknowledged, too few to detect a problem`,
    );
  });
  await assertHealthyAndClean(fixture);
});

test('if the certificate is removed again, the kubelet submits a CSR with the durable bootstrap kubeconfig', async () => {
  const { lab } = fixture;
  const { removeCertificateAndRestart, approveKubeletCsrSince } =
    await import('../../support/rebootstrap.ts');
  const since = new Date();
  await removeCertificateAndRestart(lab, node);
  const request = await approveKubeletCsrSince(lab, node, since);
  assert.equal(
    request.requester,
    'system:serviceaccount:openshift-machine-config-operator:node-bootstrapper',
  );
});

function assertFinding(findings: HealthCheckResult['findings']): void {
  assert.deepEqual(
    findings.filter(isFault).map(({ code, severity, node: on }) => ({ code, severity, on })),
    [{ code: 'KubeletClientCredentialLost', severity: 'critical', on: node }],
  );
  const [finding] = findings;
  const text = JSON.stringify(finding);
  assert.match(text, /certificate[^"]*missing|missing[^"]*certificate/i);
  assert.match(text, /bootstrap[^"]*(rejected|Unauthorized)/i);
  assert.deepEqual(finding?.remedy, { runbook: 'KubeletAuthRecovery', target: node });
}
