import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { decimalId } from '../../../../domain/cluster/etcd/member-id.ts';
import { type NodeScriptName, nodeScripts } from '../../../../domain/run/node-scripts.ts';
import { fullEtcd } from '../../support/fakes/full-etcd.ts';
import { etcdParameters, fakeMasters, memberIds, peerOf } from '../../support/fakes/masters.ts';
import { fakeNode, type FakeNode } from '../../support/fakes/node.ts';
import { fakeCommand } from '../../support/refused-script.ts';

const node = 'master-0';
const [cluster, own, target] = [etcdParameters().clusterId, memberIds[node]!, memberIds['master-2']!].map(
  decimalId,
);
const newPeer = 'https://10.0.0.99:2380';
const quarantine = 'var/lib/etcd-quarantine-run';
const runDirectory = 'var/lib/etcd-recovery/run';
const manifest = 'etc/kubernetes/manifests/etcd-pod.yaml';

function run(on: FakeNode, command: string) {
  const [script, ...args] = command.split(' ');
  return on.transport.run({ node, script: script as NodeScriptName, runId: 'run', args: [node, ...args] });
}

const add = `add-learner.sh ${cluster} add ${newPeer}`;
const change = (how: string, from = peerOf('master-2'), member = target) =>
  `change-member.sh ${cluster} ${own} ${how} ${member} ${from}`;
const [compact, defragment, disarm, snapshot] = ['compact', 'defragment', 'disarm', 'snapshot'].map(
  (name) => `${name}-etcd.sh ${cluster} ${own} 1 1`,
) as [string, string, string, string];
const throughMember = [change('remove'), compact, defragment, disarm, snapshot];
const movingData = ['quarantine-etcd.sh', 'fence-etcd.sh 1', 'start-etcd.sh /old'];
const quarantined = { [`${quarantine}/member/wal/0.wal`]: 'old' };
const prepared = { [`${quarantine}/restored/member/wal/0.wal`]: 'new' };
/** `mv -n` succeeds without moving anything if the target has appeared. */
const skipsMove = 'mv() { [[ $2 == */member ]] || command mv "$@"; }';
const whileStopping = (code: string) => ({ 'fake/die': `sleep() { ${code}; }` });

/** The refusal, the commands that must give it, and the files that differ from the approved state. */
const cases: [error: RegExp, commands: string[], files?: Record<string, string>][] = [
  [
    /run was aborted/,
    [add, ...throughMember, ...movingData, 'release-etcd.sh', 'note-loss.sh 1'],
    { [`${runDirectory}/aborted`]: '' },
  ],
  [/has held the lock/, [add, ...throughMember, 'fence-etcd.sh 1'], { 'fake/die': 'flock() { return 1; }' }],
  [/belongs to cluster 5,/, [add, ...throughMember], { 'fake/etcd/cluster': '5' }],
  [/the local member is 5,/, throughMember, { 'fake/member': '5' }],
  [/could not get the member list/, [add], { 'fake/member-silent': '' }],
  [/members in an unknown format/, [change('remove')], { 'fake/stale': '' }],
  [/not a valid peer URL/, [`${add}"`]],
  [/valid membership change/, [add.replace(' add ', ' remove '), change('add')]],
  [/through itself/, [change('remove', peerOf(node), own)]],
  [/has the peer URLs/, [change('remove', newPeer), `${change('remove', newPeer)} ${peerOf('master-2')}`]],
  [/is no longer listed/, [change('update', newPeer, '5')]],
  [/restart it before/, [compact, defragment, disarm], { 'var/lib/etcd/member/snap/db.tmp.1': '' }],
  [/database directory/, [compact], { 'fake/die': 'find() { return 1; }' }],
  [/currently being defragmented/, [compact], { 'fake/space/inflight': '1' }],
  [/could not read the revision/, [compact], { 'fake/revision': '0' }],
  [/defragmentation needs/, [defragment], { 'fake/full': '' }],
  [/not valid sizes/, [`${defragment}x`]],
  [/would be raised again/, [disarm]],
  [/not a valid revision/, [snapshot.replace(/1 1$/, 'x')]],
  [/snapshot.db does not exist/, ['stream-snapshot.sh a']],
  [
    /not the verified snapshot/,
    ['stream-snapshot.sh a'],
    { [`${runDirectory}/snapshot.db`]: '', [`${runDirectory}/snapshot.record`]: 'sha256=b' },
  ],
  [/has not restored etcd/, [`promote-learner.sh 0 nobody ${newPeer}`]],
  [
    /separate file system/,
    [...movingData, 'restore-etcd.sh all'],
    { ...quarantined, 'fake/die': 'mountpoint() { [[ $2 == */member ]]; }' },
  ],
  [/does not match the original/, ['quarantine-etcd.sh'], { 'fake/die': 'cp() { : >"$3"; }; ln() { :; }' }],
  [
    /was recreated/,
    ['fence-etcd.sh 1'],
    whileStopping(`[ "$quiet" != 9 ] || cp "$SAVED_MANIFEST" "$ETCD_MANIFEST"; container::list() { :; }`),
  ],
  [/no restored data/, ['start-etcd.sh restored']],
  [/has reappeared/, ['start-etcd.sh restored'], prepared],
  [/there is other data/, ['unfence-etcd.sh'], quarantined],
  [/there is new data/, ['restore-etcd.sh all'], quarantined],
  [/member was not moved/, ['quarantine-etcd.sh'], { 'fake/die': skipsMove }],
  [
    /restarted during defragmentation/,
    [defragment],
    { 'run/control-plane-recovery/defragment-run': 'older' },
  ],
  [/not a valid phase/, ['join-etcd.sh other']],
  [/number of seconds/, ['measure-etcd.sh objects x']],
  [/restore scope/, ['restore-etcd.sh some']],
];

async function assertRefused(t: TestContext, [error, commands, files = {}]: (typeof cases)[number]) {
  const { masters } = fullEtcd(t);
  const on = masters.of(node);
  for (const [path, content] of Object.entries(files)) on.write(path, content);
  const state = () => [
    masters.members(),
    ...[manifest, 'var/lib/etcd/member/wal/0.wal', 'fake/etcd/alarm'].map((path) => on.read(path)),
  ];
  const before = state();
  for (const command of commands) await assert.rejects(run(on, command), error, command);
  assert.deepEqual([state(), on.calls().filter((call) => call.startsWith('exec '))], [before, []]);
}

describe('the checks immediately before a change to etcd', { concurrency: 4 }, () => {
  for (const one of cases) it(`changes nothing: ${one[0].source}`, (t) => assertRefused(t, one));

  it('adds and promotes a learner once', async (t) => {
    const on = fakeMasters(t).of(node);
    const results = [];
    for (const how of ['add', 'add', 'promote', 'promote']) {
      const { changed, role } = await run(on, add.replace(' add ', ` ${how} `));
      results.push(`${changed} ${role}`);
    }
    assert.deepEqual(results, ['yes learner', 'no learner', 'yes voter', 'no voter']);
  });

  it('keeps the old data in quarantine if etcd writes new data while it is being stopped', async (t) => {
    const on = fakeMasters(t).of(node);
    await run(on, 'quarantine-etcd.sh');
    on.write('fake/die', 'sleep() { mkdir -p "$MEMBER_DIR"; }');
    await assert.rejects(run(on, 'restore-etcd.sh all'), /has written new data/);
    assert.ok(on.has(`${quarantine}/member/wal/0.wal`) && on.has(manifest));
  });

  it('ends a task that keeps containerd from removing the etcd pod', async (t) => {
    const on = fakeMasters(t).of(node);
    const task = 'c7'.repeat(32);
    on.write('fake/leaked-task', task);
    fakeCommand(on, 'ctr', `[ "$6" = ${task} ] && rm "$CPR_ROOT/fake/leaked-task"`);
    assert.equal((await run(on, 'fence-etcd.sh 1'))['data'], 'moved');
  });

  it('reports no success while the data or the manifest is not back', async (t) => {
    const on = fakeMasters(t).of(node);
    await run(on, 'quarantine-etcd.sh');
    on.write('fake/die', skipsMove);
    await assert.rejects(run(on, 'restore-etcd.sh all'), /member was not restored/);
    for (const path of [manifest, `${quarantine}/etcd-pod.yaml`, `${quarantine}/member`]) on.remove(path);
    for (const scope of ['manifest', 'all'])
      await assert.rejects(run(on, `restore-etcd.sh ${scope}`), /no copy to restore/);
    on.remove(`${runDirectory}/aborted`);
    await assert.rejects(run(on, 'start-etcd.sh /var/lib/etcd/member'), /no manifest was found/);
  });

  it('runs no etcd script on a machine with another name', async (t) => {
    const on = fakeNode(t, node);
    on.unit({ Environment: 'KUBELET_NODE_NAME=other' });
    for (const script of nodeScripts.filter((name) =>
      /etcd|member|learner|snapshot|prepare|backup|loss|wake|compare/.test(name),
    )) {
      const first = script === 'restore-etcd.sh' ? 'all' : '1';
      await assert.rejects(run(on, `${script} ${first} 1 1 1 1 1 1 1 1`), /is named 'other'/, script);
    }
  });
});
