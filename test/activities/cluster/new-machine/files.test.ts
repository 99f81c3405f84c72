import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { gzipSync } from 'node:zlib';
import {
  type Files,
  packFiles,
  textOf,
  unpackFiles,
} from '../../../../activities/cluster/new-machine/archive.ts';
import {
  KUBELET_FLAGS,
  manifestPath,
  podIn,
  readSettings,
} from '../../../../activities/cluster/new-machine/settings.ts';
import {
  filesForMachine,
  readBackup,
  whyNoRebuild,
} from '../../../../activities/control-plane-rebuild/backup.ts';
import { joinFiles } from '../../../../activities/master-replacement/join-files.ts';
import { resourcesName, snapshotName, tarOf } from '../../../support/backups/backups.ts';
import { certificate } from '../../support/certificates.ts';
import { kubeconfigText } from '../../support/fakes/node.ts';

const etcd = readFileSync(new URL('../../support/kubeadm/etcd.yaml', import.meta.url), 'utf8');
const { pem } = await certificate('CN=any', { notAfter: new Date('2030-01-01') });

function podOf(name: string, version: string, args: string[] = []) {
  const container = {
    name,
    image: `registry/${name}:${version}`,
    command: [name],
    args,
    livenessProbe: { httpGet: { host: '10.78.0.13' } },
    volumeMounts: [{ name: 'pki', mountPath: '/pki' }],
  };
  return JSON.stringify({
    spec: { containers: [container], volumes: [{ name: 'pki', hostPath: { path: '/etc/kubernetes/ssl' } }] },
  });
}

function masterFiles(version = 'v1.34.3', change: Record<string, string> = {}): Files {
  const flags = [
    '--advertise-address',
    '10.78.0.13',
    '--kubelet-client-certificate=/pki/client.crt',
    '--service-account-issuer=https://10.78.0.13:6443',
    '--etcd-servers=https://10.78.0.130:2379',
    '--encryption-provider-config=/pki/enc.yaml',
  ];
  const texts = {
    [manifestPath('etcd')]: etcd,
    [manifestPath('kube-apiserver')]: podOf('kube-apiserver', version, flags),
    [manifestPath('kube-controller-manager')]: podOf('kube-controller-manager', version),
    [manifestPath('kube-scheduler')]: podOf('kube-scheduler', version),
    '/etc/kubernetes/manifests/kube-vip.yaml': '{}',
    '/etc/kubernetes/admin.conf': kubeconfigText('https://api.example.net', {
      'client-certificate-data': btoa(pem),
    }),
    '/etc/kubernetes/ssl/ca.crt': pem,
    '/etc/kubernetes/ssl/ca.key': 'key',
    '/var/lib/kubelet/config.yaml': 'cgroupDriver: systemd',
    [KUBELET_FLAGS]:
      'KUBELET_KUBEADM_ARGS="--hostname-override=master-2 --node-ip=10.78.0.13 --provider-id=old --cloud-provider=external"\n',
    ...change,
  };
  return new Map(
    Object.entries(texts).map(([path, text]) => [
      path,
      { content: Buffer.from(text), mode: 0o600, uid: 0, gid: 0 },
    ]),
  );
}

const settingsOf = (files: Files) => readSettings(files, 'api:6443', []);
const machine = {
  name: 'master-3',
  id: '',
  address: '10.78.0.24',
  entry: { address: '' },
  directories: settingsOf(masterFiles()).directories,
};

function joinWith(files: Files, secondAddress?: string) {
  const params = {
    machine: { ...machine, ...(secondAddress && { secondAddress }) },
    peerUrl: 'https://10.78.0.24:2380',
    ignoredChecks: [],
    source: { shared: [], sha256: '', isTainted: false },
  };
  return JSON.parse(
    JSON.stringify(
      joinFiles({
        files,
        settings: settingsOf(files),
        members: [{ name: 'master-2', peerUrls: ['https://10.78.0.13:2380'] }],
        pins: params,
        token: 'a.b',
      }),
    ),
  );
}

test('settings follow the mounts, and are never assumed', () => {
  const { directories, otherManifests } = settingsOf(masterFiles());
  assert.deepEqual(
    [directories.certificates, otherManifests],
    ['/etc/kubernetes/ssl', ['/etc/kubernetes/manifests/kube-vip.yaml']],
  );
  assert.throws(() => settingsOf(masterFiles('latest')), /no version/);
  const forced = { [manifestPath('etcd')]: etcd.replace('- etcd\n', '- etcd\n    - --force-new-cluster\n') };
  assert.throws(() => settingsOf(masterFiles(undefined, forced)), /force-new-cluster/);
});

test('the new master keeps edited flags and the token issuer, and gets only its own address', () => {
  const [container] = joinWith(masterFiles())['patches/kube-apiserver+json.json'][0].value.containers;
  assert.deepEqual(container.command.slice(1), [
    '--advertise-address=10.78.0.24',
    '--kubelet-client-certificate=/pki/client.crt',
    '--service-account-issuer=https://10.78.0.13:6443',
    '--etcd-servers=https://10.78.0.130:2379',
    '--encryption-provider-config=/pki/enc.yaml',
  ]);
  assert.equal(container.livenessProbe.httpGet.host, '10.78.0.24');
});

test("the init node's etcd manifest becomes one that can only join", () => {
  const command: string[] = joinWith(masterFiles())['patches/etcd+json.json'][0].value.containers[0].command;
  assert.deepEqual(
    command.filter((word) => /master|0\.13|state/.test(word)),
    [
      '--name=master-3',
      '--initial-cluster=master-2=https://10.78.0.13:2380,master-3=https://10.78.0.24:2380',
      '--initial-cluster-state=existing',
    ],
  );
});

test("the kubelet's flags are in the format of the cluster's kubeadm", () => {
  const [old, current] = ['v1.29.4', 'v1.31.0'].map(
    (version) => joinWith(masterFiles(version))['join.json'].nodeRegistration,
  );
  assert.deepEqual(
    [old.kubeletExtraArgs, old.taints],
    [{ 'node-ip': '10.78.0.24', 'cloud-provider': 'external' }, []],
  );
  assert.deepEqual(current.kubeletExtraArgs[0], { name: 'node-ip', value: '10.78.0.24' });
});

test('a rebuilt master overrides its hostname only if it must', () => {
  const [same, other] = ['master-3', 'spare'].map((hostname) =>
    filesForMachine(masterFiles(), { machine, hostname }),
  );
  assert.doesNotMatch(textOf(same!, KUBELET_FLAGS), /hostname|provider-id/);
  assert.match(textOf(other!, KUBELET_FLAGS), /="--hostname-override=master-3 --node-ip/);
  assert.equal(podIn(same!, 'etcd').flags.get('initial-cluster'), 'master-3=https://10.78.0.13:2380');
});

async function backupOf(files: Files, ...pages: string[]) {
  const chunks = [
    { name: resourcesName, isSnapshot: false, bytes: gzipSync(await packFiles(files)) },
    ...pages.map((page) => ({ name: snapshotName, isSnapshot: true, bytes: Buffer.from(page) })),
  ];
  return (await readBackup('backup', Readable.from(chunks))).contents;
}

test('a backup yields its time, certificates and members, even across chunks', async () => {
  const contents = await backupOf(
    masterFiles(),
    '6c733152684c732{"id":488415250526553906,"peerURLs":["https://[fd00::',
    '1]:2380"],"name":"master-0"}',
  );
  assert.partialDeepStrictEqual(contents, {
    time: '2026-11-28T06:00:00.000Z',
    node: 'master-2',
    members: [{ name: 'master-0', address: 'fd00::1' }],
    expiry: { ca: '2030-01-01T00:00:00.000Z', 'admin.conf': '2030-01-01T00:00:00.000Z' },
    externalCas: ['etcd-ca', 'front-proxy-ca'],
    settings: { endpoint: 'api.example.net:443' },
  });
});

test('other backups, and paths outside the root, are rejected', async () => {
  const files = masterFiles();
  files.delete(manifestPath('etcd'));
  await assert.rejects(backupOf(files), /did not run as a static pod/);
  await assert.rejects(backupOf(new Map()), /not a backup of a kubeadm cluster/);
  await assert.rejects(unpackFiles(await tarOf({ 'etc/../../x': Buffer.alloc(1) })), /unexpected entry/);
});

test('a dual-stack kubelet gets an address of each family', () => {
  const files = masterFiles(undefined, {
    [KUBELET_FLAGS]: 'KUBELET_KUBEADM_ARGS="--node-ip=fd00::13,10.78.0.13"',
  });
  assert.deepEqual(
    [settingsOf(files).needsSecondAddress, settingsOf(masterFiles()).needsSecondAddress],
    [true, undefined],
  );
  const [joined] = joinWith(files, 'fd00::24')['join.json'].nodeRegistration.kubeletExtraArgs;
  assert.equal(joined.value, 'fd00::24,10.78.0.24');
  const rebuilt = filesForMachine(files, {
    machine: { ...machine, secondAddress: 'fd00::24' },
    hostname: machine.name,
  });
  assert.match(textOf(rebuilt, KUBELET_FLAGS), /--node-ip=fd00::24,10\.78\.0\.13"/);
});

const needs = (version: string, config = '{}') =>
  settingsOf(masterFiles(version, { '/var/lib/kubelet/config.yaml': config })).needsCgroupV2;

test('a kubelet needs cgroup v2 from 1.35, unless the cluster says otherwise', () => {
  assert.deepEqual(
    [
      needs('v1.34.3'),
      needs('v1.35.0'),
      needs('v1.35.0', 'failCgroupV1: false'),
      needs('v1.34.3', 'failCgroupV1: true'),
    ],
    [undefined, true, undefined, true],
  );
});

const check = async (files: Files) => whyNoRebuild(gzipSync(await packFiles(files)));

test('a new backup is checked for what a rebuild needs', async () => {
  const keys = { '/etc/kubernetes/ssl/etcd/ca.key': 'key', '/etc/kubernetes/ssl/front-proxy-ca.key': 'key' };
  const files = masterFiles(undefined, keys);
  assert.equal(await check(files), undefined);
  assert.equal(await check(masterFiles()), 'the key of etcd-ca is not in the backup');
  const damaged = masterFiles(undefined, { ...keys, '/etc/kubernetes/ssl/ca.crt': pem.slice(0, 200) });
  assert.equal(await check(damaged), 'the certificate ca is damaged');
  files.delete('/var/lib/kubelet/config.yaml');
  assert.equal(await check(files), '/var/lib/kubelet/config.yaml is missing');
});
