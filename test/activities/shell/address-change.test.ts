import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readFileSync, renameSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { test, type TestContext } from 'node:test';
import { databaseOf, membersOf } from '../../client/rescue/support/network.ts';
import { fakeNode, type FakeNode } from '../support/fakes/node.ts';
import { assertRefused, fakeCommand, runOn } from '../support/refused-script.ts';

const [from, to] = ['192.0.2.1', '192.0.2.21'];
const pki = 'etc/kubernetes/pki';
const etcd = 'etc/kubernetes/manifests/etcd.yaml';
const database = 'var/lib/etcd/member/snap/db';
const flags = 'var/lib/kubelet/kubeadm-flags.env';
const sample = readFileSync(join(import.meta.dirname, '../support/kubeadm/etcd.yaml'), 'utf8');

/** etcd responds on 192.0.2.2 and locally. The API has one ConfigMap. test/lab/kubeadm-1/rescue uses the real ones. */
const curl = `cd "$CPR_ROOT/fake"
for word; do case \${last:-} in -d | --data-binary) body=\${word#@} ;; -o) out=$word ;; esac; last=$word; done
case $last in
*/version) [ -e original ] ;;
*//192.0.2.3:*) exit 60 ;;
*/member/list) jq '{members: [{ID: "1", name: "other"}, . + {name: "master-1"}]}' member.json ;;
*/member/update) echo "$body" >member.json ;;
*/readyz) printf 200 ;;
*/kubeadm-config)
    [ -z "$body" ] || jq -j '.[1].value' "$body" >config
    jq -Rs '{data: {ClusterConfiguration: .}}' config >"$out"
    printf 200 ;;
*) printf 404 ;;
esac`;

function movedMaster(t: TestContext, [old, current] = [from, to]): FakeNode {
  const on = fakeNode(t, 'master-1', { platformName: 'kubeadm' });
  const host = old.includes(':') ? `[${old}]` : old;
  on.remove('etc/kubernetes');
  on.remove('var/lib/kubelet/kubeconfig');
  on.write(flags, `KUBELET_KUBEADM_ARGS="--pod-infra-container-image=${host}:5000/pause --node-ip=${old}"`);
  on.write(etcd, sample.replaceAll('10.78.0.13', host).replaceAll('master-2', 'master-1'));
  const args = [`--advertise-address=${old}`, `--tls-cert-file=/${pki}/apiserver.crt`];
  on.write(
    'etc/kubernetes/manifests/kube-apiserver.yaml',
    JSON.stringify({ spec: { containers: [{ args }] } }),
  );
  on.write('etc/kubernetes/admin.conf', `server: https://${host}:6443\n`);
  on.write('etc/hosts', `${old} api.test\n${old} printer # master-1\n${old}0 master-1\n`);
  on.write('var/lib/etcd/member/wal/0.wal', '');
  on.write(database, databaseOf(membersOf(1)));
  on.write('fake/member.json', JSON.stringify({ ID: String(0xa0), peerURLs: [`https://${host}:2380`] }));
  fakeCommand(on, 'ip', `echo '2: eth0 inet ${current}/24 src ${current}'`);
  fakeCommand(on, 'curl', curl);
  const script = `mkdir -p ${pki}/etcd; cd ${pki}
    new() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout $1.key -out $1.crt "\${@:2}"; }
    new ca -subj /CN=ca
    new apiserver -subj /O=site/CN=server -CA ca.crt -CAkey ca.key -addext extendedKeyUsage=serverAuth,clientAuth \
      -addext subjectAltName=DNS:api.test,IP:::1,IP:${old},IP:${old}0
    for type in crt key; do cp ca.$type etcd; tee etcd/{server,peer}.$type <apiserver.$type; done`;
  execFileSync('bash', ['-ec', script], { cwd: on.root, stdio: 'pipe' });
  return on;
}

function factsOf(pem: string) {
  const { subject, validFrom, validTo, keyUsage, publicKey, subjectAltName } = new X509Certificate(pem);
  return { subject, validFrom, validTo, keyUsage, key: publicKey.export({ format: 'jwk' }), subjectAltName };
}

test('only the address changes, also after a kill, and a rollback restores every file', async (t) => {
  const on = movedMaster(t);
  const certificates = ['apiserver', 'etcd/server', 'etcd/peer'].map((name) => `${pki}/${name}.crt`);
  const read = () => [etcd, ...certificates, flags, 'etc/hosts'].map((file) => on.read(file));
  const before = read();
  const run = (mode: string) => runOn(on, `change-address ${mode} ${from} ${to} 192.0.2.2`);
  on.write('fake/die', 'mv() { [ "$3" != "$CPR_ROOT/etc/hosts" ] || kill -9 $$; command mv "$@"; }');
  await assert.rejects(run('run'));
  on.remove('fake/die');
  await run('run');
  await run('run');
  assert.deepEqual(
    on.calls().filter((call) => call.startsWith('systemctl')),
    ['systemctl restart kubelet'],
  );
  const subjectAltName = `DNS:api.test, IP Address:0:0:0:0:0:0:0:1, IP Address:${to}, IP Address:${from}0`;
  for (const file of certificates)
    assert.deepEqual(factsOf(on.read(file)), { ...factsOf(before[1]!), subjectAltName });
  assert.equal(on.read(etcd), before[0]!.replaceAll(from, to));
  assert.equal(
    on.read(flags),
    `KUBELET_KUBEADM_ARGS="--pod-infra-container-image=${from}:5000/pause --node-ip=${to}"`,
  );
  assert.equal(on.read('etc/hosts'), `${to} api.test\n${from} printer # master-1\n${from}0 master-1\n`);
  await run('rollback');
  assert.deepEqual(read(), before);
});

test('an IPv6 address is replaced', async (t) => {
  const on = movedMaster(t, ['2001:db8::a', '2001:db8:1::']);
  await runOn(on, 'change-address run 2001:db8::a 2001:db8:1:: localhost');
  assert.match(
    factsOf(on.read(`${pki}/etcd/peer.crt`)).subjectAltName!,
    /:1, IP Address:2001:DB8:1:0:0:0:0:0, [^,]+:A0$/,
  );
  assert.equal(on.read('etc/kubernetes/admin.conf'), 'server: https://[2001:db8:1::]:6443\n');
});

const refusals: [RegExp, args: string, change?: (on: FakeNode) => void][] = [
  [/has changed since/, 'localhost etcd.yaml=00'],
  [/could not query etcd/, '192.0.2.3'],
  [/has its old address/, 'localhost', (on) => fakeCommand(on, 'ip', `echo '2: eth0 inet ${from}/24'`)],
  [
    /does not have the address/,
    'localhost',
    (on) => fakeCommand(on, 'ip', "echo '2: eth0 inet 192.0.2.99/24'"),
  ],
  [/etcd would reject it/, '192.0.2.2', (on) => fakeCommand(on, 'ip', `echo '2: eth0 inet ${to}/24'`)],
  [/lists other members/, 'localhost', (on) => on.write(database, databaseOf(membersOf(0, 1, 2)))],
  [/is not that of the member/, '192.0.2.2', (on) => on.write('fake/member.json', '{"ID":"7"}')],
  [/may be a copy/, 'localhost', (on) => on.write('fake/original', '')],
  [/the CA is external/, 'localhost', (on) => on.remove(`${pki}/etcd/ca.key`)],
  [
    /admin.conf is a symbolic link/,
    'localhost',
    ({ root }) => {
      renameSync(join(root, 'etc/kubernetes/admin.conf'), join(root, 'etc/admin.conf'));
      symlinkSync('../admin.conf', join(root, 'etc/kubernetes/admin.conf'));
    },
  ],
];

for (const [message, args, change] of refusals)
  test(`change-address.sh refuses before the first change: ${message.source}`, async (t) => {
    const on = movedMaster(t);
    change?.(on);
    await assertRefused(on, `change-address run ${from} ${to} ${args}`, message);
  });

test('the peer URL is updated and restored, unless the member was replaced', async (t) => {
  const on = movedMaster(t);
  const run = async (mode: string) =>
    (await runOn(on, `update-peer-url ${mode} ${from} ${to} 192.0.2.2`))['output'];
  await run('run');
  assert.equal(await run('run'), `etcd lists the member at https://${to}:2380`);
  assert.equal(await run('rollback'), `etcd lists the member at https://${from}:2380`);
  on.write('fake/member.json', `{"ID":"7","peerURLs":["https://${to}:2380"]}`);
  await assert.rejects(run('rollback'), /changed or replaced/);
});

const configAt = (address: string) => `controlPlaneEndpoint: ${address}:6443
certSANs: [${address}, ${from}0, ${from}.nip.test, ${to}]
- name: service-account-issuer
  value: https://${from}:6443
imageRepository: ${from}:5000
`;

test('a ConfigMap is updated and restored, unless it was edited', async (t) => {
  const on = movedMaster(t);
  const listen = 'net.createServer().listen(process.argv[1])';
  fakeCommand(on, 'kubectl', `socket=\${!#}; exec '${process.execPath}' -e '${listen}' "\${socket#*=}"`);
  on.remove('bin/sleep');
  on.write('fake/config', configAt(from));
  const run = (mode: string) => runOn(on, `update-config-maps ${mode} ${from} ${to}`);
  await run('run');
  await run('run');
  assert.equal(on.read('fake/config'), configAt(to));
  await run('rollback');
  assert.equal(on.read('fake/config'), configAt(from));
  on.write('fake/config', 'edited');
  await assert.rejects(run('rollback'), /was edited/);
});

for (const { title, listed, expected = listed, old = from, current = to, advertised = current } of [
  { title: 'from before an earlier move is updated', listed: '192.0.2.9', expected: to },
  {
    title: 'from before an earlier IPv6 move is updated',
    old: '2001:db8::a',
    current: '2001:db8::b',
    listed: '[2001:db8::9]',
    expected: '[2001:db8::b]',
  },
  { title: 'with a host name is kept', listed: 'master-1.test' },
  { title: 'with another address of the machine is kept', listed: '198.51.100.1' },
  { title: 'is kept if the manifest advertises another address', listed: '192.0.2.9', advertised: `${to}0` },
]) {
  test(`a peer URL ${title}`, async (t) => {
    const on = movedMaster(t, [old, current]);
    on.write(etcd, on.read(etcd).replaceAll(old, advertised));
    on.write('fake/member.json', JSON.stringify({ ID: '160', peerURLs: [`https://${listed}:2380`] }));
    fakeCommand(on, 'ip', `echo '2: eth0 inet ${current}/24'; echo '3: eth1 inet 198.51.100.1/24'`);
    for (const mode of ['run', 'run', 'rollback']) {
      await runOn(on, `update-peer-url ${mode} ${old} ${current} localhost`);
      const { peerURLs } = JSON.parse(on.read('fake/member.json'));
      assert.deepEqual(peerURLs, [`https://${mode === 'run' ? expected : listed}:2380`]);
    }
  });
}
