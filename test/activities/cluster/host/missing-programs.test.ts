import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { it, type TestContext } from 'node:test';
import { observeHost } from '../../../../activities/cluster/host/observe-host.ts';
import { observeNode } from '../../../../activities/cluster/kubelet/observe-kubelet.ts';
import { healthyObservation } from '../../../../activities/simulator/observations/control-plane.ts';
import { missingMirrorPods } from '../../../../domain/cluster/kubelet/mirror-pods.ts';
import { known } from '../../../../domain/cluster/reading.ts';
import { certificate } from '../../support/certificates.ts';
import { type FakeNode, fakeNode } from '../../support/fakes/node.ts';

/** The scripts set their own PATH, so the program is hidden from their lookup, and fails as a missing one does. */
function masterWithout(t: TestContext, program: string): FakeNode {
  const node = fakeNode(t);
  const hidden = [program, 'rpm-ostree', 'apt-get', 'tdnf'].join('|');
  node.write(
    'fake/die',
    `if [ "$0" = bash ]; then
      printf '#!/bin/sh\\nexit 127\\n' | tee "$CPR_BIN/dnf" >"$CPR_BIN/${program}"
      chmod +x "$CPR_BIN"/{dnf,${program}}
      command() { [[ ! $2 =~ ^(${hidden})$ ]] && builtin command "$@"; }
    else
      jq() { PATH=\${PATH#*:} command jq "$@"; }
    fi`,
  );
  return node;
}

const members = [
  { ID: '1', name: 'master-1', peerURLs: ['https://10.0.0.12:2380'] },
  { ID: '2', peerURLs: ['https://10.0.0.13:2380'], isLearner: true },
  { ID: '3', name: 'master-0', peerURLs: ['https://[fd00::11]:2380'] },
];
const conditions = [
  { type: 'MemoryPressure', status: 'False' },
  { type: 'DiskPressure', status: 'True' },
  { type: 'PIDPressure', status: 'True' },
];

for (const program of ['jq', 'crictl'])
  it(`observes everything but the containers on a master without ${program}`, async (t) => {
    const node = masterWithout(t, program);
    const options = { signal: t.signal, timeoutMs: 60_000 };
    const { pem, key } = await certificate('O=system:nodes, CN=system:node:master-1');
    node.write('var/lib/kubelet/pki/kubelet-client-current.pem', pem + key);
    node.write('fake/accepted-certificates', new X509Certificate(pem).serialNumber);
    node.write('fake/http-6443', 'ok');
    node.write('etc/kubernetes/manifests/kube-apiserver-pod.yaml', '{"image": "kube-apiserver:1"}');
    node.write('fake/http-2379/list', JSON.stringify({ members }));
    for (const file of ['key', 'crt'])
      node.write(
        `etc/kubernetes/static-pod-resources/etcd-certs/secrets/etcd-all-certs/etcd-peer-master-1.${file}`,
        '',
      );
    node.write('fake/conditions', JSON.stringify(conditions, undefined, 2));
    node.setIdentity('kubeconfig', 'system:anonymous', 'system:unauthenticated');
    node.unit({ ActiveState: 'inactive', SubState: 'dead' });

    const { kubelet, installation } = await observeNode(node.transport, 'master-1', options);
    assert.deepEqual(installation.missing, { programs: [program], packageManager: 'dnf' });
    assert.partialDeepStrictEqual(kubelet, {
      runtime: 'unknown',
      unit: { activeState: 'inactive' },
      clientCertificate: { state: 'present' },
      identity: { username: 'system:anonymous' },
      manifests: [{ podName: 'etcd' }],
    });
    const master = { ...healthyObservation().masters[1]!, kubelet: known(kubelet, 'ssh') };
    assert.deepEqual(missingMirrorPods(master), []);

    const { host, programs } = await observeHost(node.transport, 'master-1', options);
    assert.equal(programs.containers, undefined);
    assert.equal(host.admission.length, 2);
    assert.deepEqual(host.pressure, ['DiskPressure', 'PIDPressure']);
    assert.deepEqual(new Set(host.connections.map(({ to }) => to)), new Set(['master-0']));
    assert.notDeepEqual(host.fileSystems, []);
  });
