import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { faultNamed } from '../../../lab/faults/index.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import type { Platform } from '../../../lib/lab-variants.ts';
import { silentProgress } from '../../../lib/progress.ts';
import {
  type HealthCheckResult,
  recoveryWorkflowId,
  resolveStepUpdate,
} from '../../../workflows/messages.ts';
import { type Recovery, startRecovery, untilState } from '../../temporal/support/recoveries.ts';
import { requireHealthy } from '../faults/broken.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { runCpr } from '../support/cpr.ts';
import { untilEtcdApprovalRequest } from '../support/etcd/recoveries.ts';
import { reached } from '../support/interrupt/reached.ts';
import { makeSshShim } from '../support/interrupt/ssh-shim.ts';
import { useFixture } from '../support/kubelet-lab.ts';
import { approve, waitForResult } from '../support/lab-fixture.ts';
import { exclusive } from '../support/use-lab.ts';
import { startWriter } from '../support/writer.ts';

/** `CPR_LAB_PLATFORM=main` runs these with etcd 3.6. */
const fixture = await useFixture(
  exclusive({ platform: (process.env['CPR_LAB_PLATFORM'] as Platform | undefined) ?? 'none' }),
);
const { lab, temporal } = fixture;
const shim = makeSshShim();
after(() => shim.remove());
const options = { progress: silentProgress() };
const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';

/** Applies the fault to a healthy lab, runs `work`, and always frees the space in etcd afterward. */
async function whileFull(fault: string, work: () => Promise<void>): Promise<void> {
  await requireHealthy(lab);
  const known = faultNamed(fault);
  try {
    await known.break(lab, 'master-1', options);
    await work();
  } finally {
    await fixture.endRecovery();
    await known.healByForce(lab, 'master-1', options);
  }
}

function recover(): Promise<Recovery> {
  return startRecovery(temporal, { cluster: lab.name }, 'EtcdSpace');
}

async function assertAcceptsWrites(): Promise<void> {
  const name = `proof-${Date.now()}`;
  await lab.api.send('POST', CONFIG_MAPS, { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name } });
  await lab.api.send('DELETE', `${CONFIG_MAPS}/${name}`);
}

test('etcd full of history is diagnosed and recovered with one approval, although two workers are killed', async () => {
  const writer = await startWriter(lab);
  after(() => writer.stop());
  await whileFull('etcd-full', async () => {
    const first = await fixture.startWorker({ path: shim.directory });
    const named = async () => {
      const { stdout } = await runCpr(fixture, ['diagnose', lab.name, '-o', 'json']);
      const { findings } = JSON.parse(stdout) as HealthCheckResult;
      return findings.some(({ code }) => code === 'EtcdOutOfSpace') || `found: ${stdout}`;
    };
    await waitUntil('cpr diagnose reports EtcdOutOfSpace', named, { withinMs: 60_000 });
    const recovery = await recover();
    shim.killAt({ script: 'compact-etcd', when: 'ended' });
    await approve(recovery);
    await reached(shim, recovery);
    await first.kill();
    shim.killAt({ script: 'defragment-etcd', when: 'begun' });
    const second = await fixture.startWorker({ path: shim.directory });
    await reached(shim, recovery);
    await second.kill();
    await fixture.startWorker();
    const { outcome, state } = await waitForResult(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(state.refusedCount, 0);
    await assertAcceptsWrites();
  });
  const { acknowledged, lost } = await writer.finish();
  assert.ok(acknowledged > 0);
  assert.deepEqual(lost, []);
  await assertHealthyAndClean(fixture);
});

test('a large database without an alarm is refused', async () => {
  await requireHealthy(lab);
  const data = { text: 'x'.repeat(700_000) };
  const names = Array.from({ length: 40 }, (_, index) => `large-${index}`);
  try {
    for (const name of names)
      await lab.api.send('POST', CONFIG_MAPS, {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name },
        data,
      });
    await fixture.startWorker();
    const { outcome } = await waitForResult(await recover());
    assert.deepEqual([outcome.status, outcome.reason], ['refused', 'EtcdHasRoom']);
  } finally {
    for (const name of names) await lab.api.send('DELETE', `${CONFIG_MAPS}/${name}`);
  }
});

test('etcd full of live objects: the run blocks and lists the largest resource types until some are deleted', async () => {
  await whileFull('etcd-full-of-objects', async () => {
    await fixture.startWorker();
    const recovery = await recover();
    await approve(recovery);
    const { blocked } = await untilState(recovery, (state) => state.blocked !== undefined);
    assert.ok(blocked);
    assert.match(blocked.error, /objects alone use .* Largest resource types: configmaps \(\d+ objects/);
    // etcd accepts deletions while the alarm is raised. They take longer than the lab's API client waits.
    const all = `${CONFIG_MAPS}?fieldSelector=metadata.name!=kube-root-ca.crt`;
    await lab.kubectl(['delete', '--raw', all, '--request-timeout=60s']);
    const again = { stepId: blocked.stepId, action: 'retry', by: 'grace', reason: 'deleted' } as const;
    await recovery.executeUpdate(resolveStepUpdate, { args: [again] });
    const { outcome } = await waitForResult(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    await assertAcceptsWrites();
  });
  await assertHealthyAndClean(fixture);
});

test('etcd full and kubelet certificates expired: two runbooks run in sequence without an abort', async (t) => {
  await requireHealthy(lab);
  await fixture.startWorker();
  const [expired, full] = [faultNamed('all-masters-off-for-weeks'), faultNamed('etcd-full')];
  await expired.break(lab, 'master-1', options);
  await full.break(lab, 'master-1', options);
  const { stdout } = await runCpr(fixture, ['diagnose', lab.name]);
  t.diagnostic(stdout);
  assert.match(stdout, /Fix +EtcdSpace[^]*Next:\s+NodeCertificates/);
  for (const [runbook, next] of [
    ['EtcdSpace', 'NodeCertificates'],
    ['NodeCertificates', undefined],
  ]) {
    await runCpr(fixture, ['recover', lab.name, '--by=ada', '--timeout=1s']);
    const recovery = temporal.client.workflow.getHandle(recoveryWorkflowId(lab.name)) as Recovery;
    await untilEtcdApprovalRequest(recovery);
    await approve(recovery);
    const { outcome, state } = await waitForResult(recovery);
    t.diagnostic((await runCpr(fixture, ['status', lab.name])).stdout);
    assert.deepEqual([state.runbook, outcome.status, outcome.nextRunbook], [runbook, 'healed', next]);
  }
  await assertAcceptsWrites();
  await full.healByForce(lab, 'master-1', options);
  await expired.healByForce(lab, 'master-1', options);
  await assertHealthyAndClean(fixture);
});

test('etcd full with a member down: the documented manual procedure works', async () => {
  const page = readFileSync(new URL('../../../docs/runbooks/etcd-space.md', import.meta.url), 'utf8');
  const [define, compact] = [...page.matchAll(/```bash\n([^`]+)```/g)].map(([, code]) => code);
  const type = (node: string, command?: string) => on(lab, node, 'bash', '-c', `${define}${command}`);
  await whileFull('etcd-full', async () => {
    await on(lab, 'master-2', 'pkill', '-STOP', '-x', 'etcd');
    try {
      await waitUntil('a leader', () => type('master-0', 'e get health').then(() => true), {
        withinMs: 60_000,
      });
      await type('master-0', compact);
      await on(lab, 'master-0', 'rm', '/var/lib/etcd-full.db');
      for (const node of ['master-0', 'master-1']) await type(node, 'e defrag');
      await type('master-0', 'e alarm disarm');
      assert.equal((await type('master-1', 'e put /proof written')).trim(), 'OK');
    } finally {
      await on(lab, 'master-2', 'pkill', '-CONT', '-x', 'etcd');
    }
  });
});
