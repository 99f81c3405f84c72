import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { observeNode } from '../../../../activities/cluster/kubelet/observe-kubelet.ts';
import {
  countLine,
  factsOf,
  type KubeletLog,
  timeNear,
} from '../../../../client/must-gather/read/logs/kubelet-log.ts';
import { fakeNode } from '../../../activities/support/fakes/node.ts';

const api = 'Get \\"https://api-int.lab.test:6443/api/v1/nodes/master-1?timeout=10s\\"';
const update = `kubelet_node_status.go:567] "Error updating node status, will retry" err="error getting node \\"master-1\\": ${api}:`;
const pull =
  'remote_image.go:180] "PullImage from image service failed" err="rpc error: code = Unknown desc = pinging container registry mirror.lab.test:5000: Get \\"https://mirror.lab.test:5000/v2/\\":';
/** One line for each signature, plus near misses. */
const lines = [
  'reflector.go:138] Failed to watch *v1.Node: nodes "master-1" is forbidden: User "system:anonymous" cannot list resource "nodes"',
  'bootstrap.go:241] "Unhandled Error" err="unable to read existing bootstrap client config from /var/lib/kubelet/kubeconfig: invalid configuration"',
  'bootstrap.go:266] "Unhandled Error" err="part of the existing bootstrap client certificate in /var/lib/kubelet/kubeconfig is expired: 2026-11-21 17:48:36 +0000 UTC"',
  'run.go:72] "command failed" err="failed to run Kubelet: unable to load bootstrap kubeconfig: stat /etc/kubernetes/kubeconfig: no such file or directory"',
  'certificate_manager.go:596] "Failed while requesting" err="cannot create certificate signing request: Unauthorized"',
  'transport.go:120] "No valid client certificate is found and the server is responsive, exiting." shutdownThreshold="5m0s"',
  'transport.go:125] "No valid client certificate is found but the server is not responsive. A restart may be necessary"',
  'certificate_store.go:300] expected "/var/lib/kubelet/pki/kubelet-client-current.pem" to be a symlink but it is a file',
  'transport.go:147] "Certificate rotation detected, shutting down client connections to start using new credentials"',
  `${update} dial tcp 10.0.0.9:6443: connect: connection refused"`,
  `${update} dial tcp 10.0.0.9:6443: connect: no route to host"`,
  `${update} dial tcp: lookup api-int.lab.test on 10.0.0.2:53: no such host"`,
  `${update} net/http: request canceled (Client.Timeout exceeded while awaiting headers)"`,
  `${update} write tcp 10.0.0.5:48714->10.0.0.9:6443: use of closed network connection"`,
  `${update} tls: failed to verify certificate: x509: certificate signed by unknown authority"`,
  `${pull} tls: failed to verify certificate: x509: certificate signed by unknown authority"`,
  `${pull} dial tcp 10.1.2.3:5000: connect: connection refused"`,
  'prober.go:107] "Probe failed" probeType="Readiness" output="Get \\"https://10.0.0.5:9980/readyz\\": dial tcp 10.0.0.5:9980: connect: connection refused"',
];
const entry = (host: string, time: string, what = lines[0]!) =>
  `${time}.000001 ${host} hyperkube[1]: ${klog(what)}`;
const now = Date.parse('2026-11-10T15:00:00Z');
const klog = (line: string) => `E1110 14:17:44.067083    2296 ${line}`;

function logsOf(journal: string[]): Map<string, KubeletLog> {
  const logs = new Map<string, KubeletLog>();
  for (const line of journal) countLine(logs, line);
  return logs;
}

describe('a kubelet log in a must-gather', () => {
  it('yields the same counts as a live node observation', async (t) => {
    const node = fakeNode(t);
    node.write('fake/journal', `${lines.map(klog).join('\n')}\n`);
    const { journal, apiFaults } = (await observeNode(node.transport, 'master-1', {})).kubelet;
    const logs = logsOf(
      lines.map((line) => `Nov 10 14:17:44.067767 master-1 kubenswrapper[2296]: ${klog(line)}`),
    );
    const counted = factsOf(logs.get('master-1')!, now);
    assert.deepEqual(counted.journal, journal);
    assert.deepEqual(counted.apiFaults, apiFaults);
  });

  it('is counted per master when all masters share one file', () => {
    const logs = logsOf([
      entry('a', 'Nov 10 14:00:01'),
      entry('b', 'Nov 10 14:10:00'),
      entry('a', 'Nov 10 14:10:01'),
      entry('a', 'Nov 10 14:16:01'),
    ]);
    const counts = [...logs].map(([host, log]) => [host, factsOf(log, now).journal.anonymousForbidden]);
    assert.deepEqual(counts, [
      ['a', 2],
      ['b', 1],
    ]);
  });

  it('distinguishes a pod that is still failing from one that failed briefly', () => {
    const probe =
      'prober.go:107] "Probe failed" probeType="Readiness" pod="openshift-etcd/etcd-guard-a" containerName="guard" output="Get \\"https://10.0.0.5:9980/readyz\\": dial tcp 10.0.0.5:9980: connect: connection refused"';
    const crash =
      'pod_workers.go:1300] "Error syncing pod, skipping" err="failed to \\"StartContainer\\" for \\"c\\" with CrashLoopBackOff: \\"back-off 5m0s\\"" pod="openshift-dns/dns-x" podUID=1';
    const log = logsOf([
      entry('a', 'Nov 10 14:17:44', probe),
      entry('a', 'Nov 10 14:17:49', probe),
      entry('a', 'Nov 10 14:21:24', crash),
    ]).get('a')!;
    assert.deepEqual(
      factsOf(log, now).failingPods?.map(({ pod, times, lastAt, goesOn }) => [pod, times, lastAt, goesOn]),
      [
        ['openshift-etcd/etcd-guard-a', 2, '2026-11-10T14:17:00.000Z', false],
        ['openshift-dns/dns-x', 1, '2026-11-10T14:21:00.000Z', true],
      ],
    );
  });

  it('is ordered correctly across New Year', () => {
    const log = logsOf([
      entry('a', 'Jan 01 00:05:00'),
      entry('a', 'Dec 31 12:00:00'),
      entry('a', 'Dec 31 23:58:00'),
    ]).get('a')!;
    assert.equal(log.newest, '01-01 00:05');
    assert.equal(factsOf(log, now).journal.anonymousForbidden, 2);
    const near = (iso: string) => new Date(timeNear(log.newest, Date.parse(iso))).toISOString();
    assert.equal(near('2023-12-31T23:00:00Z'), '2024-01-01T00:05:00.000Z');
    assert.equal(near('2024-01-01T01:00:00Z'), '2024-01-01T00:05:00.000Z');
  });
});
