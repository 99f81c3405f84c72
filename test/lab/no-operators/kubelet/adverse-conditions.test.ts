import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, afterEach, test } from 'node:test';
import { waitUntil } from '../../../../lab/host/wait.ts';
import { resolveStepUpdate } from '../../../../workflows/messages.ts';
import { type Recovery, untilApprovalRequest, untilState } from '../../../temporal/support/recoveries.ts';
import { requireHealthy, whileBroken } from '../../faults/broken.ts';
import { assertHealthyAndClean } from '../../support/checks/end-state.ts';
import { fingerprint } from '../../support/checks/fingerprint.ts';
import { captureBaseline, faultsOf } from '../../support/checks/node-checks.ts';
import { journalEntries, kubeletStarts } from '../../support/checks/times.ts';
import { reached } from '../../support/interrupt/reached.ts';
import { makeSshShim } from '../../support/interrupt/ssh-shim.ts';
import { approveAll, useFixture, whileAllBroken } from '../../support/kubelet-lab.ts';
import { waitForResult } from '../../support/lab-fixture.ts';
import { labs } from '../../support/use-lab.ts';

const node = 'master-1';
const fixture = await useFixture(labs['no-operators']);
const { lab } = fixture;
const shim = makeSshShim();
after(() => shim.remove());
// A worker of an earlier test would reuse its SSH connections, whose host keys it has already verified.
afterEach(() => fixture.killWorkers());
const worker = { path: shim.directory };

/** The scripts that each set of faults leads to. Each script is interrupted at its worst moment. */
const scenarios = [
  {
    faults: ['kubelet-anonymous'],
    scripts: ['back-up-kubelet', 'install-bootstrap', 'restart-kubelet', 'conclude-run'],
  },
  { faults: ['bootstrap-rejected', 'kubelet-certificate-unlinked'], scripts: ['relink-certificate'] },
  { faults: ['kubelet-admin-identity'], scripts: ['withdraw-admin'] },
  { faults: ['kubelet-certificate-deleted'], scripts: ['make-kubelet-key', 'install-certificate'] },
];

for (const { faults, scripts } of scenarios) {
  for (const script of scripts) {
    test(`SSH disconnects during ${script}: the run determines the outcome and makes the change once`, () =>
      assertRecoversDespite(
        faults,
        () => shim.cutAt({ script, when: 'begun', address: lab.address(node) }),
        (recovery) => reached(shim, recovery),
      ));
  }
}

for (const { faults, scripts } of scenarios) {
  for (const script of scripts) {
    test(`the worker is killed before it reads the result of ${script}: the change is made once`, () =>
      assertRecoversDespite(
        faults,
        () => shim.killAt({ script, when: 'ended', address: lab.address(node) }),
        async (recovery) => {
          await reached(shim, recovery);
          await fixture.startWorker(worker);
        },
      ));
  }
}

/** Injects one failure after approval, and asserts that the recovery succeeds without repeating a change. */
async function assertRecoversDespite(
  faults: string[],
  disturb: () => void,
  disturbed: (recovery: Recovery) => Promise<unknown>,
): Promise<void> {
  await fixture.endRecovery();
  await requireHealthy(lab);
  const healthy = await captureBaseline(lab, node);
  await whileAllBroken(lab, node, faults, async () => {
    await fixture.startWorker(worker);
    disturb();
    const recovery = await fixture.recover();
    const { at } = await approveAll(recovery);
    await disturbed(recovery);
    const { outcome } = await waitForResult(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(await faultsOf(lab, node, healthy, at), []);
    const messages = (await journalEntries(lab, node, at)).map(({ message }) => message);
    const once = messages.filter((message) => !message.startsWith('replaced /etc/kubernetes/kubeconfig'));
    assert.deepEqual([...new Set(once)], once, 'each change is logged once');
  });
  await assertHealthyAndClean(fixture);
}

test("the kubelet exits while approval is pending, as it does every five minutes: the plan stays valid, and only the CSR after the run's restart is approved", async (t) => {
  await fixture.endRecovery();
  await requireHealthy(lab);
  const healthy = await captureBaseline(lab, node);
  await whileBroken(lab, 'kubelet-anonymous', node, async () => {
    await fixture.startWorker();
    const startedAt = Date.now() / 1000;
    const recovery = await fixture.recover();
    const { gate: first } = await untilApprovalRequest(recovery);
    const hasRestarted = async () =>
      (await kubeletStarts(lab, node, startedAt)).length > 0 || 'the kubelet has not exited yet';
    await waitUntil('the kubelet has exited and restarted', hasRestarted, {
      withinMs: 8 * 60_000,
      everyMs: 5_000,
    });
    t.diagnostic(`the kubelet exited ${(Date.now() / 1000 - startedAt).toFixed(0)} s after the run started`);
    const { at } = await approveAll(recovery);
    const { outcome, state } = await waitForResult(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.equal(state.gate?.digest, first?.digest, 'the plan has not changed');
    assert.deepEqual(await faultsOf(lab, node, healthy, at), []);
  });
  await assertHealthyAndClean(fixture);
});

test('without space for the backup, the run blocks with a clear error and continues once space is freed', async () => {
  await using smallDisk = await withTmpfs('/var/lib/kubelet-recovery', '64k');
  await requireHealthy(lab);
  const healthy = await captureBaseline(lab, node);
  await whileBroken(lab, 'kubelet-anonymous', node, async () => {
    await fixture.startWorker();
    const before = await root('cat /etc/kubernetes/kubeconfig | sha256sum');
    const recovery = await fixture.recover();
    const { at } = await approveAll(recovery);
    const { blocked } = await untilState(recovery, (state) => state.blocked !== undefined);
    assert.match(blocked?.error ?? '', /bytes are free|No space left/);
    assert.equal(await root('cat /etc/kubernetes/kubeconfig | sha256sum'), before, 'nothing was changed');
    await smallDisk.takeAway();
    const retry = {
      stepId: blocked?.stepId ?? '',
      action: 'retry',
      by: 'grace',
      reason: 'space freed',
    } as const;
    await recovery.executeUpdate(resolveStepUpdate, { args: [retry] });
    const { outcome } = await waitForResult(recovery);
    assert.equal(outcome.status, 'healed', outcome.sentence);
    assert.deepEqual(await faultsOf(lab, node, healthy, at), []);
  });
  await assertHealthyAndClean(fixture);
});

/** Each case must leave the node unchanged and suggest a next step. */
const refused: [what: string, spoil: () => Promise<AsyncDisposable>, reasons: RegExp, says: RegExp][] = [
  [
    'a read-only file system',
    () => readOnly('/var/lib/kubelet'),
    /NotAnAuthenticationFault/,
    /not writable|read-only/,
  ],
  ['core without sudo', withoutSudo, /EvidenceIncomplete|NodeUnreachable/, /sudo/],
  ['a host key mismatch', wrongHostKey, /NodeUnreachable/, /[Hh]ost key/],
];
for (const [what, arrange, reasons, message] of refused) {
  test(`${what}: refused with a specific reason, and nothing is changed`, () =>
    whileBroken(lab, 'kubelet-anonymous', node, async () => {
      await fixture.startWorker();
      const before = await fingerprint(lab, node);
      {
        await using _ = await arrange();
        const { outcome } = await waitForResult(await fixture.recover());
        assert.equal(outcome.status, 'refused', outcome.sentence);
        assert.match(outcome.reason ?? '', reasons);
        assert.match(JSON.stringify(outcome), message);
        assert.ok(outcome.handOver, 'the outcome includes a next step');
      }
      assert.equal(await fingerprint(lab, node), before);
    }));
}

async function root(script: string): Promise<string> {
  const { code, stdout, stderr } = await lab.sh(node, ['bash', '-c', script]);
  assert.equal(code, 0, stderr);
  return stdout.trim();
}

async function withTmpfs(path: string, size: string) {
  await root(`mkdir -p ${path} && mount -t tmpfs -o size=${size} tmpfs ${path}`);
  const takeAway = async () => {
    await root(`! mountpoint -q ${path} || umount ${path}`);
  };
  return { takeAway, [Symbol.asyncDispose]: takeAway };
}

async function readOnly(path: string): Promise<AsyncDisposable> {
  await root(`mount -o remount,bind,ro ${path}`);
  return {
    [Symbol.asyncDispose]: async () => {
      await root(`mount -o remount,bind,rw ${path}`);
    },
  };
}

async function withoutSudo(): Promise<AsyncDisposable> {
  await root('mv /etc/sudoers.d/core /run/sudoers-of-core');
  return {
    [Symbol.asyncDispose]: async () => {
      await root('mv /run/sudoers-of-core /etc/sudoers.d/core');
    },
  };
}

async function wrongHostKey(): Promise<AsyncDisposable> {
  const file = join(lab.dir, 'ssh', 'known_hosts');
  const text = readFileSync(file, 'utf8');
  const [, other = ''] = /^master-2 (.*)$/m.exec(text) ?? [];
  writeFileSync(file, text.replace(new RegExp(`^${node} .*$`, 'm'), `${node} ${other}`));
  return { [Symbol.asyncDispose]: async () => writeFileSync(file, text) };
}
