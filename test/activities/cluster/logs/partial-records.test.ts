import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { observeHost } from '../../../../activities/cluster/host/observe-host.ts';
import { type FakeNode, fakeNode } from '../../support/fakes/node.ts';

const logOf = (component: string) => `var/log/pods/kube-system_${component}-master-1_0/${component}/0.log`;

/** The time is far ahead, so that the records are always recent. */
function writeLog(node: FakeNode, component: string, records: string[]): void {
  node.write(logOf(component), records.map((record) => `2200-01-01T00:00:00Z ${record}\n`).join(''));
}

async function programsOn(t: TestContext, node: FakeNode) {
  const { programs } = await observeHost(node.transport, 'master-1', { signal: t.signal, timeoutMs: 60_000 });
  return programs;
}

const frame = ['P main.open', 'P (', 'P 0xc0001', 'P , ', 'P 0x2', 'F )'].map((part) => `stderr ${part}`);

/** Go writes a panic and its stack trace in small pieces, and CRI-O stores each piece that it reads as a record. */
const panic = [
  'stderr P panic: ',
  'stdout F unrelated',
  'stderr P invalid freelist page: 0,',
  'stderr P  page type is unknown<00>',
  'stderr F ',
  ...Array.from({ length: 60 }, () => frame).flat(),
];
const reason = 'panic: invalid freelist page: 0, page type is unknown<00>';

describe('a line that the container runtime stored as several records', { concurrency: 2 }, () => {
  it('explains the exit of a container', async (t) => {
    const node = fakeNode(t);
    const container = {
      id: 'a1',
      labels: { 'io.kubernetes.pod.name': 'etcd-master-1', 'io.kubernetes.pod.namespace': 'kube-system' },
      state: 'CONTAINER_EXITED',
      createdAt: '1',
      metadata: { name: 'etcd', attempt: 1 },
    };
    node.write('fake/containers.json', JSON.stringify({ containers: [container] }));
    const status = { id: 'a1', exitCode: 2, logPath: `/${logOf('etcd')}` };
    node.write('fake/inspect/a1', JSON.stringify({ status }));
    writeLog(node, 'etcd', panic);
    const { containers } = await programsOn(t, node);
    assert.deepEqual(
      containers?.map(({ lastExit }) => lastExit?.error),
      [reason],
    );
  });

  it('explains a crash while the runtime is down, also if the line has no end', async (t) => {
    const node = fakeNode(t);
    node.write('fake/runtime', 'refused');
    writeLog(node, 'etcd', panic);
    writeLog(node, 'kube-scheduler', ['stderr P fatal error: ', 'stderr P out of memory']);
    const { fatalErrors } = await programsOn(t, node);
    assert.deepEqual(fatalErrors, { etcd: reason, 'kube-scheduler': 'fatal error: out of memory' });
  });

  it('is one recent error of the component that logged it', async (t) => {
    const node = fakeNode(t);
    writeLog(node, 'etcd', [
      'stderr P {"level":"warn","msg":"slow fda',
      'stderr F tasync","took":"2s"}',
      'stderr P {"level":"info"',
    ]);
    writeLog(node, 'kube-apiserver', [
      'stderr P E01',
      'stderr F 01 00:00:00.000000 1 run.go:72] "failed" err="refused"',
    ]);
    const { errors } = await programsOn(t, node);
    assert.deepEqual(
      errors.map(({ program, message }) => [program, message]),
      [
        ['etcd', 'slow fdatasync (took 2s)'],
        ['kube-apiserver', 'failed: refused'],
      ],
    );
  });
});
