import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { makeUpgradedCopy } from '../activities/support/upgraded-copy.ts';
import { abort } from '../temporal/support/approvals/commands.ts';
import type { Recovery } from '../temporal/support/recoveries.ts';
import { requireHealthy, whileBroken } from './support/broken.ts';
import { reached } from './support/interrupt/reached.ts';
import { makeSshShim, type SshShim } from './support/interrupt/ssh-shim.ts';
import { faultsOf, rememberHealthy } from './support/proof/node-proof.ts';
import { kubeletStarts, notes } from './support/proof/times.ts';
import { approve, ended, openStage, type Stage } from './support/stage.ts';

const node = 'master-1';
const shim: SshShim = makeSshShim();
const upgraded = makeUpgradedCopy();
let stage: Stage;
before(async () => {
  stage = await openStage();
});
after(async () => {
  await stage[Symbol.asyncDispose]();
  shim.remove();
  rmSync(upgraded, { recursive: true });
});

test('the next release completes a run with the node scripts that were approved', async () => {
  const { lab } = stage;
  await requireHealthy(lab);
  const healthy = await rememberHealthy(lab, node);
  await upgradeAfter('back-up-kubelet', async (recovery, approvedAt) => {
    const { outcome } = await ended(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal((await kubeletStarts(lab, node, approvedAt)).length, 1);
    assert.deepEqual(await faultsOf(lab, node, healthy, approvedAt), []);
  });
});

test('the next release rolls back a run with the node scripts that were approved', () =>
  upgradeAfter('install-bootstrap', async (recovery, approvedAt) => {
    await abort(recovery);
    const { outcome } = await ended(recovery);
    assert.equal(outcome.status, 'aborted', outcome.sentence);
    const noted = await notes(stage.lab, node, approvedAt);
    assert.match(noted.at(-1)?.message ?? '', /^restored \/etc\/kubernetes\/kubeconfig /);
    assert.deepEqual(await kubeletStarts(stage.lab, node, approvedAt), []);
  }));

/** Kills the worker after this script, and starts a worker from the next release to take over. */
async function upgradeAfter(
  script: string,
  goOn: (recovery: Recovery, approvedAt: number) => Promise<void>,
): Promise<void> {
  await whileBroken(stage.lab, 'kubelet-anonymous', node, async () => {
    shim.killAt({ script, when: 'ended' });
    await stage.startWorker({ path: shim.directory });
    const recovery = await stage.recover();
    const approvedAt = await approve(recovery);
    await reached(shim, recovery);
    const next = stage.startWorker({ entry: join(upgraded, 'worker/main.ts') });
    await goOn(recovery, approvedAt);
    await (await next).kill();
  });
}
