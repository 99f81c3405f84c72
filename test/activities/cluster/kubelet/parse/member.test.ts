import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { observeNode } from '../../../../../activities/cluster/kubelet/observe-kubelet.ts';
import { fakeNode, type FakeNode } from '../../../support/fakes/node.ts';

/** Responses from the JSON gateway of etcd 3.5.16. */
const header = {
  cluster_id: '14841639068965178418',
  member_id: '10276657743932975437',
  revision: '5918',
  raft_term: '4',
};
const responses: Record<string, object> = {
  status: {
    header,
    version: '3.5.16',
    dbSize: '5242880',
    leader: '10276657743932975437',
    raftIndex: '6040',
    raftTerm: '4',
    raftAppliedIndex: '6040',
    dbSizeInUse: '2097152',
  },
  list: {
    header,
    members: [
      {
        ID: '10276657743932975437',
        name: 'master-1',
        peerURLs: ['https://10.0.0.12:2380'],
        clientURLs: ['https://10.0.0.12:2379'],
      },
      { ID: '10276657743932975438', peerURLs: ['https://10.0.0.13:2380'], isLearner: true },
    ],
  },
  alarm: { header, alarms: [{ memberID: '10276657743932975438', alarm: 'NOSPACE' }] },
  range: { header },
};

function withMember(t: TestContext, change: Record<string, object | undefined> = {}, port = 2379): FakeNode {
  const node = fakeNode(t);
  const certificates = 'etc/kubernetes/static-pod-resources/etcd-certs';
  node.write(`${certificates}/configmaps/etcd-all-bundles/server-ca-bundle.crt`, 'authorities');
  for (const half of ['crt', 'key'])
    node.write(`${certificates}/secrets/etcd-all-certs/etcd-peer-master-1.${half}`, half);
  for (const [name, answer] of Object.entries({ ...responses, ...change }))
    if (answer) node.write(`fake/http-${port}/${name}`, JSON.stringify(answer));
  return node;
}

async function memberOf(node: FakeNode) {
  const { member } = await observeNode(node.transport, 'master-1', {});
  assert.ok(member);
  return member;
}

describe('the etcd member on a master', { concurrency: 4 }, () => {
  it('reports its identity and member list without losing ID precision', async (t) => {
    const { self, status, members, alarms, read, reach } = await memberOf(withMember(t));
    assert.deepEqual(self.known && self.value, {
      clusterId: 'cdf818194e3a8c32',
      memberId: '8e9e05c52164694d',
    });
    assert.deepEqual(status.known && status.value, {
      version: '3.5.16',
      leader: '8e9e05c52164694d',
      raftTerm: 4,
      raftIndex: 6040,
      raftAppliedIndex: 6040,
      revision: 5918,
      dbSizeBytes: 5_242_880,
      dbInUseBytes: 2_097_152,
      learner: false,
      errors: [],
    });
    assert.deepEqual(members.known && members.value.map(({ id, name, learner }) => [id, name, learner]), [
      ['8e9e05c52164694d', 'master-1', false],
      ['8e9e05c52164694e', '', true],
    ]);
    assert.deepEqual(alarms.known && alarms.value, [{ memberId: '8e9e05c52164694e', type: 'NOSPACE' }]);
    assert.deepEqual(read.known && read.value.healthy, true);
    assert.equal(reach.known, false);
  });

  it('is queried on the HTTP port from its manifest', async (t) => {
    const node = withMember(t, {}, 2381);
    assert.equal((await memberOf(node)).status.known, false);
    const command = 'exec etcd --listen-client-http-urls=https://0.0.0.0:2381 --metrics=extensive';
    node.write('etc/kubernetes/manifests/etcd-pod.yaml', JSON.stringify({ kind: 'Pod', command }));
    assert.equal((await memberOf(node)).status.known, true);
  });

  it('reports the error and no member list without quorum', async (t) => {
    const node = withMember(t);
    const error = {
      error: 'etcdserver: request timed out',
      message: 'etcdserver: request timed out',
      code: 14,
    };
    for (const name of ['list', 'range']) node.write(`fake/http-2379/${name}`, JSON.stringify(error));
    node.write('fake/http-2379/code', '503');
    const { members, read } = await memberOf(node);
    assert.equal(!members.known && members.why, 'etcdserver: request timed out');
    assert.deepEqual(read.known && read.value, { healthy: false, detail: 'etcdserver: request timed out' });
  });

  it('fails the linearizable read on a timeout, and leaves it unknown on a refused connection', async (t) => {
    const node = withMember(t);
    node.write('fake/hangs-2379', '');
    const unresponsive = await memberOf(node);
    assert.deepEqual(unresponsive.read.known && unresponsive.read.value, {
      healthy: false,
      detail: 'timed out',
    });
    assert.equal(unresponsive.status.known, false);
    const unreachable = await memberOf(withMember(t, {}, 1));
    assert.equal(!unreachable.read.known && unreachable.read.why, 'connection refused');
  });

  it('is unknown without a client certificate', async (t) => {
    const { self, read } = await memberOf(fakeNode(t));
    assert.match(!self.known ? self.why : '', /no etcd certificate/);
    assert.equal(read.known, false);
  });
});
