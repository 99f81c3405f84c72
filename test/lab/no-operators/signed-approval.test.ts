import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { exitCodes } from '../../../client/exit-codes.ts';
import type { KubeletAuthRecovery } from '../../../workflows/kubelet-auth-recovery/workflow.ts';
import { recoveryWorkflowId, reportQuery } from '../../../workflows/messages.ts';
import { keyRing, type KeyRing } from '../../support/approvals/signing-keys.ts';
import { untilApprovalRequest, untilState } from '../../temporal/support/recoveries.ts';
import { whileBroken } from '../faults/broken.ts';
import { type Browser, launchBrowser } from '../support/browser.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { cpr } from '../support/cpr.ts';
import { type LabFixture, openLabFixture, waitForResult } from '../support/lab-fixture.ts';
import { labs, useLab } from '../support/use-lab.ts';

await useLab(labs['no-operators']);

const node = 'master-1';
const screenshots = process.env['CPR_SCREENSHOTS'] ?? join(import.meta.dirname, '../../../out/screenshots');
let keys: KeyRing;
let fixture: LabFixture;
let browser: Browser;
before(async () => {
  mkdirSync(screenshots, { recursive: true });
  keys = keyRing();
  for (const name of ['ada', 'grace', 'mallory']) keys.make(name);
  const line = (name: string) => `${name} namespaces="control-plane-recovery" ${keys.publicKey(name)}\n`;
  const allowedSigners = keys.write('allowed_signers', line('ada') + line('grace'));
  fixture = await openLabFixture((cluster) => {
    cluster.approvals = 'signed';
    cluster.approvers = { allowedSigners };
    cluster.policy = { ...cluster.policy, votes: { irreversible: 2 } };
  });
  await fixture.startWorker();
  browser = await launchBrowser(fixture.temporal.server.uiUrl, screenshots);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await fixture[Symbol.asyncDispose]();
  keys.remove();
});

test('two people approve with their own keys, in the CLI and the Web UI, and other keys are rejected', () =>
  whileBroken(fixture.lab, 'kubelet-anonymous', node, async () => {
    const { lab, temporal } = fixture;
    const recoverArgs = ['recover', lab.name, '--node', node, '--by', 'ada'];
    await cpr(fixture, recoverArgs, exitCodes.waiting);
    const recovery = temporal.client.workflow.getHandle<typeof KubeletAuthRecovery>(
      recoveryWorkflowId(lab.name),
    );
    const { digest = '' } = await untilApprovalRequest(recovery);
    const approval = (by: string, key = by) => [
      'approve',
      lab.name,
      `--digest=${digest.slice(0, 12)}`,
      `--by=${by}`,
      `--key=${keys.path(key)}`,
      `--reason=${by} has read it`,
    ];

    // A key that is not in the allowed signers file is rejected.
    await cpr(fixture, approval('grace', 'mallory'), exitCodes.refused);
    await cpr(fixture, approval('ada'));
    assert.equal(
      (await untilApprovalRequest(recovery)).phase,
      'waiting-for-approval',
      'one of two is not enough',
    );

    const { runId } = await recovery.describe();
    const page = await browser.openRun(recovery.workflowId, runId);
    const seen = await page.metadata('waiting for approval');
    await page.screenshot('6-signed-waiting');
    assert.ok(seen.includes(keys.fingerprint('ada')), `the page shows the key fingerprint:\n${seen}`);

    const printed = JSON.parse(await cpr(fixture, [...approval('grace'), '--print'])) as { reason: string };
    await page.sendSignal('vote', { ...printed, reason: 'altered on the way' });
    await untilState(recovery, ({ refused }) => refused.some(({ why }) => why.startsWith('BadSignature')));
    await page.metadata('waiting for approval');
    await page.screenshot('7-altered-approval-refused');
    const { refusal } = await page.sendUpdate('vote', printed);
    assert.equal(refusal, undefined);

    const { outcome } = await waitForResult(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(
      outcome.votes.map(({ by, proof }) => [by, proof?.key]),
      [
        ['ada', keys.fingerprint('ada')],
        ['grace', keys.fingerprint('grace')],
      ],
    );
    const report = await recovery.query(reportQuery);
    for (const name of ['ada', 'grace']) assert.ok(report.includes(keys.fingerprint(name)), report);
    await page.metadata('recovered');
    await page.screenshot('8-signed-healed');
    await assertHealthyAndClean(fixture);
  }));
