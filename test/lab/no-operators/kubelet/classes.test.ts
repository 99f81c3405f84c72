import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type KubeletClass,
  kubeletClasses,
} from '../../../../domain/cluster/kubelet/classification/classes.ts';
import { strategyOf } from '../../../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { listCsrs } from '../../../../lab/cluster/api/signing-requests.ts';
import { faultNamed } from '../../../../lab/faults/index.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { silentProgress } from '../../../../lib/progress.ts';
import { requireHealthy } from '../../faults/broken.ts';
import { assertHealthyAndClean } from '../../support/checks/end-state.ts';
import { fingerprint } from '../../support/checks/fingerprint.ts';
import { captureBaseline, faultsOf, pendingCsrsSince } from '../../support/checks/node-checks.ts';
import { kubeletStarts } from '../../support/checks/times.ts';
import { healthCheckWorkflow, isFault } from '../../support/health-check.ts';
import { approveAll, useFixture, whileAllBroken } from '../../support/kubelet-lab.ts';
import { waitForResult } from '../../support/lab-fixture.ts';
import { labs } from '../../support/use-lab.ts';

const node = 'master-1';
const options = { progress: silentProgress() };
const fixture = await useFixture(labs['no-operators']);
await fixture.startWorker();

interface Case {
  /** Applied in this order. */
  faults: string[];
  class: KubeletClass;
  strategy: string;
  /** The expected number of kubelet restarts. A crash-looping kubelet is also restarted by systemd. */
  restarts?: number | 'by systemd too';
  /** The kubelet keeps working throughout, so it does not rewrite the status of its pods. */
  works?: true;
}

const cases: Case[] = [
  {
    faults: ['kubelet-certificate-missing'],
    class: 'csrPending',
    strategy: 'approvePendingCsr',
    restarts: 0,
  },
  {
    faults: ['kubelet-certificate-expired'],
    class: 'csrPending',
    strategy: 'approvePendingCsr',
    restarts: 0,
  },
  { faults: ['kubelet-requests-pending'], class: 'csrPending', strategy: 'approvePendingCsr', restarts: 0 },
  {
    faults: ['bootstrap-rejected', 'kubelet-certificate-unlinked'],
    class: 'linkMissing',
    strategy: 'relinkCertificate',
  },
  {
    faults: ['bootstrap-absent', 'kubelet-certificate-unlinked'],
    class: 'linkMissing',
    strategy: 'relinkCertificate',
    restarts: 'by systemd too',
  },
  {
    faults: ['kubelet-certificate-no-link'],
    class: 'certificateCorrupt',
    strategy: 'relinkCertificate',
    works: true,
  },
  {
    faults: ['kubelet-certificate-empty'],
    class: 'certificateCorrupt',
    strategy: 'reuseBootstrapToken',
    restarts: 'by systemd too',
  },
  {
    faults: ['bootstrap-rejected', 'kubelet-certificate-empty'],
    class: 'certificateCorrupt',
    strategy: 'newBootstrapToken',
    restarts: 'by systemd too',
  },
  {
    faults: ['kubelet-certificate-without-key'],
    class: 'certificateCorrupt',
    strategy: 'reuseBootstrapToken',
    restarts: 'by systemd too',
  },
  {
    faults: ['kubelet-certificate-foreign-ca'],
    class: 'certificateCorrupt',
    strategy: 'reuseBootstrapToken',
  },
  {
    faults: ['bootstrap-absent', 'kubelet-certificate-foreign-ca'],
    class: 'certificateCorrupt',
    strategy: 'newBootstrapToken',
  },
  { faults: ['kubelet-certificate-other-node'], class: 'wrongIdentity', strategy: 'reuseBootstrapToken' },
  {
    faults: ['bootstrap-rejected', 'kubelet-certificate-other-node'],
    class: 'wrongIdentity',
    strategy: 'newBootstrapToken',
  },
  { faults: ['kubelet-admin-identity'], class: 'wrongIdentity', strategy: 'removeAdmin', works: true },
  {
    faults: ['bootstrap-rejected', 'kubelet-certificate-expired'],
    class: 'bootstrapRejected',
    strategy: 'newBootstrapToken',
  },
  {
    faults: ['bootstrap-absent', 'kubelet-certificate-missing'],
    class: 'bootstrapRejected',
    strategy: 'newBootstrapToken',
    restarts: 'by systemd too',
  },
  {
    faults: ['foreign-csr', 'bootstrap-rejected', 'kubelet-certificate-missing'],
    class: 'bootstrapRejected',
    strategy: 'newBootstrapToken',
  },
];

for (const one of cases) {
  const { faults, class: kind, strategy } = one;
  test(`${faults.join(' + ')}: class ${kind} is recovered with strategy ${strategy}, and the kubelet ends with its own identity`, (t) =>
    assertRecovers(t, one));
}

test('kubelet-certificate-deleted: it is recovered without a restart until a new certificate is installed', (t) =>
  assertRecovers(t, {
    faults: ['kubelet-certificate-deleted'],
    class: 'linkMissing',
    strategy: 'manualCsr',
    works: true,
  }));

test('a CSR approved while the signer is down: the run is refused after a wait without changes, and resolves once the signer is back', async () => {
  const { lab } = fixture;
  await fixture.endRecovery();
  await requireHealthy(lab);
  const names = ['signer-stopped', 'kubelet-certificate-missing'];
  try {
    for (const name of names) await faultNamed(name).break(lab, node, options);
    await waitUntil('the kubelet has submitted a CSR', () => approvePendingCsr(lab), { withinMs: 60_000 });
    const { findings } = await healthCheckWorkflow(fixture);
    assert.match(
      JSON.stringify(findings),
      new RegExp(`fault class: ${kubeletClasses.csrNotIssued.description}`),
    );

    const before = await fingerprint(lab, node);
    const { outcome, report } = await waitForResult(await fixture.recover(), 300_000);
    assert.deepEqual([outcome.status, outcome.reason], ['refused', 'SignerDown'], outcome.sentence);
    assert.match(report, /approved but not issued/);
    assert.equal(await fingerprint(lab, node), before);

    await faultNamed('signer-stopped').healByForce(lab, node, options);
    await requireHealthy(lab);
    assert.equal((await waitForResult(await fixture.recover())).outcome.reason, 'NodeHealthy');
  } finally {
    for (const name of names.toReversed()) await faultNamed(name).healByForce(lab, node, options);
  }
});

/** Approves the node's pending CSR manually. */
async function approvePendingCsr(lab: Lab): Promise<true | string> {
  const csr = (await listCsrs(lab.api)).find((one) => one.node === node && one.pending);
  if (!csr) return 'the node has no pending CSR';
  await lab.kubectl(['certificate', 'approve', csr.name]);
  return true;
}

/** Applies the faults, diagnoses, recovers with the expected strategy, and verifies the result on the node. */
async function assertRecovers(
  t: { diagnostic(text: string): void },
  { faults, class: kind, strategy, restarts = 1, works }: Case,
): Promise<void> {
  const { lab } = fixture;
  const healthy = await captureBaseline(lab, node);
  await whileAllBroken(lab, node, faults, async () => {
    const { findings } = await healthCheckWorkflow(fixture);
    const [finding, ...more] = findings.filter(isFault);
    assert.deepEqual(more, [], 'one fault produces one finding');
    assert.match(JSON.stringify(finding), new RegExp(`fault class: ${kubeletClasses[kind].description}`));
    assert.deepEqual(finding?.remedy, { runbook: 'KubeletAuthRecovery', target: node });

    // A failed test may have left a recovery open.
    await fixture.endRecovery();
    const recovery = await fixture.recover();
    const { plan, at } = await approveAll(recovery);
    assert.equal(strategyOf(plan.pins), strategy, plan.because);
    const { outcome } = await waitForResult(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    t.diagnostic(`${strategy}: approval to recovered and verified ${(Date.now() / 1000 - at).toFixed(1)} s`);
    const undisturbed = works || restarts === 0;
    assert.deepEqual(await faultsOf(lab, node, healthy, undisturbed ? 0 : at), []);
    // A kubelet that systemd started with the new credential just before cpr's restart has also submitted a CSR.
    if (restarts === 'by systemd too') return;
    if (!undisturbed) assert.deepEqual(await pendingCsrsSince(lab, node, at), []);
    const starts = (await kubeletStarts(lab, node, at)).length;
    assert.equal(starts, restarts, 'number of kubelet starts');
  });
  await assertHealthyAndClean(fixture);
}
