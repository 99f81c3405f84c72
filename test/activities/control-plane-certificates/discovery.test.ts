import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { inspectCertificates } from '../../../activities/control-plane-certificates/inspect.ts';
import { restartControlPlane } from '../../../activities/control-plane-certificates/restart.ts';
import { fakeCommand, runOn } from '../support/refused-script.ts';
import { type KubeadmMaster, kubeadmMaster, node, runDirectory, writeManifest } from './kubeadm-master.ts';

const admin = '/etc/kubernetes/admin.conf';
const vip = `kube-system/vip-${node}/vip`;
/** Oldest first. */
const others = [
  { name: 'init', pod: 'vip', state: 'EXITED' },
  { name: 'vip' },
  { name: 'crashed', state: 'EXITED', hostPath: '/etc/kubernetes/' },
  { name: 'daemon', source: 'api' },
  { name: 'exporter', hostPath: '/' },
  { name: 'kube-scheduler' },
].map(({ name, pod = name, state = 'RUNNING', hostPath = admin, source = 'file' }) => ({
  name,
  pod,
  state,
  hostPath,
  source,
}));

function withOtherPods(t: TestContext): KubeadmMaster {
  const on = kubeadmMaster(t);
  on.write(admin, '');
  const containers = others.map(({ name, pod, state }, index) => ({
    id: `old-${name}`,
    podSandboxId: pod,
    metadata: { name },
    state: `CONTAINER_${state}`,
    createdAt: `170000000${index}000000000`,
    labels: { 'io.kubernetes.pod.namespace': 'kube-system', 'io.kubernetes.pod.name': `${pod}-${node}` },
  }));
  const items = others
    .slice(1)
    .map(({ pod, source }) => ({ id: pod, annotations: { 'kubernetes.io/config.source': source } }));
  on.write('fake/containers.json', JSON.stringify({ containers }));
  on.write('fake/pods.json', JSON.stringify({ items }));
  for (const { name, hostPath } of others)
    on.write(`fake/inspect/old-${name}`, JSON.stringify({ status: { mounts: [{ hostPath }] } }));
  return on;
}

async function inspect({ access }: KubeadmMaster) {
  const { seen } = (await inspectCertificates(access)).masters[0]!;
  assert.ok(seen.known, JSON.stringify(seen));
  return seen.value;
}

describe('a renewal', { concurrency: 4 }, () => {
  it('finds the other static pods that mount a certificate', async (t) => {
    assert.deepEqual((await inspect(withOtherPods(t))).mounts, [
      { container: `kube-system/crashed-${node}/crashed`, role: 'admin.conf' },
      { container: vip, role: 'admin.conf' },
    ]);
  });

  it('does not take unreadable mounts for none', async (t) => {
    const on = withOtherPods(t);
    on.write('fake/inspect/old-vip', '');
    assert.ok((await inspect(on)).runtimeError);
  });

  it('finds the mounts of a container that the kubelet replaces during the inspection', async (t) => {
    const on = withOtherPods(t);
    const containers = on.read('fake/containers.json');
    on.write('fake/next-containers.json', containers);
    on.write('fake/containers.json', containers.replace('old-crashed', 'deleted'));
    assert.equal((await inspect(on)).mounts?.length, 2);
  });

  it('restarts and verifies them, once the other masters are healthy', async (t) => {
    const on = withOtherPods(t);
    fakeCommand(on, 'openssl', 'exit 1');
    on.write(`${runDirectory}/installed`, 'old-vip\nold-daemon\n');
    const faults = async (container: string) => (await runOn(on, `check-renewal ${container}`))['faults'];
    assert.equal((await runOn(on, `restart-control-plane down ${vip}`))['waiting'], 'down');
    assert.equal(await faults(vip), `${vip} has not restarted\n`);
    const masters = [{ node, certificates: [], kubelet: false, containers: [vip] }];
    const params = { runId: 'r1', scripts: {}, masters, mode: 'rolling' as const, ownTokenExpired: false };
    await restartControlPlane(on.access, { cluster: 'fake', pins: params, node, timeoutMs: 0 });
    assert.deepEqual(
      on.calls().filter((call) => call.startsWith('stop ')),
      ['stop old-vip'],
    );
    assert.equal(await faults(`${vip} a/b/gone`), 'a/b/gone is not healthy: it is not running\n');
  });

  for (const component of ['etcd', 'kube-apiserver'])
    it(`waits for the other masters if only ${component} is left`, async (t) => {
      const on = kubeadmMaster(t);
      on.write(`${runDirectory}/installed`, `old-${component}\n`);
      assert.equal((await runOn(on, 'restart-control-plane down'))['waiting'], 'down');
      assert.deepEqual(on.calls(), []);
    });

  it("finds etcd's certificates outside certificatesDir", async (t) => {
    const on = kubeadmMaster(t);
    const files = ['ca', 'healthcheck-client', 'peer', 'server'].map((name) => `/srv/${name}.crt`);
    for (const file of [...files, 'etc/kubernetes/pki/etcd/server.crt']) on.write(file, '');
    writeManifest(
      on,
      'etcd',
      '--trusted-ca-file=/srv/ca.crt',
      '--peer-cert-file=/srv/peer.crt',
      '--cert-file=/srv/server.crt',
    );
    const { certificates, versions } = await inspect(on);
    assert.deepEqual(certificates.map(({ name }) => name).toSorted(), files);
    assert.deepEqual(versions, ['v1.34.3']);
  });
});
