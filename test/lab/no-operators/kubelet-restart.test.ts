import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import { runtimeUnit } from '../../../lab/faults/shared/kubelet-unit.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import { labUp } from '../../../lab/lab.ts';
import { silentProgress } from '../../../lib/progress.ts';
import { type Recovery, startRecovery } from '../../temporal/support/recoveries.ts';
import { requireHealthy, whileBroken, withFault } from '../faults/broken.ts';
import { assertHealthyAndClean } from '../support/checks/end-state.ts';
import { journalEntries, kubeletStarts, nodeNow } from '../support/checks/times.ts';
import { runCpr } from '../support/cpr.ts';
import { reached } from '../support/interrupt/reached.ts';
import { makeSshShim } from '../support/interrupt/ssh-shim.ts';
import { useFixture } from '../support/kubelet-lab.ts';
import { approve, waitForResult } from '../support/lab-fixture.ts';
import { exclusive, labs } from '../support/use-lab.ts';
import { startWriter } from '../support/writer.ts';

const fixture = await useFixture(exclusive(labs['no-operators']));
const { lab } = fixture;
await labUp({ progress: silentProgress(), worker: true });
const shim = makeSshShim();
const writer = await startWriter(lab);
after(() => {
  writer.stop();
  shim.remove();
});

const savedDiagnostics = /^saved kubelet diagnostics in /;
const started = /^started the kubelet$/;
const concluded = /^concluded: healed$/;

/**
 * Each case has a fault, a node, the script during which the worker is killed twice, and the expected journal entries.
 */
const cases = [
  {
    fault: 'kubelet-hung',
    node: 'master-1',
    script: 'restart-stalled-kubelet',
    acts: [savedDiagnostics, started, concluded],
  },
  {
    fault: 'kubelet-stopped',
    node: 'master-0',
    script: 'restart-stalled-kubelet',
    acts: [savedDiagnostics, started, concluded],
  },
  {
    fault: 'runtime-hung',
    node: 'master-2',
    script: 'restart-runtime',
    acts: [savedDiagnostics, /^restarted crio$/, concluded],
  },
  {
    fault: 'kubelet-hung',
    node: 'worker-0',
    script: 'restart-stalled-kubelet',
    acts: [savedDiagnostics, started, concluded],
  },
];

for (const { fault, node, script, acts } of cases) {
  test(`${fault} on ${node} is diagnosed and repaired exactly once with one approval, although the worker is killed twice`, async (t) => {
    await fixture.endRecovery();
    const isMaster = lab.masters.includes(node);
    const containers = await containersOn(node);
    assert.ok(!isMaster || containers.length > 0, 'a master runs containers');
    await (isMaster ? whileBroken : withFault)(lab, fault, node, async () => {
      const first = await fixture.startWorker({ path: shim.directory });
      // A worker node is not inspected until its Node becomes Unknown.
      const isSuggested = async () =>
        (await remediesOf(node)).join() === 'KubeletRestart' || 'no runbook is suggested yet';
      await waitUntil(`KubeletRestart is suggested for ${node}`, isSuggested, { withinMs: 120_000 });
      shim.killAt({ script, when: 'begun', address: lab.address(node) });
      const recovery = await recover(node);
      const approvedAt = await approve(recovery);
      await reached(shim, recovery);
      shim.killAt({ script, when: 'ended', address: lab.address(node) });
      await fixture.startWorker({ path: shim.directory });
      await reached(shim, recovery);
      const last = await fixture.startWorker();
      const { outcome } = await waitForResult(recovery);
      t.diagnostic(`recovered ${(nodeNow() - approvedAt).toFixed(0)} s after approval`);
      await Promise.all([first.kill(), last.kill()]);
      assert.equal(outcome.status, 'healed', outcome.sentence);
      const messages = (await journalEntries(lab, node, approvedAt)).map(({ message }) => message);
      assert.equal(messages.length, acts.length, messages.join('\n'));
      for (const [index, pattern] of acts.entries()) assert.match(messages[index] ?? '', pattern);
      assert.equal((await kubeletStarts(lab, node, approvedAt)).length, 1, 'number of kubelet starts');
      assert.deepEqual(await containersOn(node), containers, 'every container kept running');
    });
    await assertHealthyAndClean(fixture);
  });
}

for (const [fault, what] of [
  ['kubelet-busy', 'a busy kubelet'],
  ['api-connection-frozen', 'a frozen API connection'],
] as const) {
  test(`${what} does not cause a restart`, async () => {
    await fixture.endRecovery();
    await requireHealthy(lab);
    await withFault(lab, fault, 'master-1', async () => {
      const worker = await fixture.startWorker();
      assert.deepEqual(await remediesOf('master-1'), []);
      const { outcome } = await waitForResult(await recover('master-1'));
      await worker.kill();
      assert.equal(outcome.status, 'refused', outcome.sentence);
      assert.match(outcome.sentence, /are responding/);
    });
  });
}

test('a stopped container runtime is started together with the kubelet', async () => {
  await fixture.endRecovery();
  await whileBroken(lab, 'kubelet-stopped', 'master-1', async () => {
    await on(lab, 'master-1', 'systemctl', 'stop', runtimeUnit(lab));
    const worker = await fixture.startWorker();
    const recovery = await recover('master-1');
    await approve(recovery);
    const { outcome } = await waitForResult(recovery);
    await worker.kill();
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(
      (await on(lab, 'master-1', 'systemctl', 'is-active', runtimeUnit(lab), 'kubelet')).trim(),
      'active\nactive',
    );
  });
  await assertHealthyAndClean(fixture);
});

test('a masked kubelet is not changed', async () => {
  await fixture.endRecovery();
  await requireHealthy(lab);
  await whileBroken(lab, 'kubelet-masked', 'master-2', async () => {
    const worker = await fixture.startWorker();
    const { outcome } = await waitForResult(await recover('master-2'));
    await worker.kill();
    assert.equal(outcome.status, 'refused', outcome.sentence);
    assert.match(outcome.sentence, /masked/);
  });
});

test('a writer that ran throughout lost no acknowledged write', async (t) => {
  const { acknowledged, failed, lost } = await writer.finish();
  t.diagnostic(`${acknowledged} acknowledged, ${failed.length} failed`);
  assert.ok(acknowledged > 100);
  assert.deepEqual(lost, []);
});

function recover(node: string): Promise<Recovery> {
  return startRecovery(fixture.temporal, { cluster: lab.name, node }, 'KubeletRestart');
}

/** The runbooks that `cpr diagnose` suggests for this node. */
async function remediesOf(node: string): Promise<string[]> {
  const { stdout } = await runCpr(fixture, ['diagnose', lab.name, '-o', 'json']);
  const { findings } = JSON.parse(stdout) as { findings: Finding[] };
  const named = findings.flatMap(({ remedy, sentence }) =>
    'runbook' in remedy && sentence.includes(node) ? [remedy.runbook] : [],
  );
  return [...new Set(named)];
}

/** The IDs of the running containers, read from their monitors because CRI-O may be unresponsive. */
async function containersOn(node: string): Promise<string[]> {
  const { stdout } = await lab.sh(node, ['pgrep', '-af', '^/usr/bin/conmon']);
  return [...stdout.matchAll(/ -c ([0-9a-f]{64}) /g)].map(([, id = '']) => id).toSorted();
}
