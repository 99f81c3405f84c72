import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import { joinMember } from '../../../activities/cluster/etcd/join-member.ts';
import { addMembers } from '../../../activities/etcd-quorum-restore/add-members.ts';
import { fenceOldMember } from '../../../activities/etcd-quorum-restore/old-members.ts';
import {
  fenceMasters,
  prepareRestore,
  startQuorum,
} from '../../../activities/etcd-quorum-restore/restore.ts';
import { callMember, measureIdleMembers } from '../../../activities/etcd-space/members.ts';
import { inspected, quorumPlan } from '../../support/etcd/quorum.ts';
import { members } from '../support/etcd/etcdctl-output.ts';
import { fails } from '../support/failures.ts';
import { fullEtcd, spaceParameters } from '../support/fakes/full-etcd.ts';
import { clusterWith } from '../support/fakes/node.ts';
import { stubTransport } from '../support/stub-transport.ts';

const fenced = {
  uptime: '9000',
  kubelet: 'yes',
  unmounted: 'no',
  listening: 'no',
  apiServer: 'yes',
  installed: 'yes',
  manifest: 'held',
  run: 'open',
  restoredAt: '',
  peers: '',
  member: 'asked',
  'member.status.code': '000 exit 7',
};
const withLeader = {
  'member.status.code': '200 exit 0',
  'member.status.body': '{"header":{"cluster_id":"178","member_id":"8"},"leader":"8"}',
};

/** The survey returns `state`, and the other scripts return `results` in turn. `changes`: their command lines. */
function restoreOn(t: TestContext, state: object, ...results: Record<string, string>[]) {
  const changes: string[] = [];
  const transport = stubTransport(async ({ script, args = [] }) => {
    if (script === 'survey-etcd.sh') return { ...fenced, ...state };
    changes.push([script, ...args].join(' '));
    return results.shift() ?? {};
  });
  const { pins: params } = quorumPlan(inspected('runs', 'lost', 'lost'));
  return { cluster: clusterWith('master-0'), transport, signal: t.signal, pins: params, changes };
}

test('the activities of a restore inspect the masters again before they change anything', async (t) => {
  const [recovered, listening, ready] = [
    restoreOn(t, withLeader),
    restoreOn(t, { listening: 'yes' }),
    restoreOn(t, {}),
  ];
  await assert.rejects(fenceMasters(recovered), fails('PreconditionFailed', /has a leader/));
  await assert.rejects(startQuorum(listening), fails('PreconditionFailed', /data again/));
  const started = restoreOn(t, { run: 'started' });
  assert.equal((await fenceMasters(started)).changed, false);
  delete started.pins.restore;
  await assert.rejects(prepareRestore(started), fails('PreconditionFailed', /no data to restore/));
  assert.deepEqual(
    [recovered, listening, started].flatMap(({ changes }) => changes),
    [],
  );
  await startQuorum(ready);
  assert.deepEqual(ready.changes, ['start-etcd.sh master-0 restored']);
});

test('a returning master is fenced only while the cluster that this run restored is serving', async (t) => {
  for (const state of [withLeader, { run: 'started' }])
    await assert.rejects(fenceOldMember(restoreOn(t, state), 'master-1'), /no cluster restored by run/);
  const serving = restoreOn(t, { ...withLeader, run: 'started' });
  await fenceOldMember(serving, 'master-1');
  assert.deepEqual(serving.changes, ['fence-etcd.sh master-1 0 b2']);
});

test('a master joins only with a known peer URL, and as a learner that stays listed', async (t) => {
  await assert.rejects(
    addMembers(restoreOn(t, {}, { members }), ['master-1']),
    /no etcd manifest with a peer URL/,
  );
  const join = { runId: 'r', clusterId: 'b2', through: 'master-0', node: 'master-1', peerUrl: 'https://a:1' };
  await assert.rejects(joinMember(restoreOn(t, {}, { role: 'absent' }), join), /did not add a learner/);
  const removed = restoreOn(t, {}, { role: 'learner' }, {}, { role: 'absent' });
  await assert.rejects(joinMember(removed, join), fails('PreconditionFailed', /removed outside/));
});

test('space is freed only on the approved members of the approved cluster', async (t) => {
  const { access } = fullEtcd(t);
  assert.throws(
    () => callMember(access, spaceParameters(), 'other', ['disarm-etcd.sh'], 1),
    /plan has no member/,
  );
  for (const change of [{ clusterId: 'b2' }, { members: [{ node: 'master-0', memberId: 'b2' }] }])
    await assert.rejects(
      measureIdleMembers(access, { ...spaceParameters(), ...change }),
      fails('PreconditionFailed', /b2/),
    );
});
