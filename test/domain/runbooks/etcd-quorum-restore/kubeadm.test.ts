import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type EtcdNodeState,
  mayReadEmptyCluster,
} from '../../../../domain/runbooks/etcd-quorum-restore/inspection.ts';
import { joining } from '../../../../domain/runbooks/etcd-quorum-restore/plan/parameters.ts';
import { summaryOfQuorumPlan } from '../../../../domain/runbooks/etcd-quorum-restore/plan/summary.ts';
import { checkBeforeFence } from '../../../../domain/runbooks/etcd-quorum-restore/preflight/before-change.ts';
import { quorumSteps } from '../../../../domain/runbooks/etcd-quorum-restore/steps/index.ts';
import {
  decideQuorum,
  inspected,
  inspectedOnKubeadm,
  on,
  quorumPlan,
  snapshotFile,
} from '../../../support/etcd/quorum.ts';

const adding = ({ pins: params }: ReturnType<typeof quorumPlan>) =>
  ['join-etcd.sh', 'add-learner.sh', 'release-etcd.sh'].filter((name) => name in params.scripts);
const outage = () => inspectedOnKubeadm('lost', 'runs', 'corrupt');

test('the run adds the members itself, and no text mentions what only OpenShift has', () => {
  const plan = quorumPlan(outage());
  assert.deepEqual(
    plan.steps.map(({ id }) => id),
    [
      'prepare',
      'note-loss',
      'fence',
      'restore',
      'api',
      'add-members',
      'verify-serving',
      'verify',
      'verify-platform',
    ],
  );
  const advice = quorumSteps.filter(({ id }) => id !== 'join').map((step) => step.advice?.(plan, ''));
  assert.doesNotMatch(
    JSON.stringify([plan, summaryOfQuorumPlan(plan), advice]),
    /operator|openshift|MachineHealth|etcd-pod|OVN/i,
  );
});

test('an approval covers the scripts that add members on its own platform only, even if only the guard adds them', () => {
  const off = { off: ['master-1', 'master-2'] };
  assert.deepEqual(adding(quorumPlan(inspectedOnKubeadm('runs', 'off', 'off'), off)), [
    'join-etcd.sh',
    'add-learner.sh',
  ]);
  assert.deepEqual(adding(quorumPlan(inspected('runs', 'off', 'off'), off)), ['release-etcd.sh']);
});

test('a custom data directory and peer port are used and shown', () => {
  const inspection = outage();
  const survivor = on(inspection, 1);
  survivor.directories[0]!.path = survivor.memberDirectory = '/data/etcd/member';
  survivor.host!.data.path = '/data/etcd';
  on(inspection, 2).peerUrl = 'https://10.78.0.13:12380';
  const { pins: params, steps } = quorumPlan(inspection);
  assert.deepEqual(
    [params.restore?.source.way, params.restore?.source.path],
    ['survivor', '/data/etcd/member'],
  );
  const shown = JSON.stringify(steps);
  assert.match(
    shown,
    /\/data\/etcd\/member and the etcd manifest on master-1[^}]*in \/data\/etcd.quarantine-/,
  );
  assert.match(shown, /a voter at https:\/\/10.78.0.13:12380/);
});

test('a member that leads an empty cluster is fenced, and its writes are declared lost', () => {
  const inspection = outage();
  Object.assign(on(inspection, 0), { leadsEmptyCluster: true, listening: true });
  const { pins: params, residualRisk } = quorumPlan(inspection);
  assert.deepEqual([params.first, params.fenced], ['master-1', ['master-0', 'master-2', 'master-1']]);
  assert.match(residualRisk.join(), /master-0.*empty cluster/);
});

test('an API read may come from an empty cluster only if every master was inspected', () => {
  assert.equal(mayReadEmptyCluster(outage().masters), false);
  for (const third of ['corrupt', 'off'] as const) {
    const inspection = inspectedOnKubeadm('lost', 'runs', third);
    on(inspection, 0).leadsEmptyCluster = true;
    assert.equal(mayReadEmptyCluster(inspection.masters), third === 'corrupt');
  }
});

test('a snapshot of an empty cluster is never a source', () => {
  const inspection = inspectedOnKubeadm('corrupt');
  on(inspection, 0).snapshots = [
    snapshotFile({ path: '/new.db', revision: 90_000, empty: true }),
    snapshotFile({ path: '/old.db' }),
  ];
  assert.equal(quorumPlan(inspection).pins.restore?.source.path, '/old.db');
});

test('when old members are started, a master without data is fenced too, because it would start by itself', () => {
  const { pins: params } = quorumPlan(inspectedOnKubeadm('lost', 'runs', 'stopped'), {
    intact: ['master-2'],
  });
  assert.deepEqual([params.restore, params.fenced], [undefined, ['master-0']]);
});

test('a master whose kubelet has no certificate joins during the run, because no operator waits for its pod', () => {
  const inspection = outage();
  on(inspection, 2).unauthenticated = true;
  assert.deepEqual(joining(quorumPlan(inspection).pins), ['master-0', 'master-2']);
});

test('the plan warns of an unfinished upgrade', () => {
  const inspection = outage();
  assert.doesNotMatch(quorumPlan(inspection).residualRisk.join(), /upgrade/);
  on(inspection, 2).images = 'older';
  assert.match(quorumPlan(inspection).residualRisk.join(), /upgrade/);
});

test('a member outside the inventory stops the run only while it is running', () => {
  const inspection = outage();
  const peer = { host: '10.78.0.99', port: 'refused' as const };
  on(inspection, 2).otherPeers = [peer];
  const { pins: params } = quorumPlan(inspection);
  Object.assign(peer, { port: 'open' });
  assert.match(checkBeforeFence(inspection, params) ?? '', /running at 10.78.0.99/);
});

const edits: [because: RegExp, edit: (master: EtcdNodeState) => unknown][] = [
  [/--force-new-cluster/, (master) => (master.forcesNewCluster = true)],
  [/--wal-dir/, (master) => (master.host!.data.walDirectory = '/wal')],
  [/inspected: denied/, (master) => Object.assign(master.host!.data, { state: 'unknown', error: 'denied' })],
  [/HTTP 403/, (master) => (master.probeError = 'HTTP 403')],
  [/no etcd manifest/, (master) => (master.installed = false)],
  [/valid pod/, (master) => (master.host!.manifest.state = 'unparsable')],
  [/--initial-advertise-peer-urls/, (master) => delete master.peerUrl],
  [/old address/, (master) => (master.host!.missingAddress = '10.78.0.99')],
  [/kube-apiserver.yaml is not in/, (master) => (master.hasApiServer = false)],
];

for (const [because, edit] of edits)
  test(`an edited manifest is refused as MasterUnfit: ${because.source}`, () => {
    const inspection = outage();
    edit(on(inspection, 2));
    const verdict = decideQuorum(inspection);
    assert.equal(verdict.kind === 'refuse' && verdict.reason, 'MasterUnfit');
    assert.match(verdict.because, because);
  });

test('a WAL in an unknown format is restored only if chosen, and the plan makes no claim about the loss', () => {
  const inspection = inspectedOnKubeadm('stopped', 'stopped', 'lost');
  const directory = on(inspection, 1).directories[0]!;
  Object.assign(directory, { unknownFormat: { clusterId: directory.log!.clusterId }, log: undefined });
  const refused = decideQuorum(inspection);
  assert.equal(refused.kind === 'refuse' && refused.reason, 'DataNotComparable');
  assert.doesNotMatch(JSON.stringify(refused), /damaged/);
  const request = {
    cluster: 'prod',
    requester: 'ada',
    origin: 'cli',
    node: 'master-1',
    restore: { way: 'copy' },
  } as const;
  const { pins: params, because, residualRisk } = quorumPlan(inspection, {}, { request });
  assert.deepEqual([params.first, params.restore?.source.way], ['master-1', 'copy']);
  assert.match(`${because} ${residualRisk[0]}`, /may not be the newest data.*unknown how many/);
});

test('members of an untested version can be started as they are, and etcd 3.5 needs no etcdutl', () => {
  const newer = inspectedOnKubeadm('lost', 'runs', 'stopped');
  on(newer, 1).directories[0]!.untestedVersion = '3.8';
  assert.equal(quorumPlan(newer, { way: 'as-they-are', intact: ['master-2'] }).pins.asTheyAre.length, 2);
  const older = outage();
  on(older, 1).host!.image = { name: 'etcd:3.5.10-0', programs: ['etcd', 'etcdctl'] };
  assert.equal(quorumPlan(older).pins.first, 'master-1');
});
