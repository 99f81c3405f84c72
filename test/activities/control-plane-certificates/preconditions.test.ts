import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { renewKubeletCertificates } from '../../../activities/control-plane-certificates/renew.ts';
import { certificate } from '../support/certificates.ts';
import type { FakeNode } from '../support/fakes/node.ts';
import { assertRefused, fakeCommand, runOn } from '../support/refused-script.ts';
import { kubeadmMaster, node, runDirectory, writeManifest } from './kubeadm-master.ts';

const pki = 'etc/kubernetes/pki';
const renew = 'renew-certificates apiserver';
const [old, renewed, renamed] = await Promise.all([
  certificate('CN=api'),
  certificate('CN=api'),
  certificate('CN=other'),
]);

/** The fake kubeadm issues fake/issued. The certificates are self-signed, so each is its own CA. */
function backedUp(t: TestContext) {
  const on = kubeadmMaster(t);
  for (const directory of [pki, `${runDirectory}/backup/${pki}`]) {
    on.write(`${directory}/apiserver.crt`, old.pem);
    on.write(`${directory}/apiserver.key`, old.key);
  }
  on.write(`${pki}/ca.crt`, renewed.pem);
  on.write(`${pki}/ca.key`, renewed.key);
  on.write('fake/issued', renewed.pem);
  on.write('var/lib/kubelet-recovery/r1/manifest.sha256', '');
  fakeCommand(
    on,
    'kubeadm',
    `[ "$1" != version ] || exec echo v1.34.3\ncp "$CPR_ROOT/fake/issued" "$5/${pki}/apiserver.crt"`,
  );
  return on;
}

const without = (file: string) => (on: FakeNode) => on.remove(file);
const having =
  (text: string, ...files: string[]) =>
  (on: FakeNode) => {
    for (const file of files) on.write(file, text);
  };
const startContainers = [
  renew,
  'renew-kubelet',
  'restart-kubelet 1 none none',
  'restart-stalled-kubelet 1 well',
  'restart-runtime 1 well',
  'restart-waiting-kubelet 1 invocation-0',
  'issue-kubelet-certificate a b',
];
const usePaths = [renew, 'inspect-certificates'];

const cases: [commands: string[], message: RegExp, change: (on: FakeNode) => void][] = [
  [
    startContainers,
    /new, empty etcd cluster/,
    (on) => {
      on.remove('var/lib/etcd/member');
      on.write('var/lib/kubelet/config.yaml', 'containerRuntimeEndpoint: /run/crio.sock');
      on.unit({ ActiveState: 'inactive' });
    },
  ],
  [[renew, 'renew-kubelet'], /has no backup/, without(runDirectory)],
  [['check-renewal'], /has not renewed/, without(runDirectory)],
  [['back-up-certificates etcd-peer'], /etcd-peer no longer exists/, without(runDirectory)],
  [
    ['back-up-certificates'],
    /etcd.yaml is empty/,
    (on) => [on.remove(runDirectory), on.write('etc/kubernetes/manifests/etcd.yaml', '')],
  ],
  [usePaths, /kube-apiserver.yaml is empty/, having('', 'etc/kubernetes/manifests/kube-apiserver.yaml')],
  [[renew], /apiserver.crt has changed/, having(renamed.pem, `${pki}/apiserver.crt`)],
  [[renew], /apiserver.key has changed/, having(renamed.key, `${pki}/apiserver.key`)],
  [[renew], /ca.key does not exist/, without(`${pki}/ca.key`)],
  [[renew], /could not run kubeadm/, (on) => fakeCommand(on, 'kubeadm', 'exit 1')],
  [[renew], /unknown version/, (on) => fakeCommand(on, 'kubeadm', 'echo v2.0.0')],
  [[renew], /kubeadm certs renew failed/, without('fake/issued')],
  [[renew], /did not renew/, having(old.pem, 'fake/issued')],
  [[renew], /is not valid/, having(renamed.pem, `${pki}/ca.crt`)],
  [[renew], /has different names/, having(renamed.pem, `${pki}/ca.crt`, 'fake/issued')],
  [
    ['issue-kubelet-certificate a missing'],
    /ca.crt changed after approval/,
    having(old.pem, `${pki}/ca.crt`),
  ],
  [['renew-kubelet'], /specifies an API server/, (on) => writeManifest(on, 'kube-apiserver')],
  [
    ['renew-kubelet'],
    /and its CA/,
    (on) => writeManifest(on, 'kube-apiserver', '--advertise-address=10.0.0.12', '--client-ca-file=/gone'),
  ],
];

describe('the preconditions on a kubeadm master', { concurrency: 4 }, () => {
  for (const [commands, message, change] of cases)
    for (const command of commands)
      it(`${command}: ${message.source}`, async (t) => {
        const on = backedUp(t);
        change(on);
        await assertRefused(on, command, message);
      });

  it('renews once if all hold', async (t) => {
    const on = backedUp(t);
    await runOn(on, renew);
    assert.equal(on.read(`${pki}/apiserver.crt`), renewed.pem);
    assert.match(on.read(`${runDirectory}/installed`), /old-etcd/);
    assert.equal((await runOn(on, renew))['changed'], 'no');
  });
});

describe('renewKubeletCertificates', () => {
  it('restarts no kubelet while another master is unhealthy', async (t) => {
    const { access } = kubeadmMaster(t);
    access.cluster.masters['master-2'] = { address: '10.0.0.13' };
    const scripts: string[] = [];
    t.mock.timers.enable({ apis: ['Date'] });
    t.mock.method(performance, 'now', () => Date.now());
    t.mock.method(access.transport, 'run', async ({ script }: { script: string }) => {
      scripts.push(script);
      t.mock.timers.tick(120_000);
      return { externalEtcd: '', 'health.kubelet': 'down' };
    });
    const masters = [{ node, certificates: [], kubelet: true }];
    const params = { runId: 'r1', scripts: {}, masters, mode: 'rolling' as const, ownTokenExpired: false };
    await assert.rejects(
      renewKubeletCertificates(access, { cluster: 'fake', pins: params }),
      /was not changed: waiting for master-2, where kubelet/,
    );
    assert.ok(!scripts.includes('renew-kubelet.sh'));
  });
});
