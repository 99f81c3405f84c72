import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import { parseStatus } from '../../activities/cluster/etcd/parse/etcdctl.ts';
import { observeHost } from '../../activities/cluster/host/observe-host.ts';
import { parseCertificateFiles } from '../../activities/cluster/host/parse-certificate-files.ts';
import type { WorkingPod } from '../../activities/cluster/host/reference/stored-objects.ts';
import { withLostSettings } from '../../activities/cluster/host/reference/working-pod.ts';
import { parseNodeObservation } from '../../activities/cluster/kubelet/parse/kubelet.ts';
import { parseJournal } from '../../activities/cluster/logs/journal.ts';
import { readResult } from '../../activities/connections/node/script-result.ts';
import { certificate } from './support/certificates.ts';
import { healthyOutput, stubTransport } from './support/stub-transport.ts';

/** `test/fuzz/node-scripts.test.ts` tries random damage. */

test('a result that was cut off does not count, even between two values', () => {
  const marker = { runId: 'run', step: 'step', nonce: '1' };
  const output = `@@cpr-begin run step 1\n@@cpr-result run step 1 ok ${btoa('a=123\0b=456\0')}\n`;
  assert.equal(readResult(output, marker).state, 'ended');
  assert.equal(readResult(output.replaceAll('\n', '\r\n'), marker).state, 'ended');
  for (let length = output.indexOf('\n') + 1; length < output.length; length++)
    assert.equal(readResult(output.slice(0, length), marker).state, 'unfinished', output.slice(0, length));
});

const namesKey = (key: string) => ({ name: 'Error', message: new RegExp(`^${key}: `) });

for (const [key, value, named = key] of [
  ['pods', '[{"name":'],
  ['pods', '[null]'],
  ['unit', 'ActiveState=active\nExecMainStartTimestamp=Sun 2026-13-45 20:00:00 UTC'],
  ['bootstrap.tokenExpires', '999999999999999', 'exp'],
] as const)
  test(`a kubelet's ${key} of ${JSON.stringify(value)} is refused by name`, () => {
    assert.throws(() => parseNodeObservation(healthyOutput({ [key]: value })), namesKey(named));
  });

const healthyHost = {
  startedAt: '1795379460.1',
  endedAt: '1795379461.1',
  runtimeName: 'crio',
  kubelet: 'ActiveState=active',
  runtime: 'ActiveState=active',
  'readyz.code': '200 exit 0',
  'controller.code': '200 exit 0',
  'scheduler.code': '200 exit 0',
};
const running = { namespace: 'a', pod: 'a', name: 'a', state: 'CONTAINER_RUNNING', restarts: 0 };

for (const [key, value] of [
  ['scheduler.code', '20'],
  ['scheduler.code', ''],
  ['peer.0', 'master-2 port'],
  ['disk.0', `id ${'9'.repeat(400)} 1 1 1 /var`],
  ['containers', '{"pod":'],
  ['containers', JSON.stringify({ ...running, created: 1e15 })],
  ['exit.0', '{"id":7}'],
] as const)
  test(`a host's ${key} of ${JSON.stringify(value.slice(0, 20))} is refused by name`, async (t) => {
    const transport = stubTransport(async () => ({ ...healthyHost, [key]: value }));
    await assert.rejects(
      observeHost(transport, 'master-1', { signal: t.signal, timeoutMs: 0 }),
      namesKey(key),
    );
  });

test('a truncated response of etcd is refused', () => {
  assert.throws(() => parseStatus('{"header":'), { name: 'Error' });
});

test('a truncated manifest from kubeadm does not become a reference', () => {
  const pod = {
    image: 'etcd',
    command: ['etcd'],
    env: [],
    volumeMounts: [],
    volumes: [],
  } as unknown as WorkingPod;
  const withoutVolumes = 'spec:\n  containers:\n  - command: [etcd]\n    image: etcd\n';
  assert.ok(withLostSettings(`${withoutVolumes}  volumes: []\n`, pod, ''));
  for (const generated of ['', 'kind: Pod', `${withoutVolumes}  vol`, withoutVolumes])
    assert.throws(() => withLostSettings(generated, pod, ''), { name: 'Error' });
});

test('a certificate with an invalid date has no validity', async (t) => {
  // Node.js sometimes returns a date for it.
  t.mock.getter(X509Certificate.prototype, 'validFromDate', () => new Date(0));
  const der = atob((await certificate('CN=etcd')).pem.replaceAll(/-----.*|\s/g, ''));
  const damaged = btoa(der.replace(/\d{12}Z/, '999999999999Z'));
  const text = `file ca.crt\n-----BEGIN CERTIFICATE-----\n${damaged}\n-----END CERTIFICATE-----\n`;
  assert.deepEqual(parseCertificateFiles(text), [{ name: 'ca.crt' }]);
});

test('a journal line with an impossible time is skipped', () => {
  assert.deepEqual(parseJournal('999999999999999.1 master-1 kubelet[7]: failed'), []);
});
