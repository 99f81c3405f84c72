import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import type { FindingCode } from '../../../domain/diagnosis/finding.ts';
import { faultNamed } from '../../../lab/faults/index.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { addressOf } from '../../../lab/settings.ts';
import { silentProgress } from '../../../lib/progress.ts';
import type { HealthCheck } from '../../../workflows/health-check/workflow.ts';
import { type HealthCheckResult, runbookQueue } from '../../../workflows/messages.ts';
import { cpr, runCpr } from '../support/cpr.ts';
import { useFixture } from '../support/kubelet-lab.ts';
import { labs } from '../support/use-lab.ts';

const NODE = 'master-1';
const options = { progress: silentProgress() };
const REPORTED_WITHIN_MS = 3 * 60_000;
/** Operators and conditions lag behind a repaired master. */
const QUIET_WITHIN_MS = 5 * 60_000;

const fixture = await useFixture(labs.openshift);
const { lab } = fixture;
let worker = await fixture.startWorker();

test('all masters changed address: the cluster is unreachable with the old inventory, and the cause is reported with the new one', async (t) => {
  await waitUntil('no findings before the fault', hasNoFindings, {
    withinMs: QUIET_WITHIN_MS,
    everyMs: 5000,
  });
  const fault = faultNamed('all-addresses-changed');
  const before = readFileSync(fixture.inventory, 'utf8');
  try {
    await fault.break(lab, NODE, options);
    await assertReportedFirst(t, 'ClusterUnreachable');
    const moved = lab.masters.reduce(
      (text, name) => text.replaceAll(addressOf(lab.settings, name), lab.address(name)),
      before,
    );
    await useInventory(moved);
    await assertReportedFirst(t, 'MastersMoved');
  } finally {
    await useInventory(before);
    await fault.healByForce(lab, NODE, options);
  }
  await waitUntil('no findings after the repair', hasNoFindings, {
    withinMs: QUIET_WITHIN_MS,
    everyMs: 5000,
  });
});

/** A worker reads the inventory only at startup. */
async function useInventory(text: string): Promise<void> {
  writeFileSync(fixture.inventory, text);
  await worker.kill();
  worker = await fixture.startWorker();
}

/** Some findings are delayed: a Lease must become stale, and a pending CSR is ignored for two minutes. */
async function assertReportedFirst(t: TestContext, code: FindingCode): Promise<void> {
  const named = async (): Promise<true | string> => {
    const startedAt = performance.now();
    const { findings } = await diagnose();
    const took = (performance.now() - startedAt) / 1000;
    const codes = findings.map((finding) => finding.code).join(', ');
    t.diagnostic(`${took.toFixed(1)} s: ${codes}`);
    return findings[0]?.code === code || `found: ${codes}`;
  };
  await waitUntil(`${code} is reported first`, named, { withinMs: REPORTED_WITHIN_MS, everyMs: 5000 });
  await assertSameWhenGathered(code);
}

async function diagnose(target = lab.name): Promise<HealthCheckResult> {
  const { stdout, stderr } = await runCpr(fixture, ['diagnose', target, '-o', 'json']);
  assert.notEqual(stdout, '', stderr);
  return JSON.parse(stdout) as HealthCheckResult;
}

/** Asserts that diagnosing a health check's saved diagnostics gives the same findings as the check. */
async function assertSameWhenGathered(code: FindingCode): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'cpr-gathered-'));
  try {
    const workflowId = `gathered-${Date.now()}`;
    const live = await fixture.temporal.client.workflow.execute<typeof HealthCheck>('HealthCheck', {
      workflowId,
      taskQueue: runbookQueue,
      args: [{ cluster: lab.name, propose: false }],
    });
    const path = join(directory, 'diagnostics.tar.gz');
    await cpr(fixture, ['gather', lab.name, '--check', workflowId, '--out', path]);
    const { findings } = await diagnose(path);
    assert.deepEqual(findings, live.findings);
    assert.ok(
      findings.some((finding) => finding.code === code),
      `the findings include ${code}`,
    );
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** A rollout counts too, because it would repair some faults. */
async function hasNoFindings(): Promise<true | string> {
  const { healthy, findings } = await diagnose();
  const others = findings.filter(({ code }) => code !== 'NoRecentSnapshot');
  return (healthy && others.length === 0) || JSON.stringify(others);
}
