import assert from 'node:assert/strict';
import { test } from 'node:test';
import { kubeletClasses } from '../../../../domain/cluster/kubelet/classification/classes.ts';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { requireHealthy } from '../../faults/broken.ts';
import { assertHealthyAndClean } from '../../support/checks/end-state.ts';
import { lastMirrorPodAt } from '../../support/checks/mirror-pods.ts';
import { captureBaseline, faultsOf } from '../../support/checks/node-checks.ts';
import { etcdLeader } from '../../support/etcd-leader.ts';
import { healthCheckWorkflow, isFault } from '../../support/health-check.ts';
import { approveAll, useFixture } from '../../support/kubelet-lab.ts';
import { waitForResult } from '../../support/lab-fixture.ts';
import { labs } from '../../support/use-lab.ts';
import { startWriter } from '../../support/writer.ts';

const node = 'master-1';
const options = { progress: silentProgress() };
const fixture = await useFixture(labs['no-operators']);
const { lab } = fixture;
await fixture.startWorker();

/** In the order of the original incident. The flaky endpoint is last because it would disrupt applying the others. */
const incidentFaults = ['kubelet-anonymous', 'installer-pod-pending', 'metal3-stuck', 'endpoint-flaky'];

test('the original incident: one diagnosis reports the cause and its consequences, and one approval recovers everything', async (t) => {
  await requireHealthy(lab);
  const healthy = await captureBaseline(lab, node);
  const leader = await etcdLeader(lab);
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  try {
    for (const name of incidentFaults) await faultNamed(name).break(lab, node, options);

    const startedAt = Date.now();
    const { findings } = await healthCheckWorkflow(fixture);
    t.diagnostic(`diagnosis: ${((Date.now() - startedAt) / 1000).toFixed(1)} s`);
    const proposed = findings.filter(({ remedy }) => remedy !== undefined && 'runbook' in remedy);
    const [finding] = proposed;
    await t.test(
      'one finding reports the cause and its runbook, and the only other fault is the API endpoint',
      () => {
        assert.equal(finding?.code, 'KubeletClientCredentialLost');
        const others = findings
          .filter((other) => other !== finding && isFault(other))
          .map(({ code }) => code);
        assert.ok(
          others.every((code) => code === 'ApiEndpointDown'),
          others.join(),
        );
        assert.deepEqual(finding?.remedy, { runbook: 'KubeletAuthRecovery', target: node });
        assert.match(
          JSON.stringify(finding),
          new RegExp(`fault class: ${kubeletClasses.bootstrapRejected.description}`),
        );
      },
    );
    await t.test('the mirror pods, the installer pod and metal3 are reported as consequences', () => {
      const all = JSON.stringify(findings);
      for (const text of [/mirror pod/i, /installer-7-master-1/, /metal3/]) assert.match(all, text);
      assert.equal(proposed.length, 1, 'one runbook is proposed');
    });

    const recovery = await fixture.recover();
    const { at } = await approveAll(recovery);
    const { outcome, report } = await waitForResult(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    await faultNamed('endpoint-flaky').healByForce(lab, node, options);
    t.diagnostic(`approval to recovered and verified: ${(Date.now() / 1000 - at).toFixed(1)} s`);
    t.diagnostic(
      `approval to the last mirror pod: ${((await lastMirrorPodAt(lab, node)) - at).toFixed(1)} s`,
    );

    await t.test('independent checks on the node confirm the recovery', async () =>
      assert.deepEqual(await faultsOf(lab, node, healthy, at), []),
    );
    await t.test('the installer pod has run, and metal3 is available again', async () => {
      await waitUntil('the operators are healthy', () => operatorsAreHealthy(), { withinMs: 60_000 });
    });
    await t.test('the report records the cause, evidence, approval, steps and outcome', () => {
      const texts = [
        node,
        'fault class: bootstrap credential rejected',
        'system:anonymous',
        'Unauthorized',
        'installer-7-master-1',
        'metal3',
        'grace',
        'as planned',
        'recovered',
      ];
      for (const text of texts) assert.ok(report.includes(text), `the report includes ${text}`);
    });
  } finally {
    for (const name of incidentFaults.toReversed()) await faultNamed(name).healByForce(lab, node, options);
  }
  const { acknowledged, failed, lost } = await writer.finish();
  t.diagnostic(`the writer: ${acknowledged} writes acknowledged`);
  assert.deepEqual({ failed, lost }, { failed: [], lost: [] });
  assert.equal(await etcdLeader(lab), leader, 'etcd has the same leader');
  await assertHealthyAndClean(fixture);
});

async function operatorsAreHealthy(): Promise<true | string> {
  const installer =
    'get pod installer-7-master-1 -n openshift-kube-controller-manager -o jsonpath={.status.phase}';
  const phase = await lab.kubectl(installer.split(' '));
  if (phase !== 'Succeeded') return `the installer pod is ${phase}`;
  const metal3 = 'get deployment metal3 -n openshift-machine-api -o jsonpath={.status.availableReplicas}';
  return (await lab.kubectl(metal3.split(' '))) === '1' || 'metal3 is not available';
}
