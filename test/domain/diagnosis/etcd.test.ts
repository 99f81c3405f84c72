import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdObservation } from '../../../domain/cluster/etcd/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { chooseRunbook } from '../../../domain/runbooks/choose-runbook.ts';
import {
  addressChanged,
  certificateBroken,
  crashLooping,
  dataCorrupt,
  dataLost,
  memberDown,
  memberRemoved,
} from '../../support/etcd/faults.ts';
import { etcdMaster, healthyCluster, knownValue } from '../../support/etcd/observations.ts';
import { apiUnreachable, healthyObservation, masterOf, masters } from '../../support/observations.ts';

const nobody = known({ runs: [], leaseWatched: false }, 'Temporal');

/** The first look saw an unhealthy member on master-2. */
function findings(etcd?: EtcdObservation) {
  const observation = healthyObservation();
  masterOf(observation, 'master-2').etcd = known({ healthy: false, detail: '503' }, '');
  return diagnose(observation, nobody, etcd);
}

function manifestDiffers(): EtcdObservation {
  const etcd = memberDown(healthyCluster(), 'master-2');
  crashLooping(etcd, 'master-2');
  knownValue(etcdMaster(etcd, 'master-2').host).manifest.state = 'differs';
  return etcd;
}

const faults: [string, string, () => EtcdObservation][] = [
  ['its node has another address', 'EtcdMemberAddressChanged', () => addressChanged()],
  ['its data is gone', 'EtcdMemberDataLost', () => dataLost()],
  ['its data cannot be read', 'EtcdMemberDataCorrupt', () => dataCorrupt()],
  ['its certificate is of no use', 'EtcdMemberCertificateBroken', () => certificateBroken()],
  ['its manifest is not that of its revision', 'EtcdMemberManifestBroken', manifestDiffers],
  ['it was removed, and nobody has added it again', 'EtcdMemberNotRejoined', () => memberRemoved(dataLost())],
];

for (const [name, code, etcd] of faults) {
  test(`${code} alone, with EtcdRecovery as its remedy, when ${name}`, () => {
    const found = findings(etcd());
    assert.deepEqual(
      found.map((one) => [one.code, one.node, one.remedy]),
      [[code, 'master-2', { runbook: 'EtcdRecovery', target: 'master-2' }]],
    );
    assert.ok(found[0]!.evidence.length > 1);
    assert.match(found[0]!.sentence, /master-2.*\.$/);
    assert.match(found[0]!.consequences?.join() ?? '', /2 of 3 .* one more failure is an outage/);
  });
}

test('a member that may come back by itself is unhealthy, and no runbook is named', () => {
  const [only, ...more] = findings(memberDown(healthyCluster(), 'master-2'));
  assert.deepEqual(more, []);
  assert.equal(only?.code, 'EtcdMemberUnhealthy');
  assert.deepEqual(only?.remedy, { page: 'docs/findings.md#etcdmemberunhealthy' });
});

test('without a second look, the first look stands as it is', () => {
  assert.deepEqual(
    findings().map(({ code }) => code),
    ['EtcdMemberUnhealthy'],
  );
});

for (const [etcd, code] of [
  [dataLost(), 'EtcdMemberDataLost'],
  [dataCorrupt(), 'EtcdMemberDataCorrupt'],
] as const)
  test(`without an operator that can be read, ${code} is named all the same, and no runbook`, () => {
    etcd.operator = unknown('404 Not Found', 'GET etcds/cluster');
    assert.deepEqual(
      findings(etcd).map((one) => [one.code, one.node, 'page' in one.remedy]),
      [[code, 'master-2', true]],
    );
  });

test('all masters have new addresses: that is the cause, and not a lost quorum', () => {
  const observation = apiUnreachable(healthyObservation());
  for (const master of observation.masters) {
    master.etcd = known({ healthy: false, detail: 'connection refused' }, '');
    delete master.member;
  }
  const etcd = healthyCluster();
  for (const { host } of etcd.masters) knownValue(host).log.addressRefused = 9;
  assert.deepEqual(
    diagnose(observation, nobody, etcd).map(({ code, cause }) => [code, cause?.code]),
    [
      ['MastersMoved', undefined],
      ['EtcdQuorumLost', 'MastersMoved'],
      ['ApiUnreachable', 'MastersMoved'],
    ],
  );
});

test('no member can read its data, and the API is down: the data is the cause', () => {
  const observation = apiUnreachable(healthyObservation());
  for (const master of observation.masters) {
    master.etcd = known({ healthy: false, detail: 'connection refused' }, '');
    delete master.member;
  }
  const etcd = masters.reduce((seen, name) => dataCorrupt(name, seen), healthyCluster());
  etcd.operator = unknown('connection refused', 'GET etcds/cluster');
  const [first, ...others] = diagnose(observation, nobody, etcd);
  assert.equal(first?.code, 'EtcdDataUnreadable');
  assert.match(first.sentence, /master-0, master-1 and master-2/);
  assert.deepEqual(
    others.map(({ code, cause }) => [code, cause?.code]),
    [
      ['EtcdQuorumLost', 'EtcdDataUnreadable'],
      ['ApiUnreachable', 'EtcdDataUnreadable'],
    ],
  );
});

test('no restore is offered while a member serves, as when the others have yet to join', () => {
  const found = findings(dataCorrupt('master-1', dataCorrupt('master-2')));
  assert.deepEqual(
    found.filter(({ code }) => code === 'EtcdDataUnreadable'),
    [],
  );
});

test('the old address, which the operator finds no route to, is no second finding', () => {
  const observation = healthyObservation();
  masterOf(observation, 'master-2').etcd = known({ healthy: false, detail: '503' }, '');
  const unreached = { address: '10.78.0.13', because: 'connect: no route to host', times: 40 };
  observation.platform.unreached = known([unreached], 'log of the etcd operator');
  assert.deepEqual(
    diagnose(observation, nobody, addressChanged()).map(({ code }) => code),
    ['EtcdMemberAddressChanged'],
  );
});

test('a Machine that keeps the old address is a finding of its own: the operator reports it nowhere', () => {
  const etcd = addressChanged();
  const machine = knownValue(etcdMaster(etcd, 'master-2').machine);
  if (machine.state === 'present') machine.addresses = ['10.78.0.13'];
  assert.deepEqual(
    findings(etcd).map(({ code }) => code),
    ['EtcdMemberAddressChanged', 'MachineAddressStale'],
  );
  // Left by an installation that set up its machines by hand: the operator does not count them.
  for (const one of etcd.masters) Object.assign(knownValue(one.machine), { phase: 'Provisioning' });
  assert.deepEqual(
    findings(etcd).map(({ code }) => code),
    ['EtcdMemberAddressChanged'],
  );
});

test('a member with a cluster of its own is missing in that of the others, and no runbook is named to add it again', () => {
  const etcd = memberRemoved(healthyCluster(), 'master-2');
  const { view } = etcdMaster(etcd, 'master-2');
  const { memberId } = Object.assign(knownValue(view.self), { clusterId: 'f00d' });
  view.members = known(
    knownValue(view.members).filter(({ id }) => id === memberId),
    '',
  );
  const found = diagnose(healthyObservation(), nobody, etcd);
  assert.deepEqual(
    found.map(({ code, cause }) => [code, cause?.code]),
    [
      ['EtcdSplit', undefined],
      ['EtcdMemberNotRejoined', 'EtcdSplit'],
    ],
  );
  assert.equal(chooseRunbook(found), undefined);
});

test('two bad members are two findings of the first look, and no runbook mends them', () => {
  const etcd = memberDown(dataLost(), 'master-1');
  const found = findings(etcd);
  assert.ok(found.every(({ remedy }) => 'page' in remedy));
});
