import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { makeUpgradedCopy } from '../../activities/support/upgraded-copy.ts';
import { abort } from '../../temporal/support/approvals/commands.ts';
import type { Recovery } from '../../temporal/support/recoveries.ts';
import { requireHealthy, whileBroken } from '../faults/broken.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { captureBaseline, faultsOf } from '../support/checks/node-checks.ts';
import { journalEntries, kubeletStarts } from '../support/checks/times.ts';
import { reached } from '../support/interrupt/reached.ts';
import { makeSshShim, type SshShim } from '../support/interrupt/ssh-shim.ts';
import { approve, type LabFixture, openLabFixture, waitForResult } from '../support/lab-fixture.ts';
import { labs, useLab } from '../support/use-lab.ts';

await useLab(labs['no-operators']);

const node = 'master-1';
const shim: SshShim = makeSshShim();
const upgraded = makeUpgradedCopy();
let fixture: LabFixture;
before(async () => {
  fixture = await openLabFixture();
});
after(async () => {
  await fixture[Symbol.asyncDispose]();
  shim.remove();
  rmSync(upgraded, { recursive: true });
});

test('the next release completes a run with the node scripts that were approved', async () => {
  const { lab } = fixture;
  await requireHealthy(lab);
  const healthy = await captureBaseline(lab, node);
  await upgradeAfter('back-up-kubelet', async (recovery, approvedAt) => {
    const { outcome } = await waitForResult(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal((await kubeletStarts(lab, node, approvedAt)).length, 1);
    assert.deepEqual(await faultsOf(lab, node, healthy, approvedAt), []);
  });
  await assertHealthyAndClean(fixture);
});

test('the next release rolls back a run with the node scripts that were approved', () =>
  upgradeAfter('install-bootstrap', async (recovery, approvedAt) => {
    await abort(recovery);
    const { outcome } = await waitForResult(recovery);
    assert.equal(outcome.status, 'aborted', outcome.sentence);
    const entries = await journalEntries(fixture.lab, node, approvedAt);
    assert.match(entries.at(-1)?.message ?? '', /^restored \/etc\/kubernetes\/kubeconfig /);
    assert.deepEqual(await kubeletStarts(fixture.lab, node, approvedAt), []);
  }));

/** Kills the worker after this script, and starts a worker from the next release to take over. */
async function upgradeAfter(
  script: string,
  verify: (recovery: Recovery, approvedAt: number) => Promise<void>,
): Promise<void> {
  await whileBroken(fixture.lab, 'kubelet-anonymous', node, async () => {
    shim.killAt({ script, when: 'ended' });
    await fixture.startWorker({ path: shim.directory });
    const recovery = await fixture.recover();
    const approvedAt = await approve(recovery);
    await reached(shim, recovery);
    const next = fixture.startWorker({ entry: join(upgraded, 'worker/main.ts') });
    await verify(recovery, approvedAt);
    await (await next).kill();
  });
}
