import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';
import { type RecoveryResult, resolveStepUpdate } from '../../../workflows/messages.ts';
import { until } from '../../temporal/support/processes.ts';
import { type Recovery, untilState } from '../../temporal/support/recoveries.ts';
import { requireHealthy, whileBroken, withFault } from '../faults/broken.ts';
import { writesByCpr } from '../support/checks/audit.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { captureBaseline, faultsOf } from '../support/checks/node-checks.ts';
import { healthCheckWorkflow } from '../support/health-check.ts';
import { useFixture } from '../support/kubelet-lab.ts';
import { approve } from '../support/lab-fixture.ts';
import { labs } from '../support/use-lab.ts';

const node = 'master-1';
const fixture = await useFixture(labs['no-operators']);

test('with the API endpoint down, diagnosis and planning go through a master and write nothing', async (t) => {
  const { lab } = fixture;
  await fixture.startWorker();
  await whileBroken(lab, 'kubelet-anonymous', node, () =>
    withFault(lab, 'api-endpoint-down', node, async () => {
      const since = new Date().toISOString();
      const { findings, cost } = await healthCheckWorkflow(fixture);
      t.diagnostic(`${cost.apiCalls} API calls, ${cost.milliseconds} ms`);
      const codes = findings.map(({ code, node: on }) => `${code} ${on ?? ''}`.trim());
      assert.ok(codes.includes('ApiEndpointDown'), codes.join());
      // The bootstrap credential is checked from the node through the endpoint, so the exact finding depends on timing.
      // It must never be a lost credential, because that cannot be observed.
      assert.ok(
        codes.some((code) => code.endsWith(` ${node}`)),
        codes.join(),
      );
      assert.ok(!codes.includes(`KubeletClientCredentialLost ${node}`), codes.join());
      assert.ok(!codes.includes('ApiUnreachable') && !codes.includes('SignerDown'), codes.join());
      const endpoint = findings.find(({ code }) => code === 'ApiEndpointDown');
      assert.match(endpoint?.sentence ?? '', /the API server on master-\d responds/);
      assert.match(JSON.stringify(endpoint?.evidence), /ECONNREFUSED/);

      const dryRun = await fixture.recover({ dryRun: true });
      const { outcome, report } = await dryRun.result();
      t.diagnostic(`${outcome.status}: ${outcome.sentence}`);
      assert.ok(['dry-run', 'refused'].includes(outcome.status), outcome.sentence);
      assert.ok(
        !['ApiUnreachable', 'EvidenceIncomplete'].includes(outcome.reason ?? ''),
        'all required data was read',
      );
      assert.match(report, /reading the cluster through the API server on master-\d/);
      assert.deepEqual(await writesByCpr(lab, since), []);
    }),
  );
});

test('a worker that is killed while tunneling through a master leaves no connection behind', async () => {
  const { lab } = fixture;
  await withFault(lab, 'api-endpoint-down', node, async () => {
    const worker = await fixture.startWorker();
    const checking = healthCheckWorkflow(fixture);
    await until(() => connections().length > 0);
    await worker.kill();
    await until(() => connections().length === 0);
    await fixture.startWorker();
    await checking;
  });
});

test('with a flapping API endpoint, a recovery succeeds, makes each change once, and never plans from a partial observation', async (t) => {
  const { lab } = fixture;
  await requireHealthy(lab);
  const healthy = await captureBaseline(lab, node);
  await whileBroken(lab, 'kubelet-anonymous', node, async () => {
    let approvedAt = 0;
    await withFault(lab, 'api-endpoint-flapping', node, async () => {
      const recovery = await recoverUntilApprovalRequest((text) => t.diagnostic(text));
      approvedAt = await approve(recovery);
      const { outcome } = await resultWithRetries(recovery, (text) => t.diagnostic(text));
      assert.equal(outcome.status, 'healed', outcome.sentence);
    });
    assert.deepEqual(await faultsOf(lab, node, healthy, approvedAt), []);
    const writes = await writesByCpr(lab, new Date(approvedAt * 1000).toISOString());
    const approvals = writes.filter((write) =>
      write.startsWith('update certificatesigningrequests/approval: 200'),
    );
    assert.equal(approvals.length, 1, writes.join());
  });
  await assertHealthyAndClean(fixture);
});

/**
 * An observation during an outage cannot complete its checks on the node, so the run refuses. Retry as a user would.
 */
async function recoverUntilApprovalRequest(log: (text: string) => void): Promise<Recovery> {
  for (let tries = 1; ; tries++) {
    const recovery = await fixture.recover();
    const { phase, outcome } = await untilState(recovery, (state) =>
      ['waiting-for-approval', 'closed'].includes(state.phase),
    );
    if (phase !== 'closed') return recovery;
    assert.ok(tries < 12, outcome?.sentence);
    log(`${outcome?.status}: ${outcome?.sentence}`);
  }
}

/**
 * Node scripts reach the API through the endpoint, like the kubelet, so a step can block during an outage. Retry it as
 * a user would.
 */
async function resultWithRetries(recovery: Recovery, log: (text: string) => void): Promise<RecoveryResult> {
  for (let retries = 0; ; retries++) {
    const { blocked } = await untilState(
      recovery,
      (state) => state.blocked !== undefined || state.phase === 'closed',
    );
    if (!blocked) return await recovery.result();
    assert.ok(retries < 6, blocked.error);
    log(`blocked at ${blocked.stepId}: ${blocked.error}`);
    const retry = { stepId: blocked.stepId, action: 'retry', by: 'grace', reason: 'it flaps' } as const;
    await recovery.executeUpdate(resolveStepUpdate, { args: [retry] });
    await untilState(recovery, (state) => state.blocked?.since !== blocked.since);
  }
}

/** The ssh processes that tunnel to an API server of this lab. */
function connections(): string[] {
  return globSync('/proc/[0-9]*/cmdline').filter((file) => {
    try {
      const words = readFileSync(file, 'utf8').split('\0');
      const at = words.indexOf('-W');
      return (
        words[0]?.endsWith('ssh') &&
        words[at + 1] === '127.0.0.1:6443' &&
        words.join().includes(fixture.lab.dir)
      );
    } catch {
      return false;
    }
  });
}
