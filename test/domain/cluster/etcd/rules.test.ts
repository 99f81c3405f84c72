import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  canonicalHost,
  hostOf,
  includesHost,
  peerUrl,
  replacementAddress,
} from '../../../../domain/cluster/etcd/addresses.ts';
import { isMemberId, memberId } from '../../../../domain/cluster/etcd/member-id.ts';
import { certificateSecrets, ipVariable } from '../../../../domain/cluster/etcd/names.ts';
import { operatorKind, quorumGuardOf } from '../../../../domain/cluster/etcd/operator/kind.ts';
import { isBlockedBy, rolloutOf } from '../../../../domain/cluster/etcd/operator/rollout.ts';
import { nextSighting } from '../../../../domain/cluster/etcd/sighting.ts';
import { known } from '../../../../domain/cluster/reading.ts';
import {
  checkVoterCount,
  describeQuorumImpact,
  quorumOf,
  toleranceOf,
} from '../../../../domain/cluster/topology.ts';
import { snapshotFault } from '../../../../domain/run/etcd/snapshot-fault.ts';
import { decideEtcd, outcomeOf, planFor } from '../../../support/etcd/decisions.ts';
import { addressChanged } from '../../../support/etcd/faults.ts';
import {
  condition,
  etcdMaster,
  etcdObservedAt,
  healthyCluster,
  knownValue,
  podOf,
  replaceCondition,
} from '../../../support/etcd/observations.ts';
import { secondsAfter } from '../../../support/observations.ts';

test('64-bit IDs keep all their digits', () => {
  assert.equal(memberId('10276657743932975437', 'decimal'), '8e9e05c52164694d');
  assert.equal(memberId('10276657743932975438', 'decimal'), '8e9e05c52164694e');
  assert.equal(memberId('8E9E05C52164694D', 'hex'), '8e9e05c52164694d');
  assert.equal(memberId('00ab', 'hex'), 'ab');
});

test('invalid text is not parsed as a member ID', () => {
  for (const text of ['', '-1', '1.5', '1e9', '99999999999999999999', 'master-2']) {
    assert.equal(memberId(text, 'decimal'), undefined, text);
  }
  assert.equal(memberId('8e9e05c52164694dd', 'hex'), undefined);
  assert.ok(!isMemberId('0') && !isMemberId('') && !isMemberId('ABC') && isMemberId('8e9e05c52164694d'));
});

test('different spellings of an address are equal', () => {
  assert.equal(canonicalHost('[FD00:0:0::1]'), 'fd00::1');
  assert.equal(hostOf('https://[fd00:0::1]:2380'), 'fd00::1');
  assert.ok(includesHost(['fd00::1'], '[fd00:0:0:0::1]'));
  assert.ok(!includesHost(['10.78.0.1'], '10.78.0.11'));
  assert.equal(hostOf('not a url'), '');
  assert.equal(peerUrl('fd00::1'), 'https://[fd00::1]:2380');
});

test('the new address is of the same family as the old one', () => {
  assert.equal(replacementAddress('10.0.0.1', ['fd00::1', '10.0.0.9']), '10.0.0.9');
  assert.equal(replacementAddress('fd00::9', ['10.0.0.9', 'fd00::1']), 'fd00::1');
  assert.equal(replacementAddress('10.0.0.1', []), undefined);
});

test('names are built from the full node name, including dots', () => {
  assert.equal(ipVariable('ip-10-0-1-7.internal'), 'NODE_ip_10_0_1_7_internal_IP');
  assert.deepEqual(certificateSecrets('master-1'), [
    'etcd-peer-master-1',
    'etcd-serving-master-1',
    'etcd-serving-metrics-master-1',
  ]);
});

test('two nodes whose names map to the same variable are never confused', () => {
  const observation = addressChanged('a-b', '10.78.0.99', healthyCluster(['a.b', 'a-b', 'c']));
  const verdict = decideEtcd(observation);
  if (verdict.kind === 'proceed')
    assert.equal(verdict.plan.pins.target.member?.peerUrls[0], 'https://10.78.0.12:2380');
  else assert.equal(verdict.kind, 'refuse');
});

test('an IPv6-only cluster is assessed the same way', () => {
  const observation = healthyCluster();
  const text = JSON.stringify(observation).replaceAll(/10\.78\.0\.1([123])/g, 'fd00::$1');
  const six = JSON.parse(text.replaceAll(/https:\/\/(fd00::\d):/g, 'https://[$1]:')) as typeof observation;
  assert.equal(outcomeOf(decideEtcd(six)), 'refuse EtcdHealthy');
  const changed = addressChanged('master-2', 'fd00::23', six);
  assert.match(planFor(changed).because, /from fd00::3 to fd00::23/);
});

test('no plan is made if another master has taken over the address', () => {
  const observation = addressChanged();
  knownValue(etcdMaster(observation, 'master-1').node).internalIps = ['10.78.0.13'];
  assert.notEqual(outcomeOf(decideEtcd(observation)), 'proceed');
});

test('a pod of another master that is one revision behind does not make that master a candidate', () => {
  const observation = addressChanged();
  podOf(observation, 'master-1').env['NODE_master_0_IP'] = '10.78.0.77';
  assert.equal(outcomeOf(decideEtcd(observation)), 'proceed');
});

test('quorum and fault tolerance match those of etcd', () => {
  assert.deepEqual([1, 2, 3, 4, 5].map(quorumOf), [1, 2, 2, 3, 3]);
  assert.deepEqual(
    [toleranceOf(3, 3), toleranceOf(3, 2), toleranceOf(2, 2), toleranceOf(5, 4), toleranceOf(3, 1)],
    [1, 0, 0, 1, -1],
  );
});

test('the quorum calculation is spelled out so that a person can check it', () => {
  assert.deepEqual(describeQuorumImpact({ voters: 3, healthy: 2 }, 'remove'), [
    'Now: 3 voters, 2 needed for quorum, 2 healthy: no further failure is tolerated.',
    'After removal: 2 voters, 2 needed for quorum, 2 healthy: no further failure is tolerated.',
    'Until the new member is promoted, one more failure causes an outage.',
  ]);
  assert.deepEqual(describeQuorumImpact({ voters: 5, healthy: 4 }, 'remove'), [
    'Now: 5 voters, 3 needed for quorum, 4 healthy: 1 more can fail.',
    'After removal: 4 voters, 3 needed for quorum, 4 healthy: 1 more can fail.',
  ]);
});

const counts: [number, number, number, 'listed' | 'removed', boolean, string][] = [
  [3, 2, 3, 'listed', true, 'one of three is unhealthy'],
  [2, 2, 3, 'removed', true, 'it was already removed'],
  [5, 4, 5, 'listed', true, 'one of five is unhealthy'],
  [4, 4, 5, 'removed', true, 'it was removed from five'],
  [3, 3, 3, 'listed', false, 'all are healthy: etcd itself would allow it'],
  [2, 2, 3, 'listed', false, 'two are left: etcd itself would allow it'],
  [4, 3, 3, 'listed', false, 'a fourth was added'],
  [4, 4, 4, 'listed', false, 'four masters'],
  [3, 1, 3, 'listed', false, 'no quorum'],
  [5, 3, 5, 'listed', false, 'two of five are unhealthy'],
  [1, 1, 1, 'listed', false, 'one master'],
];

for (const [voters, healthy, masters, target, allowed, why] of counts) {
  test(`${voters} voters of ${masters} masters, ${healthy} healthy, target ${target}: ${allowed ? 'allowed' : 'refused'} (${why})`, () => {
    assert.equal(checkVoterCount({ voters, healthy }, masters, target) === undefined, allowed);
  });
}

test('a known release maps to its operator kind, and a newer release to the newest kind', () => {
  const operator = knownValue(healthyCluster().operator);
  const kindOf = (version: string) => {
    const found = operatorKind(version, operator);
    return 'kind' in found ? found.kind : 'unsupported';
  };
  for (const version of ['4.14.9', '4.15.0', '4.16.21']) assert.equal(kindOf(version), 'all-gated', version);
  assert.equal(kindOf('4.17.43'), 'copies-gated');
  for (const version of ['4.18.0', '4.20.0-rc.1', '4.23.0', '5.0.0-ec.2', '5.1.1', '5.7.0', '6.0.1'])
    assert.equal(kindOf(version), 'revision-gated', version);
  for (const version of ['4.13.50', '3.11.9', '4.1', '', 'latest', 'v4.18.1'])
    assert.equal(kindOf(version), 'unsupported', version);
});

/** The conditions as these operator releases write them, including the start of the member list. */
const activeGuards: [releases: string[], type: string, message: string][] = [
  [
    ['4.14.9', '4.15.30', '4.16.21', '4.17.4'],
    'EtcdEndpointsDegraded',
    'EtcdEndpointsController can\'t evaluate whether quorum is safe: etcd cluster has quorum of 2 and 2 healthy members which is not fault tolerant: [{Member:ID:10276657743932975437 name:"master-0"',
  ],
  [
    ['4.18.3'],
    'RevisionControllerDegraded',
    'etcd cluster has quorum of 2 and 2 healthy members which is not fault tolerant: [{Member:ID:10276657743932975437 name:"master-0"',
  ],
  [
    ['4.18.3'],
    'RevisionControllerDegraded',
    'etcd cluster has quorum of 2 which is not fault tolerant: [{Member:ID:10276657743932975437 name:"master-0"',
  ],
  [
    ['4.19.0', '4.23.1', '5.0.0', '5.9.0'],
    'RevisionControllerDegraded',
    'CheckSafeToScaleCluster found 2 healthy member(s) out of the 3 required by the HAScalingStrategy',
  ],
];

for (const [releases, type, message] of activeGuards) {
  test(`the quorum guard of ${releases.join(', ')} is detected as active from '${message.slice(0, 110)}'`, () => {
    const operator = knownValue(healthyCluster().operator);
    assert.equal(quorumGuardOf(operator).gate, 'open');
    replaceCondition(operator, condition(type, 'True', 'SyncError', message));
    assert.equal(quorumGuardOf(operator).gate, 'shut');
    for (const release of releases) assert.ok('kind' in operatorKind(release, operator), release);
  });
}

test('a condition that is True for another reason does not mean that the quorum guard is active', () => {
  const operator = knownValue(healthyCluster().operator);
  const conflict = 'Operation cannot be fulfilled on etcds.operator.openshift.io "cluster"';
  for (const type of ['RevisionControllerDegraded', 'EtcdEndpointsDegraded'])
    replaceCondition(operator, condition(type, 'True', 'SyncError', conflict));
  assert.equal(quorumGuardOf(operator).gate, 'open');
});

test('rollout progress comes from the node statuses, and a node without a status is behind', () => {
  const operator = knownValue(healthyCluster().operator);
  const names = ['master-0', 'master-1', 'master-2'];
  assert.equal(rolloutOf(operator, names).state, 'settled');
  operator.nodeStatuses.pop();
  const rollout = rolloutOf(operator, names);
  assert.deepEqual(rollout.state === 'moving' && rollout.behind, ['master-2']);
  assert.ok(isBlockedBy(rollout, 'master-2') && !isBlockedBy(rollout, 'master-1'));
});

test('a rollout on two nodes, or on another node, is not blocked by this node', () => {
  const operator = knownValue(healthyCluster().operator);
  operator.latestAvailableRevision = 3;
  const names = ['master-0', 'master-1', 'master-2'];
  assert.ok(!isBlockedBy(rolloutOf(operator, names), 'master-2'), 'no node is being updated yet');
  operator.nodeStatuses[0]!.targetRevision = 3;
  assert.ok(!isBlockedBy(rolloutOf(operator, names), 'master-2'));
  operator.nodeStatuses[2]!.targetRevision = 3;
  assert.ok(!isBlockedBy(rolloutOf(operator, names), 'master-2'));
});

test('a sighting lasts while the fault is unchanged, and its rollout time while the rollout is stalled', () => {
  const first = nextSighting(undefined, { fault: 'a', rollOut: 'r1', at: at(0) });
  const second = nextSighting(first, { fault: 'a', rollOut: 'r2', at: at(60) });
  assert.deepEqual([second.since, second.rollOutSince], [at(0), at(60)]);
  assert.equal(nextSighting(second, { fault: 'b', rollOut: 'r2', at: at(90) }).since, at(90));
  assert.equal(nextSighting(second, { fault: 'a', rollOut: 'r2', at: at(60 + 1_801) }).since, at(60 + 1_801));
  assert.equal(nextSighting(second, { fault: 'a', rollOut: 'r2', at: at(30) }).since, at(30), 'backwards');
  assert.equal(nextSighting(second, { fault: 'a', rollOut: 'r2', at: 'no time' }).since, 'no time');
});

const snapshot = {
  sizeBytes: 110_002_176 + 32,
  sha256: 'ab'.repeat(32),
  trailerMatches: true,
  pagesIntact: true,
  revision: 80_050,
  totalKeys: 9_000,
};

test('an intact snapshot that is not older than the observed revision is accepted', () => {
  assert.equal(snapshotFault(snapshot, 80_050), undefined);
});

for (const [name, change] of [
  ['its trailer is wrong', { trailerMatches: false }],
  ['a page is corrupt', { pagesIntact: false }],
  ['it is a copy of the database file, without a trailer', { sizeBytes: 110_002_176 }],
  ['it comes from a lagging member', { revision: 80_049 }],
  ['its revision is not a number', { revision: Number.NaN }],
  ['it is empty', { totalKeys: 0 }],
  ['it has no hash', { sha256: '' }],
] as const) {
  test(`a snapshot is rejected when ${name}`, () => {
    assert.ok(snapshotFault({ ...snapshot, ...change }, 80_050));
  });
}

test('a member that all others reach at its old address is healthy, and the mismatch is reported', () => {
  const observation = addressChanged();
  for (const { view } of observation.masters) {
    if (view.reach.known) for (const one of view.reach.value) one.healthy = true;
  }
  etcdMaster(observation, 'master-2').view.read = known({ healthy: true, detail: '' }, '');
  const verdict = decideEtcd(observation);
  assert.equal(outcomeOf(verdict), 'refuse EtcdHealthy');
  assert.ok(verdict.evidence.some(({ fact }) => fact.includes('NODE_master_2_IP=10.78.0.13')));
});

test('a member that others reach but that fails its own read is neither healthy nor dead', () => {
  const observation = healthyCluster();
  etcdMaster(observation, 'master-2').view.read = known({ healthy: false, detail: 'timed out' }, '');
  assert.equal(outcomeOf(decideEtcd(observation)), 'refuse SurvivorsDisagree');
});

function at(seconds: number): string {
  return secondsAfter(etcdObservedAt, seconds);
}
