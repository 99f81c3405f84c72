import assert from 'node:assert/strict';
import { createHash, X509Certificate } from 'node:crypto';
import { readdirSync, readlinkSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { parse } from 'yaml';
import { observeNode } from '../../../../activities/cluster/kubelet/observe-kubelet.ts';
import type { NodeScriptName } from '../../../../domain/run/node-scripts.ts';
import { BasicConstraintsExtension } from '../../../../lib/x509.ts';
import { certificate } from '../../support/certificates.ts';
import { fakeNode, type FakeNode, kubeconfigText } from '../../support/fakes/node.ts';

const node = 'master-1';
const ownServer = 'https://10.0.0.12:6443';
const conf = 'etc/kubernetes/kubelet.conf';
const pki = 'srv/kubelet-pki';
const current = `${pki}/kubelet-client-current.pem`;
const dayMs = 86_400_000;

const hash = (text: string) => createHash('sha256').update(text).digest('hex');
const authority = (days: number) =>
  certificate('CN=kubernetes', {
    notAfter: new Date(Date.now() + days * dayMs),
    extensions: [new BasicConstraintsExtension(true)],
  });
const manifest = (...flags: string[]) =>
  JSON.stringify({
    spec: {
      containers: [
        { args: flags.map((flag) => `--${flag}`), volumeMounts: [{ name: 'srv', mountPath: '/srv' }] },
      ],
      volumes: [{ name: 'srv', hostPath: { path: '/srv' } }],
    },
  });

function run(on: FakeNode, script: NodeScriptName, ...args: string[]) {
  return on.transport.run({ node, script, runId: 'r1', args: [node, ...args], timeoutMs: 60_000 });
}

/** A master with custom directories, after a reboot: the kubelet has no certificate, so its API server is down. */
async function master(t: TestContext, caDays = 3650): Promise<FakeNode> {
  const on = fakeNode(t, node, { platformName: 'kubeadm' });
  const ca = await authority(caDays);
  for (const file of [
    'etc/kubernetes/kubeconfig',
    'var/lib/kubelet/kubeconfig',
    'etc/kubernetes/manifests/etcd-pod.yaml',
  ])
    on.remove(file);
  on.write('var/lib/kubelet/kubeadm-flags.env', `KUBELET_KUBEADM_ARGS="--cert-dir=/${pki}"\n`);
  on.write(`${pki}/kubelet.crt`, '');
  on.write('srv/etcd/member/wal/0.wal', '');
  on.write('srv/pki/ca.crt', ca.pem);
  on.write('srv/pki/ca.key', ca.key);
  on.write('etc/kubernetes/manifests/etcd.yaml', manifest('data-dir=/srv/etcd'));
  on.write(
    'etc/kubernetes/manifests/kube-apiserver.yaml',
    manifest('advertise-address=10.0.0.12', 'client-ca-file=/srv/pki/ca.crt'),
  );
  on.write(
    'etc/kubernetes/manifests/kube-controller-manager.yaml',
    manifest('cluster-signing-cert-file=/srv/pki/ca.crt', 'cluster-signing-key-file=/srv/pki/ca.key'),
  );
  on.write(
    conf,
    kubeconfigText(ownServer, { 'client-certificate': `/${current}`, 'client-key': `/${current}` }),
  );
  return on;
}

async function sign(on: FakeNode, approved = on.has(conf) ? hash(on.read(conf)) : 'missing') {
  await run(on, 'back-up-kubelet.sh');
  return await run(on, 'issue-kubelet-certificate.sh', hash(on.read('srv/pki/ca.crt')), approved);
}

const observe = async (on: FakeNode) => (await observeNode(on.transport, node, {})).kubelet;

it('no kubelet is started during an outage if etcd would drop its other members', async (t) => {
  const on = await master(t);
  on.write('etc/kubernetes/manifests/etcd.yaml', manifest('data-dir=/srv/etcd', 'force-new-cluster=true'));
  await assert.rejects(
    run(on, 'restart-stalled-kubelet.sh', '1', 'well', '', 'without-api'),
    /has --force-new-cluster/,
  );
});

describe('signing a kubelet certificate on a kubeadm master', { concurrency: 2 }, () => {
  it('needs only authentication from an API server whose etcd member is down', async (t) => {
    const on = await master(t);
    for (const file of ['http-6443', 'api-without-etcd']) on.write(`fake/${file}`, 'ok');
    await assert.rejects(sign(on), /could not query/);
    on.write('fake/accepted-certificates', 'any\n');
    on.write('fake/http-2381', 'ok');
    await assert.rejects(sign(on), /could not query/);
    on.remove('fake/http-2381');
    assert.equal((await sign(on))['changed'], 'yes');
  });

  it('signs once, for no longer than the CA lasts, and leaves a correct kubelet.conf alone', async (t) => {
    const on = await master(t, 100);
    const before = on.read(conf);
    const [first, second] = [await sign(on), await sign(on)];
    assert.deepEqual([first['changed'], second['changed']], ['yes', 'no']);
    assert.doesNotMatch(JSON.stringify(first), /PRIVATE KEY/);
    assert.equal(readdirSync(join(on.root, pki)).length, 3);
    assert.match(readlinkSync(join(on.root, current)), /kubelet-client-\d{4}(-\d\d){5}\.pem$/);
    assert.equal(statSync(join(on.root, current)).mode & 0o777, 0o600);
    const [signed, ca] = [current, 'srv/pki/ca.crt'].map((file) => new X509Certificate(on.read(file))) as [
      X509Certificate,
      X509Certificate,
    ];
    assert.ok(signed.verify(ca.publicKey));
    assert.deepEqual(
      [signed.subject, signed.validTo, signed.ca],
      [`O=system:nodes\nCN=system:node:${node}`, ca.validTo, false],
    );
    assert.equal(on.read(conf), before);
  });

  it('rebuilds a lost kubelet.conf with the server that the observation announced', async (t) => {
    const on = await master(t);
    on.remove(conf);
    const { issuer } = await observe(on);
    await sign(on);
    const { clusters, users } = parse(on.read(conf)) as {
      clusters: [{ cluster: Record<string, string> }];
      users: [{ user: object }];
    };
    const { server, 'certificate-authority-data': ca = '' } = clusters[0].cluster;
    assert.deepEqual(issuer?.state === 'usable' && issuer.endpoint, { server, caSha256: hash(atob(ca)) });
    assert.equal(server, ownServer);
    assert.deepEqual(users[0].user, { 'client-certificate': `/${current}`, 'client-key': `/${current}` });
  });

  const refusals: [string, RegExp, (on: FakeNode) => unknown, string?][] = [
    ['the CA is external', /CA is external/, (on) => on.remove('srv/pki/ca.key'), 'external'],
    [
      'the key belongs to another CA',
      /is not the key of/,
      async (on) => on.write('srv/pki/ca.key', (await authority(9)).key),
      'damaged',
    ],
    [
      'the CA is about to expire',
      /has expired/,
      async (on) => on.write('srv/pki/ca.crt', (await authority(0.01)).pem),
      'expired',
    ],
    [
      'etcd would start empty',
      /new, empty etcd cluster/,
      (on) => rmSync(join(on.root, 'srv/etcd/member'), { recursive: true }),
    ],
    ['the API server rejects the certificate', /HTTP 401/, (on) => on.write('fake/http-6443', 'ok')],
    ['its own API server hangs', /could not query/, (on) => on.write('fake/hangs-6443', '')],
    [
      'a load balancer is down',
      /could not query/,
      (on) => on.write(conf, on.read(conf).replace('10.0.0.12', '10.0.0.14')),
    ],
    [
      'its API server would trust another CA',
      /could not query/,
      async (on) => {
        on.write('srv/other.crt', (await authority(9)).pem);
        on.write(
          'etc/kubernetes/manifests/kube-apiserver.yaml',
          manifest('advertise-address=10.0.0.12', 'client-ca-file=/srv/other.crt'),
        );
      },
    ],
  ];
  for (const [what, message, change, state = 'usable'] of refusals) {
    it(`installs nothing if ${what}`, async (t) => {
      const on = await master(t);
      await change(on);
      assert.equal((await observe(on)).issuer?.state, state);
      await assert.rejects(sign(on), message);
      assert.deepEqual(readdirSync(join(on.root, pki)), ['kubelet.crt']);
    });
  }

  it('installs nothing if kubelet.conf changed after approval', async (t) => {
    await assert.rejects(sign(await master(t), hash('as approved')), /kubelet\.conf changed after approval/);
  });
});

const adminConf = async (group: string) =>
  kubeconfigText(ownServer, {
    'client-certificate-data': btoa((await certificate(`O=${group}, CN=admin`)).pem),
  });

describe('observing a kubeadm master', { concurrency: 2 }, () => {
  it("reports an admin certificate only among the kubelet's own files", async (t) => {
    const on = await master(t);
    on.write('etc/kubernetes/admin.conf', await adminConf('kubeadm:cluster-admins'));
    for (const file of ['super-admin.conf', 'super-admin.conf.bak'])
      on.write(`etc/kubernetes/${file}`, await adminConf('system:masters'));
    assert.deepEqual((await observe(on)).adminCredentials, []);
    on.write(conf, on.read('etc/kubernetes/admin.conf'));
    assert.deepEqual((await observe(on)).adminCredentials, [join(on.root, conf)]);
  });

  it('finds and removes leftovers in a custom data directory', async (t) => {
    const on = await master(t);
    on.write('var/lib/etcd-recovery/etcd.yaml', on.read('etc/kubernetes/manifests/etcd.yaml'));
    on.remove('etc/kubernetes/manifests/etcd.yaml');
    for (const file of [
      'srv/etcd-quarantine-r0/etcd.yaml',
      'srv/etcd-quarantine-r0/member/snap',
      'srv/etcd/.cpr-snapshot-r1.part',
    ])
      on.write(file, '');
    const { traces } = await observe(on);
    assert.deepEqual(
      traces.etcd?.map(({ path, runId, manifestOut }) => [path, runId, manifestOut]),
      [['/srv/etcd-quarantine-r0', 'r0', true]],
    );
    assert.deepEqual(
      traces.runs.map(({ halfWritten }) => halfWritten),
      [['/srv/etcd/.cpr-snapshot-r1.part']],
    );
    await run(on, 'conclude-run.sh', 'cleaned up');
    assert.ok(!on.has('srv/etcd/.cpr-snapshot-r1.part'));
  });
});
