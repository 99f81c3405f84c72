import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { parse } from 'yaml';
import { type ClusterPki, makePki } from '../../../lab/cluster/certificates/cluster-pki.ts';
import { filesOf, masterFiles } from '../../../lab/cluster/node-files/node-files.ts';
import type { NodeFile } from '../../../lab/node/files.ts';
import { makeSshFiles } from '../../../lab/node/ssh.ts';
import { labSettings, MASTERS } from '../../../lab/settings.ts';

const home = mkdtempSync(join(tmpdir(), 'cpr-node-files-'));
const settings = labSettings({ XDG_CACHE_HOME: home });
const images = { etcdImage: 'lab.local/etcd:1', hyperkubeImage: 'lab.local/hyperkube:1' };
let pki: ClusterPki;
let files: NodeFile[];

before(async () => {
  pki = await makePki(settings);
  files = masterFiles({ settings, images, platform: 'none' }, pki, 'master-1');
});
after(() => rmSync(home, { recursive: true }));

test("every file referenced by a master's static pods or kubeconfigs is written to the master", () => {
  const written = new Set(files.map(({ path }) => `/${path}`));
  const named = manifests().flatMap(
    (text) => text.match(/\/etc\/kubernetes\/[\w./-]+?(?:\.\w+|\/kubeconfig)\b/g) ?? [],
  );
  assert.ok(named.length > 40, 'the manifests reference files');
  for (const path of named) assert.ok(written.has(path), path);
});

test('every manifest names a revision directory that has a copy of it, as a backup requires', () => {
  for (const text of manifests()) {
    const [directory, name] = /static-pod-resources\/([a-z-]+-pod)-\d+/.exec(text) ?? [];
    const copy = files.find(({ path }) => path === `etc/kubernetes/${directory}/${name}.yaml`);
    assert.equal(copy && 'content' in copy && copy.content, text);
  }
});

test("the pods use OpenShift's names and namespaces", () => {
  const pods = manifests().map((text) => parse(text) as { metadata: { namespace: string; name: string } });
  assert.deepEqual(
    pods.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`),
    [
      'openshift-etcd/etcd',
      'openshift-kube-apiserver/kube-apiserver',
      'openshift-kube-controller-manager/kube-controller-manager',
      'openshift-kube-scheduler/openshift-kube-scheduler',
    ],
  );
});

test("node-specific etcd flags refer only to the manifest's own node", () => {
  const [etcd = ''] = manifests();
  const flags = (parse(etcd) as { spec: { containers: { name: string; args?: string[] }[] } }).spec.containers
    .find(({ name }) => name === 'etcd')
    ?.args?.filter((flag) => MASTERS.some((master) => flag.includes(master)));
  assert.ok(flags && flags.length > 0);
  for (const flag of flags) assert.match(flag, /master-1/);
});

test('keys, certificates and kubeconfigs are readable only by root', () => {
  const secrets = files.filter(({ path }) => /\.(key|crt)$|kubeconfig/.test(path));
  assert.ok(secrets.length > 20);
  for (const file of secrets) assert.equal('mode' in file ? file.mode : undefined, 0o600, file.path);
});

test('a worker node gets the kubelet CA and the bootstrap credential, and no other cluster secret', async () => {
  const input = { settings, images, platform: 'none' } as const;
  await makeSshFiles(settings);
  const written = filesOf(input, pki, 'worker-0').map(({ path }) => path);
  const secrets = written.filter((path) => /\.(key|crt)$|kubeconfig/.test(path));
  assert.deepEqual(secrets, ['etc/kubernetes/kubelet-ca.crt', 'etc/kubernetes/kubeconfig']);
  assert.ok(written.includes('etc/kubernetes/manifests'));
  assert.deepEqual(
    written.filter((path) => path.startsWith('etc/kubernetes/manifests/')),
    [],
  );
});

test('existing cluster certificates are reused', async () => {
  const first = pki.read('csr-signer.crt');
  assert.equal((await makePki(settings)).read('csr-signer.crt'), first);
});

function manifests(): string[] {
  return files
    .filter(({ path }) => path.startsWith('etc/kubernetes/manifests/'))
    .map((file) => ('content' in file ? String(file.content) : ''));
}
