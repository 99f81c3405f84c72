import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Recovery } from '../../../temporal/support/recoveries.ts';
import type { WorkerProcess } from '../../../temporal/support/worker-process.ts';
import { requireHealthy, whileBroken } from '../../faults/broken.ts';
import { writesByCpr } from '../../support/checks/audit.ts';
import { assertHealthyAndClean } from '../../support/checks/end-state.ts';
import { captureBaseline, faultsOf } from '../../support/checks/node-checks.ts';
import { journalEntries, kubeletStarts, writtenAt } from '../../support/checks/times.ts';
import { type ApiProxy, startApiProxy } from '../../support/interrupt/api-proxy.ts';
import { reached } from '../../support/interrupt/reached.ts';
import { makeSshShim, type SshShim } from '../../support/interrupt/ssh-shim.ts';
import { approve, type LabFixture, openLabFixture, waitForResult } from '../../support/lab-fixture.ts';
import { labs, useLab } from '../../support/use-lab.ts';

await useLab(labs['no-operators']);

const node = 'master-1';
let fixture: LabFixture;
let shim: SshShim;
let proxy: ApiProxy;
before(async () => {
  fixture = await openLabFixture();
  shim = makeSshShim();
  proxy = await startApiProxy(fixture.lab, `${fixture.lab.dir}/cpr.kubeconfig`);
});
after(async () => {
  await fixture[Symbol.asyncDispose]();
  await proxy[Symbol.asyncDispose]();
  shim.remove();
});

/** The journal entries of an uninterrupted recovery, one per change. */
const expectedJournal = [
  /^backed up the kubelet's credentials to /,
  /^replaced \/etc\/kubernetes\/kubeconfig /,
  /^restarted the kubelet$/,
  /^replaced \/etc\/kubernetes\/kubeconfig /,
  /^concluded: healed$/,
];

/** Two of the worst moments. The others are in adverse-conditions.test.ts. */
test('the worker is killed before it receives the CSR approval response: the CSR is approved only once', async () => {
  const held = proxy.holdNext('PUT', /certificatesigningrequests\/[^/]+\/approval$/);
  await recoverWithTwoWorkers(async (worker, recovery) => {
    await reached({ sprung: () => held.status() !== undefined }, recovery);
    assert.equal(held.status(), 200);
    await worker.kill();
    held.cut();
  });
});

test('the worker is killed right after installing the durable bootstrap kubeconfig: the file is written only once', async () => {
  shim.killAt({ script: 'install-bootstrap', when: 'ended', after: 'restart-kubelet' });
  await recoverWithTwoWorkers((_, recovery) => reached(shim, recovery));
});

/** Runs a recovery whose first worker is killed at the configured breakpoint. `killed` resolves once it is dead. */
async function recoverWithTwoWorkers(
  killed: (worker: WorkerProcess, recovery: Recovery) => Promise<unknown>,
): Promise<void> {
  const { lab } = fixture;
  const options = { inventory: fixture.inventoryWith(proxy.kubeconfig), path: shim.directory };
  await requireHealthy(lab);
  const healthy = await captureBaseline(lab, node);
  await whileBroken(lab, 'kubelet-anonymous', node, async () => {
    const first = await fixture.startWorker(options);
    const recovery = await fixture.recover();
    const approvedAt = await approve(recovery);
    await killed(first, recovery);
    const second = await fixture.startWorker(options);
    const { outcome, state } = await waitForResult(recovery);
    await second.kill();

    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(state.refusedCount, 0);
    assert.deepEqual(await faultsOf(lab, node, healthy, approvedAt), []);
    await assertEachChangeOnce(approvedAt);
  });
  await assertHealthyAndClean(fixture);
}

async function assertEachChangeOnce(since: number): Promise<void> {
  const { lab } = fixture;
  const logged = await journalEntries(lab, node, since);
  assert.equal(logged.length, expectedJournal.length, JSON.stringify(logged));
  for (const [index, pattern] of expectedJournal.entries())
    assert.match(logged[index]?.message ?? '', pattern);
  const [backedUp, , , finalized] = logged;
  const backup = backedUp?.message.split(' ').at(-1) ?? '';
  await assertNotWrittenAfter(`${backup}/manifest.sha256`, backedUp?.at);
  await assertNotWrittenAfter('/etc/kubernetes/kubeconfig', finalized?.at);
  assert.equal((await kubeletStarts(lab, node, since)).length, 1, 'number of kubelet starts');
  const writes = await writesByCpr(lab, new Date(since * 1000).toISOString());
  assert.deepEqual(writes, [
    'create serviceaccounts/token: 201',
    'update certificatesigningrequests/approval: 200',
  ]);
}

/** A change is logged when it completes, so a newer file was written twice. */
async function assertNotWrittenAfter(path: string, logged = 0): Promise<void> {
  const written = await writtenAt(fixture.lab, node, path);
  assert.ok(
    written > 0 && written <= logged,
    `${path} was written at ${written}, but the change was logged at ${logged}`,
  );
}
