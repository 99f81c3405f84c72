import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { whileBroken } from '../faults/broken.ts';
import { journalEntries, nodeNow } from '../support/checks/times.ts';
import { assertRenewed, proposeRenewal } from '../support/kubeadm/certificates.ts';
import { openKubeadmLab } from '../support/kubeadm/kubeadm-lab.ts';
import { labs } from '../support/use-lab.ts';

const kubeadm = await openKubeadmLab(labs['kubeadm-3']);
const { lab, expectCauses, complete, losingNoWrite, sh } = kubeadm;

test('a renewal before expiry keeps the API available, and the names in the certificates', async (t) => {
  await whileBroken(lab, 'certificates-expiring', 'master-0', async () => {
    await expectCauses('ControlPlaneCertificatesExpiring');
    const names = await namesOn('master-1');
    await proposeRenewal(t, kubeadm, 'rolling');
    const client = callContinuously();
    t.after(() => client.finish());
    await losingNoWrite(t, () => complete(t));
    const { calls, failed, longestGapMs } = await client.finish();
    t.diagnostic(`${failed} of ${calls} requests failed; at most ${longestGapMs} ms between two successes`);
    await assertRenewed(kubeadm);
    assert.ok(failed < calls / 20, `${failed} of ${calls} requests failed`);
    assert.deepEqual(await namesOn('master-1'), names);
  });
});

test('certificates that expired while running are renewed exactly once, although the worker is killed twice', async (t) => {
  await losingNoWrite(t, () =>
    whileBroken(lab, 'certificates-expired', 'master-0', async () => {
      await expectCauses('ControlPlaneCertificatesExpired');
      await proposeRenewal(t, kubeadm, 'urgent');
      const [since, address] = [nodeNow(), lab.address('master-1')];
      await complete(
        t,
        { script: 'renew-certificates', when: 'begun', address },
        { script: 'restart-control-plane', when: 'begun', address },
      );
      await assertRenewed(kubeadm);
      const acts = (await journalEntries(lab, 'master-1', since)).map(({ message }) => message);
      assert.equal(new Set(acts).size, acts.length, acts.join('\n'));
      assert.equal(
        acts.filter((act) => /^(renewed|stopped etcd|stopped kube-apiserver)/.test(act)).length,
        3,
      );
    }),
  );
});

function namesOn(node: string): Promise<(string | undefined)[]> {
  const files = ['apiserver', 'etcd/server', 'etcd/peer'].map((name) => `/etc/kubernetes/pki/${name}.crt`);
  return Promise.all(
    files.map(async (file) => new X509Certificate(await sh(node, `cat ${file}`)).subjectAltName),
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
