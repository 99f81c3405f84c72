import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { stringify } from 'yaml';
import { observeHost } from '../../../../activities/cluster/host/observe-host.ts';
import { parseProbes } from '../../../../activities/cluster/host/parse-probes.ts';
import { certificate } from '../../support/certificates.ts';
import { type FakeNode, fakeNode } from '../../support/fakes/node.ts';

function observe(node: FakeNode, signal: AbortSignal) {
  return observeHost(node.transport, 'master-1', { signal, timeoutMs: 60_000 });
}

function exited(id: string, pod: string, attempt: number) {
  const labels = { 'io.kubernetes.pod.name': pod, 'io.kubernetes.pod.namespace': 'kube-system' };
  return {
    id,
    labels,
    state: 'CONTAINER_EXITED',
    createdAt: String(attempt),
    metadata: { name: 'kube-apiserver', attempt },
  };
}

const pathOf = (revision: number) =>
  `/etc/kubernetes/static-pod-resources/kube-apiserver-pod-${revision}/secrets/etcd-client/tls.crt`;

const podOf = (name: string, ...flags: string[]) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  spec: {
    containers: [
      {
        name,
        image: `mirror.example:5000/${name}@sha256:0a`,
        command: [name, ...flags],
        volumeMounts: [{ name: 'data', mountPath: '/data' }],
      },
    ],
    volumes: [{ name: 'data', hostPath: { path: '/mnt/fast disk' } }],
  },
});

describe('observing a host', { concurrency: 4 }, () => {
  it('uses the directories and ports in the manifests', async (t) => {
    const node = fakeNode(t, 'master-1', { platformName: 'kubeadm' });
    node.write(
      'etc/kubernetes/manifests/etcd.yaml',
      stringify(podOf('etcd', '--data-dir=/data/db', '--wal-dir=/data/log')),
    );
    node.write(
      'etc/kubernetes/manifests/kube-apiserver.yaml',
      stringify(podOf('kube-apiserver', '--secure-port=8443')),
    );
    for (const name of ['db', 'log']) node.write(`mnt/fast disk/${name}/file`, '');
    const { fileSystems, ports, hasUnmeasuredDisk } = (await observe(node, t.signal)).host;
    assert.deepEqual(fileSystems[0]?.paths.slice(0, 2), ['/mnt/fast disk/db', '/mnt/fast disk/log']);
    assert.deepEqual([ports?.[8443], hasUnmeasuredDisk], ['API server', undefined]);
  });

  it('reads the configuration of a broken master, and passes on no secret', async (t) => {
    const node = fakeNode(t, 'master-1', { platformName: 'kubeadm' });
    const pod = podOf(
      'kube-apiserver',
      '--a-file=/data/a',
      '--b-file=/data/b',
      '--c-file=/etc/c',
      '--other=hunter2',
    );
    const manifest = stringify({ ...pod, metadata: { name: 'kube-apiserver' } });
    for (const name of ['kube-apiserver.yaml', 'old copy', '.hidden'])
      node.write(`etc/kubernetes/manifests/${name}`, manifest);
    for (const file of ['mnt/fast disk/a', 'etc/c']) node.write(file, '');
    node.write(
      'etc/default/kubelet',
      '# --old\nKUBELET_EXTRA_ARGS="--container-runtime-endpoint=/run/containerd.sock --v 2"\nPROXY=a--hunter2\n',
    );
    node.write(
      'etc/containerd/config.toml',
      'disabled_plugins = [\n  "cri",\n]\npassword = "hunter2"\n# SystemdCgroup = true\n',
    );
    node.unit({
      SubState: 'dead',
      UnitFileState: 'disabled',
      EnvironmentFiles: '/etc/default/kubelet (ignore_errors=yes)',
    });
    node.write(
      'var/log/pods/kube-system_etcd-master-1_0/etcd/0.log',
      '2026-11-22T20:00:00Z stderr F flag provided but not defined: -x\nUsage:\n',
    );
    node.write('fake/die', '[[ $0 != */crictl ]] || exit 127');
    const { host, programs } = await observe(node, t.signal);
    const { kubelet, runtime, manifests } = host.configuration!;
    assert.equal(kubelet.unitFile, 'disabled');
    assert.deepEqual(
      kubelet.flags,
      ['--container-runtime-endpoint', '--v'].map((flag) => ({ flag, file: '/etc/default/kubelet' })),
    );
    assert.deepEqual([runtime.isCriDisabled, runtime.cgroupDriver], [true, 'cgroupfs']);
    const own = manifests.filter(({ component }) => component === 'kube-apiserver');
    assert.equal(own.length, 2);
    assert.deepEqual(
      own[0]?.settings?.paths.map(({ isMounted, exists }) => `${isMounted} ${exists}`),
      ['true true', 'true false', 'false true'],
    );
    assert.deepEqual(programs.fatalErrors, { etcd: 'flag provided but not defined: -x' });
    assert.doesNotMatch(JSON.stringify(host), /hunter2/);
  });

  for (const [format, write] of Object.entries({ JSON: JSON.stringify, YAML: stringify }))
    it(`probes admission with the image of a ${format} manifest`, async (t) => {
      const node = fakeNode(t);
      node.write('etc/kubernetes/manifests/kube-apiserver-pod.yaml', write(podOf('kube-apiserver')));
      const { pem } = await certificate('O=system:nodes, CN=system:node:master-1');
      node.write('var/lib/kubelet/pki/kubelet-client-current.pem', pem);
      node.write('fake/accepted-certificates', new X509Certificate(pem).serialNumber);
      node.write('fake/http-6443', 'ok');
      node.write(
        'fake/die',
        `[[ $0 != */curl ]] || find "$CPR_ROOT/run" -name pod.json -exec cp {} "$CPR_ROOT/fake" ';'`,
      );
      await observe(node, t.signal);
      assert.equal(
        JSON.parse(node.read('fake/pod.json')).spec.containers[0].image,
        'mirror.example:5000/kube-apiserver@sha256:0a',
      );
    });

  it('reports why the newest instance of a static pod’s container exited, and ignores other pods', async (t) => {
    const node = fakeNode(t);
    const containers = [
      exited('old', 'kube-apiserver-master-1', 3),
      exited('new', 'kube-apiserver-master-1', 4),
      exited('other', 'installer-7-master-1', 1),
    ];
    node.write('fake/containers.json', JSON.stringify({ containers }));
    node.write(
      'fake/inspect/new',
      JSON.stringify({ status: { id: 'new', exitCode: 1, reason: 'Error', logPath: '/var/log/4.log' } }),
    );
    node.write('var/log/4.log', '2025-03-04T09:58:00.1Z stderr F Error: unknown flag: --token=abc123\n');
    const { programs } = await observe(node, t.signal);
    assert.deepEqual(
      programs.containers?.map(({ running, restarts, lastExit }) => [
        running,
        restarts,
        lastExit?.code,
        lastExit?.error,
      ]),
      [[false, 4, 1, 'Error: unknown flag: --token=[redacted]']],
    );
  });

  for (const [deleted, inspectable] of Object.entries({
    'a container': [4],
    'the log of a container': [3, 4],
  }))
    it(`reports the next exit if the kubelet deletes ${deleted} during the observation`, async (t) => {
      const node = fakeNode(t);
      for (const [file, attempt] of Object.entries({ containers: 3, 'next-containers': 4 })) {
        const containers = [exited(`c${attempt}`, 'kube-apiserver-master-1', attempt)];
        node.write(`fake/${file}.json`, JSON.stringify({ containers }));
      }
      for (const attempt of inspectable) {
        const status = { id: `c${attempt}`, exitCode: 1, logPath: `/var/log/${attempt}.log` };
        node.write(`fake/inspect/c${attempt}`, JSON.stringify({ status }));
      }
      node.write('var/log/4.log', '2025-03-04T09:58:00.1Z stderr F Error: unknown flag: --x\n');
      const { programs } = await observe(node, t.signal);
      assert.deepEqual(
        programs.containers?.map(({ restarts, lastExit }) => [restarts, lastExit?.error]),
        [[4, 'Error: unknown flag: --x']],
      );
    });

  it('reports the rest if the container runtime is down, including the error of a failed unit', async (t) => {
    const node = fakeNode(t);
    node.write('fake/runtime', 'refused');
    node.unit({ ActiveState: 'activating', SubState: 'auto-restart', NRestarts: '2' });
    const journal = [
      'kubelet[7]: E0304 09:58:00.000000 7 run.go:72] "command failed" err="bad config"',
      'systemd[1]: kubelet.service: Main process exited, code=exited, status=1/FAILURE',
    ];
    node.write('fake/journal', journal.map((line) => `1741082280.000000 master-1 ${line}\n`).join(''));
    const { host, programs } = await observe(node, t.signal);
    const { lastExit, error } = host.units.kubelet;
    assert.deepEqual(
      [programs.containers, lastExit, error],
      [undefined, 'status=1/FAILURE', 'command failed: bad config'],
    );
    assert.ok(host.fileSystems[0]!.paths.includes('/var/lib/kubelet'));
    assert.ok(host.clockAheadMs.min <= 0 && host.clockAheadMs.max >= 0);
  });

  it('says so if the journal or a file system does not respond', async (t) => {
    const node = fakeNode(t);
    node.write('fake/journalctl-fails', '');
    writeFileSync(join(node.root, 'bin/stat'), '#!/bin/sh\n[ "$1" != -fc ] && exec /usr/bin/stat "$@"', {
      mode: 0o755,
    });
    const { host, programs } = await observe(node, t.signal);
    assert.deepEqual([host.hasUnmeasuredDisk, programs.hasUnreadLogs], [true, true]);
  });

  it('retries a controller that does not respond', async (t) => {
    const node = fakeNode(t);
    node.write('fake/http-10257', 'ok');
    node.write('fake/hangs-10259', '');
    const { health } = (await observe(node, t.signal)).host;
    assert.deepEqual(
      Object.values(health).map(({ detail }) => detail),
      ['ok', 'no response within 3 s'],
    );
    assert.deepEqual(
      node.calls().filter((call) => call.startsWith('asked')),
      ['asked 10259', 'asked 10259'],
    );
  });

  it('reports why a script cannot create its work directory', async (t) => {
    const node = fakeNode(t);
    node.write('run/control-plane-recovery', 'not a directory');
    await assert.rejects(observe(node, t.signal), /mkdir: cannot create directory .*File exists/);
  });

  it('reads the certificates of the latest revision, and sends no key', async (t) => {
    const node = fakeNode(t);
    const { pem } = await certificate('CN=client');
    const key = '-----BEGIN PRIVATE KEY-----\nc2VjcmV0\n-----END PRIVATE KEY-----\n';
    for (const revision of [9, 10]) node.write(pathOf(revision), `${key}${pem}\n${key}`);
    const values = await node.transport.run({
      node: 'master-1',
      script: 'observe-host.sh',
      runId: 'observe',
      args: ['master-1'],
      timeoutMs: 60_000,
    });
    assert.doesNotMatch(JSON.stringify(values), /PRIVATE KEY|c2VjcmV0/);
    const { certificates } = (await observe(node, t.signal)).host;
    assert.deepEqual(
      certificates.map(({ name, validity }) => [name, validity !== undefined]),
      [[pathOf(10), true]],
    );
  });
});

describe('the results of probes', () => {
  const healthy = {
    'readyz.code': '200 exit 0',
    'controller.code': '200 exit 0',
    'scheduler.code': '200 exit 0',
  };

  for (const [code, message, outcome] of [
    ['201 exit 0', '', 'admitted'],
    ['500 exit 0', 'Internal error occurred: failed calling webhook "a": EOF', 'failed'],
    ['400 exit 0', 'admission webhook "a" denied the request', 'denied'],
    ['403 exit 0', 'pods is forbidden: User "a" cannot create resource "pods"', 'unknown'],
    ['429 exit 0', 'Too many requests', 'unknown'],
    ['000 exit 28', '', 'timed out'],
  ] as const)
    it(`count a dry run that returns ${code} ${message} as ${outcome}`, () => {
      const values = {
        ...healthy,
        'admission.0.code': code,
        'admission.0.body': JSON.stringify({ message }),
      };
      assert.equal(parseProbes(values).admission[0]?.outcome, outcome);
    });

  it('count only an answered access review as a denial', () => {
    const values = {
      ...healthy,
      'access.scheduler.body': JSON.stringify({ status: { allowed: false } }, null, 2),
      'access.controllers.body': JSON.stringify({ code: 403, message: 'forbidden' }),
      'access.administrators.body': JSON.stringify({ status: { allowed: true } }),
    };
    assert.deepEqual(parseProbes(values).unauthorized, ['scheduler']);
  });

  for (const [retry, kind] of [
    ['curl: (28) Connection timed out after 1500 milliseconds\n000 0.000000', 'unreachable'],
    ['curl: (28) SSL connection timeout\n000 0.000210', 'stalled'],
    [
      "curl: (7) Failed to connect to 192.0.2.1 port 2380: Couldn't connect to server\n000 0.000000",
      'refused',
    ],
    ['curl: (60) SSL certificate problem: certificate has expired\n000 0.000210', 'tls'],
    ['curl: (16) Error in the HTTP2 framing layer\n000 0.000210', undefined],
    ['200 0.000210', undefined],
  ] as const)
    it(`count a connection whose retry prints ${JSON.stringify(retry)} as ${kind ?? 'working'}`, () => {
      const values = { ...healthy, 'peer.0': 'master-0 2380', 'peer.0.retry': retry };
      assert.equal(parseProbes(values).connections[0]?.failure?.kind, kind);
    });
});
