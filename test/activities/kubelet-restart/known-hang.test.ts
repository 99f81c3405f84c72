import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { parseExamined } from '../../../activities/kubelet-restart/examine-kubelets.ts';
import { hung, node, PID, runtimeHung, stalledNode, type StalledNode } from './stalled-node.ts';

const examine = async (on: StalledNode, ...earlier: string[]) =>
  parseExamined(await on.run('examine-kubelet.sh', ...earlier), node);

/** A node on which an earlier observation found this fault. */
async function withKnownHang(t: TestContext, fault: (on: StalledNode) => void) {
  const on = await stalledNode(t, fault);
  const { hang = assert.fail('no hang was reported') } = await examine(on);
  on.betweenProbes(': >"$CPR_ROOT/fake/waited"');
  return { on, hang, probedTwice: () => existsSync(join(on.root, 'fake/waited')) };
}

const shifted = (hang: string, seconds: number) => hang.replace(/^\d+/, (at) => String(Number(at) + seconds));

describe('a hang that was already established', { concurrency: 4 }, () => {
  it('is confirmed by one probe, before the kubelet is restarted too', async (t) => {
    const { on, hang, probedTwice } = await withKnownHang(t, hung);
    const again = await examine(on, hang);
    assert.equal(again.healthz, 'silent');
    const restarted = await on.run('restart-stalled-kubelet.sh', '1', 'well', again.hang ?? '');
    assert.deepEqual([restarted['changed'], probedTwice()], ['yes', false]);
  });

  it('shortens the last probe only if it was confirmed just now, for the same process', async (t) => {
    const secondsOfLastProbe = async (age: number, change = (_on: StalledNode) => {}) => {
      const { on, hang } = await withKnownHang(t, hung);
      change(on);
      const confirmed = shifted(hang.replace(/^\d+/, String(Math.floor(Date.now() / 1000))), -age);
      await on.run('restart-stalled-kubelet.sh', '1', 'well', confirmed);
      const calls = readFileSync(join(on.root, 'fake/arguments'), 'utf8');
      return [...calls.matchAll(/-m (\d+) .*:10248/g)].at(-1)?.[1];
    };
    assert.equal(await secondsOfLastProbe(0), '1');
    assert.equal(await secondsOfLastProbe(31), '3');
    assert.equal(
      await secondsOfLastProbe(0, (on) => on.set('kubelet', { InvocationID: 'invocation-1' })),
      '3',
    );
  });

  it('does not cause the restart of a kubelet that is now stuck in the kernel', async (t) => {
    const { on, hang } = await withKnownHang(t, hung);
    on.write(`proc/${PID}/task/${PID}/status`, 'State:\tD (disk sleep)\n');
    on.write(`proc/${PID}/task/${PID}/stack`, '[<0>] rpc_wait+0x1/0x2\n');
    await assert.rejects(on.run('restart-stalled-kubelet.sh', '1', 'well', hang), {
      type: 'PreconditionFailed',
    });
    assert.deepEqual(on.systemctlCalls(), []);
  });

  it('is confirmed by one probe for the container runtime, unless that was restarted since', async (t) => {
    const { on, hang, probedTwice } = await withKnownHang(t, runtimeHung);
    on.set('crio', { InvocationID: 'invocation-1' });
    const { hang: newer = '' } = await examine(on, hang);
    assert.ok(probedTwice());
    on.remove('fake/waited');
    const restarted = await on.run('restart-runtime.sh', '1', 'well', newer);
    assert.deepEqual([restarted['changed'], probedTwice()], ['yes', false]);
  });

  it('does not cause the restart of a kubelet that responds again', async (t) => {
    const { on, hang } = await withKnownHang(t, hung);
    on.remove('fake/hangs-10248');
    assert.equal((await examine(on, hang)).hang, undefined);
    assert.equal((await on.run('restart-stalled-kubelet.sh', '1', 'well', hang))['changed'], 'no');
    assert.deepEqual(on.systemctlCalls(), []);
  });

  it('does not replace the second probe if anything differs', async (t) => {
    const { on, hang, probedTwice } = await withKnownHang(t, hung);
    const expectTwoProbes = async (why: string, earlier = hang) => {
      await examine(on, earlier);
      assert.ok(probedTwice(), why);
      on.remove('fake/waited');
    };
    await expectTwoProbes('over three minutes old', shifted(hang, -181));
    await expectTwoProbes("ahead of the node's clock", shifted(hang, 3600));
    await expectTwoProbes('malformed', 'x[$(exit 9)]:');
    on.write(`proc/${PID}/task/${PID}/status`, 'State:\tD (disk sleep)\n');
    await expectTwoProbes('a thread is waiting in the kernel');
    on.write(`proc/${PID}/task/${PID}/status`, 'State:\tS (sleeping)\n');
    on.set('kubelet', { InvocationID: 'invocation-1' });
    await expectTwoProbes('another process');
  });

  it('is not reported after only one timeout', async (t) => {
    const on = await stalledNode(t, hung);
    on.betweenProbes('rm "$CPR_ROOT/fake/hangs-10248"');
    assert.equal((await examine(on)).hang, undefined);
  });
});
