import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { renderHealth } from '../../../client/commands/diagnose/render.ts';
import { plain } from '../../../client/render/text.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { verdictOf } from '../../../domain/diagnosis/overview/checks.ts';
import { certificateRequest } from '../../activities/support/certificates.ts';
import { type Files, inDirectory, readGathered } from './support/archives.ts';
import {
  ago,
  condition,
  type GatheredCluster,
  gatheredCluster,
  nodeNames,
  repeated,
} from './support/gathered-cluster.ts';

/** Incidents from public bug reports. Only the formats of the programs' messages are real. */

const DAY = 24 * 60;
const klog = (level: string, text: string) => `${level}0304 09:58:00.000000       1 run.go:74] ${text}`;
const zap = (msg: string, fields: object) => JSON.stringify({ level: 'warn', msg, ...fields });
const webhookError = 'failed calling webhook "labels.example.net": no endpoints available for service "hook"';
const requests = await Promise.all(
  nodeNames.map((node) => certificateRequest(`O=system:nodes, CN=system:node:${node}`)),
);
const slowWrite = zap('slow fdatasync', { took: '2.5s' });

function failGather({ extra }: GatheredCluster, error: string): void {
  extra.set('must-gather.logs', `Error running must-gather collection:\n    ${error}\n\nFalling back\n`);
}

function fire({ extra }: GatheredCluster, alertname: string, severity: string): void {
  const alerts = [{ state: 'firing', labels: { alertname, severity } }];
  extra.set(
    'monitoring/prometheus/rules.json',
    JSON.stringify({ data: { groups: [{ rules: [{ alerts }] }] } }),
  );
}

type Incident = [
  name: string,
  cause: string,
  firstScreen: RegExp,
  change: (cluster: GatheredCluster) => void,
  nodes?: string[],
];

const incidents: Incident[] = [
  [
    'the cluster was off, and every kubelet waits for a certificate',
    'ClusterWasOff',
    /last reported 96 days ago.*NodeCertificates/,
    ({ nodes, list }) => {
      for (const { status } of nodes)
        status.conditions = [{ ...condition('Ready', 'Unknown', 80), lastHeartbeatTime: ago(96 * DAY) }];
      const signerName = 'kubernetes.io/kube-apiserver-client-kubelet';
      list(
        'cluster-scoped-resources/certificates.k8s.io/certificatesigningrequests',
        nodeNames.map((node, index) => ({
          metadata: { name: `csr-${node}`, creationTimestamp: ago(8) },
          spec: { signerName, request: requests[index] },
        })),
      );
    },
  ],
  [
    'a single node is low on disk space, and operators follow',
    'DiskFull',
    /reports DiskPressure.*Effects The operator image-registry is degraded/,
    ({ nodes, operators }) => {
      nodes[0]!.status.conditions.push(condition('DiskPressure', 'True'));
      operators.set('image-registry', [condition('Available', 'False', 15, 'no replicas')]);
    },
    ['solo'],
  ],
  [
    'the runtime creates no pod, so the network plugin is missing too',
    'ContainerRuntimeFailing',
    /layer not known.*Effects etcd on m1 is unhealthy; m1 is not Ready/,
    ({ nodes, pod, extra }) => {
      nodes[1]!.status.conditions = [condition('Ready', 'False', 60, 'container runtime network not ready')];
      pod('etcd', 'm1').status = { conditions: [condition('Ready', 'False')] };
      const line = klog(
        'E',
        '"Failed to create sandbox for pod" err="layer not known" pod="openshift-etcd/etcd-m1"',
      );
      const journal = [56, 57, 58].map(
        (minute) => `Mar 04 09:${minute}:10.1 m1 kubenswrapper[2417]: ${line}`,
      );
      extra.set('host_service_logs/masters/kubelet_service.log', journal.join('\n'));
    },
  ],
  [
    'an update is stuck while the availability of an operator flaps',
    'UpdateStuck',
    /running for 8 h.*blocked by authentication.*i\/o timeout/,
    ({ operators, list }) => {
      operators.set('authentication', [
        condition('Available', 'False', 3, '503'),
        condition('Degraded', 'True', 420, 'dial tcp: i/o timeout'),
      ]);
      const history = [{ version: '4.17.9', state: 'Partial', startedTime: ago(480) }];
      const status = {
        history,
        conditions: [condition('Progressing', 'True'), condition('Failing', 'True', 3, 'not available')],
      };
      list('cluster-scoped-resources/config.openshift.io/clusterversions', [
        { metadata: { name: 'version' }, status },
      ]);
    },
  ],
  [
    'a webhook rejects the collection',
    'AdmissionFailing',
    /labels.example.net fails closed.*no endpoints/,
    (cluster) => failGather(cluster, webhookError),
  ],
  [
    'a webhook fails, and only the API server’s log shows it',
    'AdmissionFailing',
    /no endpoints available/,
    ({ log }) =>
      log(
        'kube-apiserver',
        'm0',
        repeated(klog('W', `Failed calling webhook, failing closed a: ${webhookError}`)),
      ),
  ],
  [
    'a webhook fails, and only events show it',
    'AdmissionFailing',
    /FailedCreate.*no endpoints available/,
    ({ list }) => {
      const event = {
        type: 'Warning',
        reason: 'FailedCreate',
        message: webhookError,
        count: 24,
        lastTimestamp: ago(3),
      };
      list('namespaces/openshift-monitoring/core/events', [
        { ...event, involvedObject: { kind: 'ReplicaSet', name: 'a' } },
      ]);
    },
  ],
  [
    'the etcd disk is slow',
    'EtcdDiskSlow',
    /slow fdatasync \(took 2.5s\)/,
    ({ log }) => log('etcd', 'm0', repeated(slowWrite)),
  ],
  [
    'only an alert shows the slow disk',
    'EtcdDiskSlow',
    /etcdHighFsyncDurations/,
    (cluster) => fire(cluster, 'etcdHighFsyncDurations', 'warning'),
  ],
  [
    'a critical alert has no rule',
    'AlertsFiring',
    /KubeAPIErrorBudgetBurn/,
    (cluster) => fire(cluster, 'KubeAPIErrorBudgetBurn', 'critical'),
  ],
  [
    'certificates expired, and nothing writes a status',
    'ControlPlaneCertificateInvalid',
    /aggregator-client expired 21 days.*No master .*46 days/,
    ({ nodes, list }) => {
      for (const { status } of nodes) status.conditions[0].lastHeartbeatTime = ago(46 * DAY);
      const annotations = {
        'auth.openshift.io/certificate-not-before': ago(51 * DAY),
        'auth.openshift.io/certificate-not-after': ago(21 * DAY),
      };
      const secrets = ['aggregator-client', 'etcd-client-7'].map((name) => ({
        metadata: { name, namespace: 'n', annotations },
      }));
      list('namespaces/openshift-kube-apiserver/core/secrets', secrets);
    },
  ],
  [
    'the kubelets reject the API server',
    'PodLogsUnavailable',
    /fail on m0, m1 and m2.*Unauthorized.*must-gather` failed/,
    (cluster) => {
      failGather(cluster, 'unable to upgrade connection: Unauthorized');
      for (const node of nodeNames)
        for (const component of ['etcd', 'kube-apiserver']) cluster.log(component, node, []);
    },
  ],
  [
    'a clock is off',
    'ClockSkew',
    /clock on m1 is off by 1m34s/,
    ({ log }) =>
      log(
        'etcd',
        'm0',
        repeated(zap('prober found high clock drift', { 'remote-peer-id': 'b', 'clock-drift': '1m34.2s' })),
      ),
  ],
  [
    'an API server rejects a flag',
    'ApiServerUnhealthy',
    /m1 is crash-looping.*12 restarts.*empty names list is not allowed/,
    ({ crash }) =>
      crash(
        'kube-apiserver',
        'm1',
        `${klog('E', '"command failed" err="empty names list is not allowed"')}\n${klog('I', 'Deleting lock file')}`,
      ),
  ],
  [
    'an installer pod gets no network, and the cause ends a long message',
    'OperatorDegraded',
    /timed out waiting for OVS port binding/,
    ({ operators }) =>
      operators.set('kube-apiserver', [
        condition(
          'Degraded',
          'True',
          60,
          `${'failed to add pod: '.repeat(120)}timed out waiting for OVS port binding`,
        ),
      ]),
  ],
  [
    'all controller managers crash, and only their previous logs say why',
    'SignerDown',
    /On every master, the controller manager is crash-looping.*panic: nil map/,
    ({ crash, log }) => {
      for (const node of nodeNames) {
        crash('kube-controller-manager', node, '');
        log(
          'kube-controller-manager',
          node,
          [`${ago(2)} panic: nil map`, `${ago(2)} goroutine 1 [running]:`],
          'previous',
        );
      }
    },
  ],
  [
    'the member of a replaced master was never removed',
    'EtcdMemberWithoutNode',
    /member old .* belongs to no Node.*one more failure causes an outage/,
    ({ members }) =>
      members.push({ ID: 99, name: 'old', peerURLs: ['https://192.0.2.9:2380'], clientURLs: [] }),
  ],
];

async function diagnoseFiles(t: TestContext, files: Files) {
  const { observation, open, etcd, damage } = await readGathered(inDirectory(t, files));
  assert.deepEqual(damage, []);
  const findings = diagnose(observation, open, etcd);
  const cost = { apiCalls: 0, bytes: 0, milliseconds: 1 };
  return { cluster: 'gathered', at: observation.at, findings, cost, ...verdictOf(observation, findings) };
}

for (const [name, cause, firstScreen, change, nodes] of incidents)
  test(`${cause} when ${name}`, async (t) => {
    const cluster = gatheredCluster(nodes);
    change(cluster);
    const result = await diagnoseFiles(t, cluster.files());
    const causes = result.findings.filter((finding) => !finding.cause).map(({ code }) => code);
    assert.deepEqual([result.verdict, causes], ['unhealthy', [cause]]);
    const lines = renderHealth(result, { now: Date.parse(result.at), wide: false, style: plain }).split('\n');
    assert.match(lines.slice(0, 24).join(' ').replaceAll(/\s+/g, ' '), firstScreen);
    assert.deepEqual(
      lines.filter((line) => line.length > 80),
      [],
    );
  });

test('errors that are old or rare, and alerts that always fire, are not faults', async (t) => {
  const cluster = gatheredCluster();
  cluster.log('etcd', 'm0', [...repeated(slowWrite, 20), `${ago(0)} ${slowWrite}`]);
  cluster.log(
    'kube-apiserver',
    'm0',
    repeated(klog('W', `Failed calling webhook, failing closed a: ${webhookError}`), 5),
  );
  fire(cluster, 'AlertmanagerReceiversNotConfigured', 'warning');
  const { verdict, findings } = await diagnoseFiles(t, cluster.files());
  assert.deepEqual([verdict, findings], ['healthy', []]);
});

test('a must-gather with a timestamp and an empty log is inconclusive', async (t) => {
  const { verdict, checks } = await diagnoseFiles(t, [
    ['timestamp', '2025-03-04 10:00:00 +0000 UTC\n'],
    ['image/host_service_logs/masters/kubelet_service.log', ''],
  ]);
  assert.equal(verdict, 'inconclusive');
  assert.ok(checks?.every(({ status }) => status === 'unknown'));
});
