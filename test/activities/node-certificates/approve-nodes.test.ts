import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { refused } from '../support/fakes/api.ts';
import { shortenPauses } from '../support/short-pauses.ts';
import { waitingCluster } from './kubelets.ts';

const minute = 60_000;

describe('nodes that wait for certificates', { concurrency: 8 }, () => {
  shortenPauses();

  it('get client certificates, then serving certificates, masters first and one at a time', async (t) => {
    const on = await waitingCluster(t, ['worker-0', 'master-1', 'master-0']);
    const { changed, left } = await on.approve(['worker-0', 'master-1', 'master-0']);
    assert.deepEqual([changed, left], [true, []]);
    const masters = ['master-1-1', 'master-1-serving', 'master-0-1', 'master-0-serving'];
    assert.deepEqual(on.approved, [...masters, 'worker-0-1', 'worker-0-serving']);
    assert.equal(on.kubelets['worker-0']?.restarts, 0);
  });

  it('are unchanged on a second run', async (t) => {
    const on = await waitingCluster(t, ['worker-0']);
    await on.approve(['worker-0']);
    const before = on.approved;
    const again = await on.approve(['worker-0']);
    assert.deepEqual([again.changed, again.left, on.approved], [false, [], before]);
  });

  it('get no approval for CSRs that predate their kubelet or that no kubelet would create', async (t) => {
    const on = await waitingCluster(t, ['worker-0'], { more: ['worker-1'] });
    await on.file('worker-0', 'stale', { agoMs: 30 * minute });
    await on.file('worker-0', 'admin', { subject: 'O=system:masters, CN=system:node:worker-0' });
    await on.file('worker-0', 'foreign', { username: 'system:serviceaccount:default:default' });
    await on.file('worker-1', 'of-another');
    await on.file('worker-0', 'with-names', { dnsName: 'worker-0' });
    assert.deepEqual((await on.approve(['worker-0'])).left, []);
    assert.deepEqual(on.approved, ['worker-0-1', 'worker-0-serving']);
  });

  it('get no second certificate with the bootstrap credential while they are cut off', async (t) => {
    const on = await waitingCluster(t, ['worker-0']);
    await on.approve(['worker-0']);
    const before = on.approved;
    // Age the original CSR so that it is no longer considered.
    on.cluster.csrs[0]!.metadata!.creationTimestamp = new Date(Date.now() - 120 * minute).toISOString();
    on.kubelets['worker-0']!.isCutOff = true;
    await on.file('worker-0', 'rival');
    assert.deepEqual((await on.approve(['worker-0'], 2)).left, []);
    assert.deepEqual([on.approved, on.kubelets['worker-0']!.restarts], [before, 0]);
  });

  it('get no approval for the only CSR in their name if they cannot have created it', async (t) => {
    const on = await waitingCluster(t, ['worker-0']);
    on.kubelets['worker-0']!.cannotAsk = true;
    const { left } = await on.approve(['worker-0']);
    assert.match(left[0]?.because ?? '', /its bootstrap credential/);
    assert.deepEqual(on.approved, []);
  });

  it('are restarted once if there is a competing CSR, and only the new CSR is approved', async (t) => {
    const on = await waitingCluster(t, ['worker-0']);
    await on.file('worker-0', 'rival');
    assert.deepEqual((await on.approve(['worker-0'])).left, []);
    assert.deepEqual(
      [on.kubelets['worker-0']?.restarts, on.approved],
      [1, ['worker-0-2', 'worker-0-serving']],
    );
  });

  it('need manual action if a competing CSR reappears after the restart, while other nodes continue', async (t) => {
    const on = await waitingCluster(t, ['worker-0', 'worker-1']);
    await on.file('worker-0', 'rival');
    on.kubelets['worker-0']!.hasRival = true;
    const { left } = await on.approve(['worker-0', 'worker-1']);
    assert.equal(left.length, 1);
    assert.match(left[0]!.because, /^worker-0: 2 CSRs .* worker-0-2, worker-0-2-rival$/);
    assert.deepEqual(on.approved, ['worker-1-1', 'worker-1-serving']);
  });

  it('need manual action if they are unreachable or have no Node', async (t) => {
    const on = await waitingCluster(t, ['worker-0', 'worker-1']);
    on.kubelets['worker-0']!.isGone = true;
    const { left, sentence } = await on.approve(['worker-0', 'worker-9', 'worker-1']);
    assert.deepEqual(left.map(({ node }) => node).toSorted(), ['worker-0', 'worker-9']);
    assert.match(sentence, /approved CSRs for worker-1; manual action required: /);
    assert.deepEqual(on.approved, ['worker-1-1', 'worker-1-serving']);
  });

  it('are not changed if they are masters and most etcd members are unhealthy', async (t) => {
    const on = await waitingCluster(t, ['master-0', 'master-1', 'master-2']);
    on.kubelets['master-1']!.etcd = 'unhealthy';
    on.kubelets['master-2']!.etcd = 'unhealthy';
    const { left } = await on.approve(['master-0']);
    assert.match(left[0]?.because ?? '', /1 of 3 etcd members/);
    assert.deepEqual(on.approved, []);
  });

  it('are not restarted if etcd loses its majority after the first check', async (t) => {
    const on = await waitingCluster(t, ['master-0', 'master-1', 'master-2']);
    await on.file('master-0', 'rival');
    const usual = on.cluster.interfere;
    on.cluster.interfere = (call) => {
      if (call.path.includes('certificatesigningrequests'))
        for (const kubelet of Object.values(on.kubelets)) kubelet.etcd = 'unhealthy';
      return usual(call);
    };
    assert.match((await on.approve(['master-0'])).left[0]?.because ?? '', /0 of 3 etcd members/);
    assert.equal(on.kubelets['master-0']?.restarts, 0);
  });

  it('get no approval for a CSR that no longer matches when it is reread', async (t) => {
    const on = await waitingCluster(t, ['worker-0']);
    const usual = on.cluster.interfere;
    on.cluster.interfere = (call) => {
      if (call.path.endsWith('/worker-0-1')) on.cluster.csrs[0]!.spec!.username = 'other';
      return usual(call);
    };
    await on.approve(['worker-0']);
    assert.deepEqual(on.approved, ['worker-0-2', 'worker-0-serving']);
  });

  for (const [message, activeState, type] of [
    [/is not running/, 'inactive', 'Pending'],
    [/is Denied/, 'active', 'Denied'],
    [/not signed/, 'active', 'Approved'],
  ] as const)
    it(`are left alone if the kubelet is ${activeState} and its unsigned CSR is ${type}`, async (t) => {
      const on = await waitingCluster(t, ['worker-0']);
      on.kubelets['worker-0']!.activeState = activeState;
      on.cluster.csrs[0]!.status = { conditions: [{ type, status: 'True' }] };
      assert.match((await on.approve(['worker-0'])).left[0]?.because ?? '', message);
      assert.deepEqual([on.approved, on.kubelets['worker-0']?.restarts], [[], 0]);
    });

  it('wait until a busy API server responds again', async (t) => {
    const on = await waitingCluster(t, ['worker-0']);
    const usual = on.cluster.interfere;
    let busy = 3;
    on.cluster.interfere = (call) => {
      const isBusy = call.path.includes('certificatesigningrequests') && busy-- > 0;
      return isBusy ? refused(429, 'too many requests') : usual(call);
    };
    assert.deepEqual((await on.approve(['worker-0'])).left, []);
  });

  it('also get certificates from manually approved CSRs', async (t) => {
    const on = await waitingCluster(t, ['worker-0']);
    const [csr] = on.cluster.csrs;
    csr!.status = { conditions: [{ type: 'Approved', status: 'True' }], certificate: 'c2lnbmVk' };
    assert.deepEqual((await on.approve(['worker-0'])).left, []);
    assert.deepEqual(on.approved, ['worker-0-serving']);
  });
});
