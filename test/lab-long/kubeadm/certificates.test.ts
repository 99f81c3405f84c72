import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { on } from '../../../lab/faults/shared/node-health.ts';
import { whileBroken } from '../../lab/support/broken.ts';
import { journalEntries, nodeNow } from '../../lab/support/checks/times.ts';
import { recoveryOf } from '../../lab/support/cpr.ts';
import { reached } from '../../lab/support/interrupt/reached.ts';
import { makeSshShim } from '../../lab/support/interrupt/ssh-shim.ts';
import { waitForResult } from '../../lab/support/lab-fixture.ts';
import { startWriter } from '../../lab/support/writer.ts';
import { approveRenewal, expectCause, expectRenewed, proposeRenewal } from '../support/certificates.ts';
import { ownFixture } from '../support/kubelet-lab.ts';

const fixture = await ownFixture('kubeadm', undefined, 3);
const { lab } = fixture;
const shim = makeSshShim();
after(() => shim.remove());
await fixture.startWorker({ path: shim.directory });

test('a renewal before expiry keeps the API available, and the names in the certificates', async (t) => {
  await whileBroken(lab, 'certificates-expiring', 'master-0', async () => {
    await expectCause(fixture, 'ControlPlaneCertificatesExpiring');
    const names = await namesOn('master-1');
    await proposeRenewal(fixture, 'rolling');
    const [writer, client] = [await startWriter(lab), callContinuously()];
    t.after(() => [writer.stop(), client.finish()]);
    await approveRenewal(fixture);
    await waitForResult(recoveryOf(fixture));
    const { calls, failed, longestGapMs } = await client.finish();
    t.diagnostic(`${failed} of ${calls} requests failed; at most ${longestGapMs} ms between two successes`);
    await expectRenewed(t, fixture);
    assert.ok(failed < calls / 20, `${failed} of ${calls} requests failed`);
    assert.deepEqual((await writer.finish()).lost, []);
    assert.deepEqual(await namesOn('master-1'), names);
  });
});

test('certificates that expired while running are renewed exactly once, although the worker is killed twice', async (t) => {
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  await whileBroken(lab, 'certificates-expired', 'master-0', async () => {
    await expectCause(fixture, 'ControlPlaneCertificatesExpired');
    await proposeRenewal(fixture, 'urgent');
    const [since, address] = [nodeNow(), lab.address('master-1')];
    shim.killAt({ script: 'renew-certificates', when: 'begun', address });
    await approveRenewal(fixture);
    await reached(shim, recoveryOf(fixture));
    shim.killAt({ script: 'restart-control-plane', when: 'begun', address });
    await fixture.startWorker({ path: shim.directory });
    await reached(shim, recoveryOf(fixture));
    await fixture.startWorker({ path: shim.directory });
    await expectRenewed(t, fixture);
    const acts = (await journalEntries(lab, 'master-1', since)).map(({ message }) => message);
    assert.equal(new Set(acts).size, acts.length, acts.join('\n'));
    assert.equal(acts.filter((act) => /^(renewed|stopped etcd|stopped kube-apiserver)/.test(act)).length, 3);
  });
  assert.deepEqual((await writer.finish()).lost, []);
});

test('after a long shutdown, the kubelets get certificates too', async (t) => {
  const writer = await startWriter(lab);
  t.after(() => writer.stop());
  await whileBroken(lab, 'certificates-expired-after-shutdown', 'master-0', async () => {
    await expectCause(fixture, 'ControlPlaneCertificatesExpired');
    await proposeRenewal(fixture, 'urgent');
    await approveRenewal(fixture);
    await expectRenewed(t, fixture);
  });
  assert.deepEqual((await writer.finish()).lost, []);
});

function namesOn(node: string): Promise<(string | undefined)[]> {
  const files = ['apiserver', 'etcd/server', 'etcd/peer'].map((name) => `/etc/kubernetes/pki/${name}.crt`);
  return Promise.all(
    files.map(async (file) => new X509Certificate(await on(lab, node, 'cat', file)).subjectAltName),
  );
}

/** Starts a read through the load balancer every 100 ms, without waiting for the previous one. */
function callContinuously() {
  const stop = new AbortController();
  const results: Promise<number | undefined>[] = [];
  const work = (async () => {
    while (!stop.signal.aborted) {
      results.push(
        lab.api.get('/api/v1/namespaces/default').then(
          () => performance.now(),
          () => undefined,
        ),
      );
      await sleep(100);
    }
  })();
  return {
    async finish() {
      stop.abort();
      await work;
      const all = await Promise.all(results);
      const times = all.filter((at) => at !== undefined).toSorted((left, right) => left - right);
      const gaps = times.map((at, index) => at - (times[index - 1] ?? at));
      return {
        calls: all.length,
        failed: all.length - times.length,
        longestGapMs: Math.round(Math.max(...gaps)),
      };
    },
  };
}
