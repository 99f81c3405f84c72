import assert from 'node:assert/strict';
import { unlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { observeNode } from '../../../../activities/cluster/kubelet/observe-kubelet.ts';
import { certificate } from '../../support/certificates.ts';
import { fakeNode, type FakeNode } from '../../support/fakes/node.ts';

async function observe(node: FakeNode) {
  return observeNode(node.transport, 'master-1', {});
}

describe('observing a kubelet', { concurrency: 4 }, () => {
  it('is not blocked by a hung container runtime', async (t) => {
    const node = fakeNode(t);
    assert.equal((await observe(node)).kubelet.runtime, 'answers');
    for (const failure of ['no-socket', 'no-cri']) {
      node.write('fake/runtime', failure);
      assert.equal((await observe(node)).kubelet.runtime, 'silent');
    }
    node.write('fake/runtime', '3600');
    const { runtime, manifests, orphanPods } = (await observe(node)).kubelet;
    assert.deepEqual([runtime, orphanPods], ['silent', []]);
    assert.deepEqual(
      manifests.map(({ podName, runningHash }) => [podName, runningHash]),
      [['etcd', undefined]],
    );
  });

  it('retries a kubelet that does not respond on port 10248', async (t) => {
    const node = fakeNode(t);
    const healthz = async () => (await observe(node)).kubelet.healthz;
    assert.equal(await healthz(), 'refused');
    node.write('fake/http-10248', 'ok');
    assert.equal(await healthz(), 'answers');
    node.write('fake/hangs-10248', '');
    assert.equal(await healthz(), 'silent');
    assert.deepEqual(
      node.calls().filter((call) => call === 'asked 10248'),
      ['asked 10248', 'asked 10248'],
    );
  });

  it('probes a kubelet only once if it is known to have been hung', async (t) => {
    const node = fakeNode(t);
    node.write('fake/hangs-10248', '');
    const { kubelet } = await observeNode(node.transport, 'master-1', { wasHung: true });
    assert.equal(kubelet.healthz, 'silent');
    assert.equal(node.calls().filter((call) => call === 'asked 10248').length, 1);
  });

  it('reports the serving certificate, unless it is self-signed', async (t) => {
    const node = fakeNode(t);
    const serving = async () => (await observe(node)).kubelet.servingCertificate;
    assert.deepEqual(await serving(), { state: 'missing' });
    node.write('var/lib/kubelet/pki/kubelet-server-current.pem', 'nothing');
    assert.deepEqual(await serving(), { state: 'unreadable' });
    const own = await certificate('O=system:nodes, CN=system:node:master-1');
    const cutOff = own.pem.split('\n').slice(0, 3).join('\n');
    node.write(
      'var/lib/kubelet/pki/kubelet-server-current.pem',
      `${cutOff}\n${own.key}${own.pem.slice(-27)}`,
    );
    assert.deepEqual(await serving(), { state: 'unreadable' });
    node.write('var/lib/kubelet/pki/kubelet-server-current.pem', own.pem + own.key);
    const seen = await serving();
    assert.equal(seen?.state === 'present' && seen.commonName, 'system:node:master-1');
    unlinkSync(join(node.root, 'var/lib/kubelet/pki/kubelet-server-current.pem'));
    node.write('var/lib/kubelet/pki/kubelet.crt', own.pem);
    assert.equal(await serving(), undefined);
  });

  it('sends requests sequentially if curl is too old for parallel transfers', async (t) => {
    const node = fakeNode(t);
    node.write('fake/http-6443', 'ok');
    node.write('fake/http-10248', 'ok');
    const before = await observe(node);
    node.write('fake/old-curl', '');
    const { kubelet, apiServer, etcd } = await observe(node);
    assert.deepEqual([apiServer, etcd, kubelet.healthz], [before.apiServer, before.etcd, 'answers']);
  });
});
