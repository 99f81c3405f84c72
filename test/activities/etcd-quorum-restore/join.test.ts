import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseHost } from '../../../activities/cluster/etcd/parse/host.ts';
import type { NodeTransport } from '../../../activities/connections/node/transport.ts';
import { admitNext } from '../../../activities/etcd-quorum-restore/admit.ts';
import { noteLoss } from '../../../activities/etcd-quorum-restore/list-lost-changes.ts';
import { inspected, quorumPlan } from '../../support/etcd/quorum.ts';
import { members } from '../support/etcd/etcdctl-output.ts';
import { containersOf } from '../support/etcd/node.ts';
import { clusterWith } from '../support/fakes/node.ts';
import { stubTransport } from '../support/stub-transport.ts';
import { manifest, preparedMaster } from './master.ts';

const { pins: params } = quorumPlan(inspected('runs', 'lost', 'lost'));
const contextWith = (transport: NodeTransport) => ({
  cluster: clusterWith('master-1'),
  transport,
  pins: params,
  signal: new AbortController().signal,
});

describe('a master that joins a restored cluster', { concurrency: 3 }, () => {
  for (const [current, target, label] of [
    ['3', '0', '3'],
    ['4', '0', '4'],
    ['3', '4', '4'],
    ['2', '3', '2'],
  ] as const) {
    it(`labels revision 4 as ${label} if the restored data has ${current} with target ${target}`, async (t) => {
      const master = preparedMaster(t);
      const pod = JSON.stringify({ kind: 'Pod', metadata: { labels: { revision: '4' } } });
      master.write(manifest, pod);
      master.write('etc/kubernetes/static-pod-resources/etcd-pod-4/etcd-pod.yaml', pod);
      master.write('etc/kubernetes/static-pod-resources/etcd-pod-3/etcd-pod.yaml', 'another');
      await master.run(['fence-etcd.sh', '1000']);
      await master.run(['release-etcd.sh', current, target]);
      assert.equal(JSON.parse(master.read(manifest)).metadata.labels.revision, label);
      assert.equal(parseHost(await master.run(['observe-etcd.sh'])).manifest.state, 'present');
    });
  }

  it('resets the restart backoff and reports the last error, unless etcd is running', async (t) => {
    const master = preparedMaster(t);
    containersOf(master, { etcd: 'RUNNING', before: 1 });
    await master.run(['release-etcd.sh']);
    assert.deepEqual(master.calls(), []);
    master.write('fake/containers.json', master.read('fake/containers.json').replaceAll('RUNNING', 'EXITED'));
    master.write('fake/logs/stranger', 'no local cluster ID\n');
    assert.equal((await master.run(['release-etcd.sh']))['lastError'], 'no local cluster ID');
    assert.deepEqual(master.calls(), ['crictl rm etcd-0', 'crictl rm etcd-1', 'crictl rm stranger']);
  });

  it('waits until the operator has renewed its Lease in the restored cluster', async (t) => {
    const master = preparedMaster(t);
    const { raisedTo } = params.restore!;
    for (const [renewedAt, inactive] of [
      [80_000, true],
      [raisedTo + 5, undefined],
    ] as const) {
      const calls = new Set<string>();
      const transport = stubTransport(async (call) => {
        calls.add([call.script, ...call.args!].join(' '));
        if (call.script === 'survey-etcd.sh') return master.transport.run(call);
        return { members, operatorLease: String(renewedAt), podRevisions: 'master-0 4 0\nmaster-1 3 4' };
      });
      assert.equal((await admitNext(contextWith(transport), ['master-1'])).operatorInactive, inactive);
      assert.equal(calls.has('wake-control-plane.sh master-2'), inactive === true);
      assert.ok(calls.has('release-etcd.sh master-1 3 4'));
    }
  });
});

it('the list of lost changes is marked incomplete if the audit logs start after the restored data', async (t) => {
  const master = preparedMaster(t);
  master.write('var/log/kube-apiserver/audit.log', '{"stageTimestamp":"2026-11-22T08:30:00.000000Z"}\n');
  assert.match(
    (await noteLoss(contextWith(master.transport))).sentence,
    /incomplete: the audit logs start on master-1 at 2026-11-22 08:30:00/,
  );
  master.write('var/log/kube-apiserver/audit-1.log', '{"stageTimestamp":"2026-11-22T07:00:00.000000Z"}\n');
  assert.doesNotMatch((await noteLoss(contextWith(master.transport))).sentence, /incomplete/);
});
