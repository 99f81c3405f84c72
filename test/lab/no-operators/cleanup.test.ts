import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { after, before, test } from 'node:test';
import type { Cleanup } from '../../../workflows/cleanup/workflow.ts';
import type { HealthCheck } from '../../../workflows/health-check/workflow.ts';
import { type HealthCheckResult, recoveryWorkflowId, runbookQueue } from '../../../workflows/messages.ts';
import { until } from '../../temporal/support/processes.ts';
import type { Recovery } from '../../temporal/support/recoveries.ts';
import { requireHealthy, whileBroken } from '../faults/broken.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { type Baseline, captureBaseline, faultsOf } from '../support/checks/node-checks.ts';
import { kubeletStarts } from '../support/checks/times.ts';
import { reached } from '../support/interrupt/reached.ts';
import { makeSshShim, type SshShim } from '../support/interrupt/ssh-shim.ts';
import { approve, type LabFixture, openLabFixture, waitForResult } from '../support/lab-fixture.ts';
import { approveKubeletCsrSince } from '../support/rebootstrap.ts';
import { labs, useLab } from '../support/use-lab.ts';

await useLab(labs['no-operators']);

const node = 'master-1';
const recovery = '/var/lib/kubelet-recovery';
let fixture: LabFixture;
let shim: SshShim;
let healthy: Baseline;
before(async () => {
  fixture = await openLabFixture();
  shim = makeSshShim();
  await fixture.startWorker({ path: shim.directory });
  await requireHealthy(fixture.lab);
  // A CSR that an earlier test left pending becomes a finding after two minutes.
  await fixture.lab.kubectl(['delete', 'csr', '--all']);
  healthy = await captureBaseline(fixture.lab, node);
});
after(async () => {
  await fixture[Symbol.asyncDispose]();
  shim.remove();
});

test('terminated after the bootstrap step: all leftovers are reported, a new recovery succeeds, and Cleanup keeps the backups', () =>
  whileBroken(fixture.lab, 'kubelet-anonymous', node, async () => {
    await terminatedAfter('install-bootstrap');
    const found = await check();
    assert.deepEqual(codes(found), [
      'KubeletAuthenticationFault',
      'TemporaryCredentialLeft',
      'UnfinishedRecoveryOnNode',
    ]);
    const tooEarly = await waitForResult(await clean());
    assert.equal(tooEarly.outcome.reason, 'RecoveryNeededFirst', tooEarly.outcome.sentence);

    const second = await fixture.recover();
    const approvedAt = await approve(second);
    assert.equal((await waitForResult(second)).outcome.status, 'healed');
    const left = await check();
    assert.deepEqual(codes(left), ['UnfinishedRecoveryOnNode']);

    const cleanup = await clean();
    await approve(cleanup);
    const { outcome } = await waitForResult(cleanup);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    await until(async () => codes(await check()).length === 0, 60);
    assert.deepEqual(await outcomesOnNode(), ['cleaned up', 'healed']);
    assert.deepEqual(await faultsOf(fixture.lab, node, healthy, approvedAt), []);
    await assertHealthyAndClean(fixture);
  }));

test('terminated after the restart, with the CSR approved manually: the health check proposes Cleanup, which finalizes the credentials', () =>
  whileBroken(fixture.lab, 'kubelet-anonymous', node, async () => {
    const { lab } = fixture;
    const since = new Date();
    const approvedAt = await terminatedAfter('restart-kubelet');
    await approveKubeletCsrSince(lab, node, since);
    const found = await check(true);
    assert.deepEqual(codes(found), ['TemporaryCredentialLeft', 'UnfinishedRecoveryOnNode']);
    assert.equal(found.recovery?.started, true, found.notProposed);

    const cleanup = fixture.temporal.client.workflow.getHandle(recoveryWorkflowId(lab.name)) as Recovery;
    await approve(cleanup);
    const { outcome, state } = await waitForResult(cleanup);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(state.plan?.steps[0]?.id, 'bootstrap');
    await until(async () => codes(await check()).length === 0, 60);
    assert.deepEqual(await outcomesOnNode(), ['cleaned up']);
    assert.deepEqual(await faultsOf(lab, node, healthy, approvedAt), []);
    assert.equal(
      (await kubeletStarts(lab, node, approvedAt)).length,
      1,
      'Cleanup does not restart the kubelet',
    );
    await assertHealthyAndClean(fixture);
  }));

/** Approves a recovery and terminates it right after this script finishes. Returns the approval time. */
async function terminatedAfter(script: 'install-bootstrap' | 'restart-kubelet'): Promise<number> {
  shim.holdAt({ script, when: 'ended' });
  const run = await fixture.recover();
  const approvedAt = await approve(run);
  await reached(shim, run);
  await run.terminate('terminated by the test');
  shim.release();
  return approvedAt;
}

function check(propose = false): Promise<HealthCheckResult> {
  const { temporal, lab } = fixture;
  return temporal.client.workflow.execute<typeof HealthCheck>('HealthCheck', {
    workflowId: `health-check/${lab.name}/${randomUUID()}`,
    taskQueue: runbookQueue,
    args: [{ cluster: lab.name, propose }],
  });
}

function clean(): Promise<Recovery> {
  const { temporal, lab } = fixture;
  return temporal.client.workflow.start<typeof Cleanup>('Cleanup', {
    workflowId: recoveryWorkflowId(lab.name),
    taskQueue: runbookQueue,
    args: [{ cluster: lab.name, requester: 'ada', origin: 'cli' }],
  });
}

/** Ignores info findings, because this lab has no snapshot. */
function codes({ findings }: HealthCheckResult): string[] {
  return findings.filter(({ severity }) => severity !== 'info').map(({ code }) => code);
}

/** The recorded outcome of each run, plus any other cpr files, of which there should be none. */
async function outcomesOnNode(): Promise<string[]> {
  const script = `cd ${recovery} && ls -A | grep -v '^[0-9a-f]\\{12\\}$'; ls /etc/kubernetes | grep cpr; cat */concluded`;
  const { stdout } = await fixture.lab.sh(node, ['sh', '-c', script]);
  return stdout.trim().split('\n').toSorted();
}
