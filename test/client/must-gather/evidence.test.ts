import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { observationTime } from '../../../client/must-gather/read/logs/time.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { verdictOf } from '../../../domain/diagnosis/overview/checks.ts';
import { type Files, inDirectory, readGathered } from './support/archives.ts';
import { ago, condition, gatheredCluster } from './support/gathered-cluster.ts';

const config = 'cluster-scoped-resources/config.openshift.io';
const core = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'];

async function evaluate(t: TestContext, files: Files) {
  const { observation, open, etcd } = await readGathered(inDirectory(t, files));
  const findings = diagnose(observation, open, etcd);
  const { verdict, checks = [] } = verdictOf(observation, findings);
  return { verdict, findings, status: Object.fromEntries(checks.map(({ name, status }) => [name, status])) };
}

for (const [names, verdict] of [
  [['console'], 'inconclusive'],
  [core, 'healthy'],
] as const)
  test(`an archive with only the operators ${names.join(', ')} is ${verdict}`, async (t) => {
    const { operators, files } = gatheredCluster();
    operators.clear();
    for (const name of names) operators.set(name, []);
    assert.equal(
      (
        await evaluate(
          t,
          files().filter(([path]) => path.startsWith(config)),
        )
      ).verdict,
      verdict,
    );
  });

test('an archive with only kubelet logs is inconclusive', async (t) => {
  const line = 'Mar 04 09:58:00.1 m0 kubenswrapper[1]: I0304 09:58:00.1 1 kubelet.go:1] "SyncLoop"';
  assert.equal(
    (await evaluate(t, [['host_service_logs/masters/kubelet_service.log', line]])).verdict,
    'inconclusive',
  );
});

test('checks do not pass on pods, conditions or certificates that the archive lacks', async (t) => {
  const { pod, list, files } = gatheredCluster();
  pod('kube-scheduler', 'm1').metadata.name = 'other';
  list('namespaces/openshift-etcd/core/secrets', [{ metadata: { name: 'token' } }]);
  const { status } = await evaluate(t, files());
  for (const name of ['static pods', 'disks', 'memory', 'certificates'])
    assert.equal(status[name], 'unknown', name);
});

test('an operator that is unavailable during an update is shown, and its check does not pass', async (t) => {
  const { operators, list, files } = gatheredCluster();
  for (const name of core) operators.set(name, []);
  operators.set('ingress', [condition('Available', 'False', 3)]);
  const history = [{ state: 'Partial', version: '4.18.2', startedTime: ago(9) }];
  list(`${config}/clusterversions`, [
    { metadata: { name: 'version' }, status: { history, conditions: [condition('Progressing', 'True', 9)] } },
  ]);
  const { findings, status } = await evaluate(t, files());
  assert.equal(status['operators'], 'unknown');
  assert.equal(findings.at(-1)?.headline, 'during the update, ingress is unavailable');
});

for (const [name, expected] of [
  ['etcd-serving-metrics-master-1', 'fail'],
  ['user-serving-cert-000', 'fail'],
  ['etcd-client-7', 'pass'],
  ['etcd-peer-removed-3', 'pass'],
] as const)
  test(`with an expired ${name}, the certificates ${expected}`, async (t) => {
    const masters = ['master-0', 'master-1', 'master-2'];
    const { list, files } = gatheredCluster(masters);
    list('namespaces/openshift-etcd/core/secrets', [
      secret(name, 60),
      ...masters.map((master) => secret(`etcd-peer-${master}`, -1e6)),
    ]);
    assert.equal((await evaluate(t, files())).status['certificates'], expected);
  });

function secret(name: string, expiredMinutes: number) {
  const annotations = {
    'auth.openshift.io/certificate-not-before': ago(1e5),
    'auth.openshift.io/certificate-not-after': ago(expiredMinutes),
  };
  return { metadata: { name, namespace: 'openshift-etcd', annotations } };
}

test('two nodes with fencing are reported as unsupported', async (t) => {
  const { list, files } = gatheredCluster(['m0', 'm1']);
  list(`${config}/infrastructures`, [
    { metadata: { name: 'cluster' }, status: { controlPlaneTopology: 'DualReplica' } },
  ]);
  assert.deepEqual(
    (await evaluate(t, files())).findings.map(({ code }) => code),
    ['UnsupportedPlatform'],
  );
});

for (const [newest, written, newestAt, expected] of [
  ['06-10 08:00', '2026-03-01', '', '2025-06-10'],
  ['03-01 20:00', '2026-03-01', '', '2025-03-01'],
  ['06-10 08:00', '2023-03-01', '', '2022-06-10'],
  ['06-10 08:00', '2040-01-01', '', '2025-06-10'],
  ['02-29 08:00', '2026-03-01', '', '2024-02-29'],
  ['06-10 08:00', '2026-03-01', '2026-02-01T00:00:00Z', '2026-02-01'],
  ['06-10 08:00', '1970-01-01', '2025-05-01T00:00:00Z', '2025-06-10'],
] as const)
  test(`a log that ends on ${newest}, in a file of ${written}, dates the archive ${expected}`, () => {
    const times = { gatheredAt: '', newestAt, writtenMs: Date.parse(written) };
    assert.equal(
      observationTime(times, [{ newest }], Date.parse('2026-03-01T12:00:00Z')).slice(0, 10),
      expected,
    );
  });
