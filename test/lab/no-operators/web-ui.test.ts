import assert from 'node:assert/strict';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import type { WorkflowHandle } from '@temporalio/client';
import { exitCodes } from '../../../client/exit-codes.ts';
import type { KubeletAuthRecovery } from '../../../workflows/kubelet-auth-recovery/workflow.ts';
import { recoveryWorkflowId } from '../../../workflows/messages.ts';
import { untilApprovalRequest } from '../../temporal/support/recoveries.ts';
import { whileBroken } from '../faults/broken.ts';
import { type Browser, launchBrowser, type RunPage } from '../support/browser.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { cpr } from '../support/cpr.ts';
import { type LabFixture, openLabFixture, waitForResult } from '../support/lab-fixture.ts';
import { labs, useLab } from '../support/use-lab.ts';

await useLab(labs['no-operators']);

type Recovery = WorkflowHandle<typeof KubeletAuthRecovery>;

const node = 'master-1';
/** Screenshots for manual review of what a user sees. */
const screenshots = process.env['CPR_SCREENSHOTS'] ?? join(import.meta.dirname, '../../../out/screenshots');
let fixture: LabFixture;
let browser: Browser;
before(async () => {
  mkdirSync(screenshots, { recursive: true });
  fixture = await openLabFixture();
  await fixture.startWorker();
  browser = await launchBrowser(fixture.temporal.server.uiUrl, screenshots);
});
afterEach(() => fixture.endRecovery());
after(async () => {
  await browser[Symbol.asyncDispose]();
  await fixture[Symbol.asyncDispose]();
});

test('the Web UI shows the plan, explains an invalid approval, and accepts an approval through "Send an Update"', () =>
  whileBroken(fixture.lab, 'kubelet-anonymous', node, async () => {
    const { recovery, page, nonce } = await waitingRun();
    const seen = await page.metadata(nonce);
    await page.screenshot('1-waiting');
    for (const text of ['waiting for approval', 'More Actions', nonce, 'point of no return']) {
      assert.ok(seen.includes(text), `the page shows "${text}":\n${seen}`);
    }

    const wrong = {
      ...approvalPayloadIn(seen),
      nonce: 'of-yesterday',
      by: 'ada',
      reason: 'copied from a chat',
    };
    const { refusal } = await page.sendUpdate('vote', wrong);
    await page.screenshot('2-wrong-approval-refused');
    assert.match(refusal?.split('\n')[0] ?? '', /nonce/i);
    assert.ok(
      refusal?.split('\n')[0]?.includes(nonce),
      `the first line shows the expected input:\n${refusal}`,
    );

    await page.metadata(nonce);
    const { refusal: second } = await page.sendUpdate('vote', {
      ...approvalPayloadIn(seen),
      by: 'ada',
      reason: 'I was there',
      cluster: fixture.lab.name,
    });
    assert.equal(second, undefined);
    const { outcome } = await waitForResult(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(outcome.votes[0]?.by, 'ada');
    await page.metadata('recovered');
    await page.screenshot('3-healed');
    await page.history();
    await page.screenshot('4-history');
    await assertHealthyAndClean(fixture);
  }));

test('the Web UI accepts an approval through "Send a Signal"', () =>
  whileBroken(fixture.lab, 'kubelet-anonymous', node, async () => {
    const { recovery, page, nonce } = await waitingRun();
    const approval = approvalPayloadIn(await page.metadata(nonce));
    await page.sendSignal('vote', {
      ...approval,
      by: 'grace',
      reason: 'known since this morning',
      cluster: fixture.lab.name,
    });
    await page.screenshot('5-signal-sent');
    const { outcome } = await waitForResult(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(outcome.votes[0]?.by, 'grace');
    await assertHealthyAndClean(fixture);
  }));

/** Starts a run from the CLI, waits for its approval request, and opens it in the browser. */
async function waitingRun(): Promise<{ recovery: Recovery; page: RunPage; nonce: string }> {
  const { lab, temporal } = fixture;
  const output = await cpr(fixture, ['recover', lab.name, '--node', node, '--by', 'ada'], exitCodes.waiting);
  assert.ok(output.includes(temporal.server.uiUrl), `the CLI prints the Web UI URL:\n${output}`);
  const recovery = temporal.client.workflow.getHandle<typeof KubeletAuthRecovery>(
    recoveryWorkflowId(lab.name),
  );
  const { gate } = await untilApprovalRequest(recovery);
  assert.ok(gate);
  const { runId } = await recovery.describe();
  const page = await browser.openRun(recovery.workflowId, runId);
  return { recovery, page, nonce: gate.nonce };
}

/** Extracts the approval payload that the page offers for copying. */
function approvalPayloadIn(seen: string): object {
  const json = /\{[^{}]*"gate"[^{}]*\}/.exec(seen)?.[0];
  assert.ok(json, `the page shows the payload:\n${seen}`);
  return JSON.parse(json) as object;
}
