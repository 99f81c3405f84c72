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
import {
  apiUnreachable,
  healthyObservation,
  masterOf,
  masters,
  unreachableBySsh,
} from '../../support/observations.ts';

const noOpenRuns = known({ runs: [], leaseWatched: false }, 'Temporal');

/** The first observation found an unhealthy member on master-2. */
function findings(etcd?: EtcdObservation, observation = healthyObservation()) {
  masterOf(observation, 'master-2').etcd = known({ healthy: false, detail: '503' }, '');
  return diagnose(observation, noOpenRuns, etcd);
}

function manifestDiffers(): EtcdObservation {
  const etcd = memberDown(healthyCluster(), 'master-2');
  crashLooping(etcd, 'master-2');
  knownValue(etcdMaster(etcd, 'master-2').host).manifest.state = 'differs';
  return etcd;
}

const faults: [string, string, () => EtcdObservation][] = [
  ['its node has a new address', 'EtcdMemberAddressChanged', () => addressChanged()],
  ['its data is gone', 'EtcdMemberDataLost', () => dataLost()],
  ['its data cannot be read', 'EtcdMemberDataCorrupt', () => dataCorrupt()],
  ['its certificate is unusable', 'EtcdMemberCertificateBroken', () => certificateBroken()],
  ['its manifest does not match its revision', 'EtcdMemberManifestBroken', manifestDiffers],
  ['it was removed and not added again', 'EtcdMemberNotRejoined', () => memberRemoved(dataLost())],
];

for (const [name, code, etcd] of faults) {
  test(`only ${code} is reported, with EtcdRecovery as the remedy, when ${name}`, () => {
    const found = findings(etcd());
    assert.deepEqual(
      found.map((one) => [one.code, one.node, one.remedy]),
      [[code, 'master-2', { runbook: 'EtcdRecovery', target: 'master-2' }]],
    );
    assert.ok(found[0]!.evidence.length > 1);
    assert.match(found[0]!.sentence, /master-2.*\.$/);
    assert.match(found[0]!.consequences?.join() ?? '', /2 of 3 .*one more/);
  });
}

test('a member that may recover on its own is reported as unhealthy, without a runbook', () => {
  const [only, ...more] = findings(memberDown(healthyCluster(), 'master-2'));
  assert.deepEqual(more, []);
  assert.equal(only?.code, 'EtcdMemberUnhealthy');
  assert.deepEqual(only?.remedy, { page: 'docs/findings.md#etcdmemberunhealthy' });
});

test('without a detailed observation, the initial finding is kept', () => {
  assert.deepEqual(
    findings().map(({ code }) => code),
    ['EtcdMemberUnhealthy'],
  );
});

for (const [etcd, code] of [
  [dataLost(), 'EtcdMemberDataLost'],
  [dataCorrupt(), 'EtcdMemberDataCorrupt'],
] as const)
  test(`${code} is still reported, without a runbook, when the operator cannot be read`, () => {
    etcd.operator = unknown('404 Not Found', 'GET etcds/cluster');
    assert.deepEqual(
      findings(etcd).map((one) => [one.code, one.node, 'page' in one.remedy]),
      [[code, 'master-2', true]],
    );
  });

test('new addresses on all masters are reported as the cause of the lost quorum', () => {
  const observation = apiUnreachable(healthyObservation());
  for (const master of observation.masters) {
    master.etcd = known({ healthy: false, detail: 'connection refused' }, '');
    delete master.member;
  }
  const etcd = healthyCluster();
  for (const { host } of etcd.masters) knownValue(host).log.addressRefused = 9;
  assert.deepEqual(
    diagnose(observation, noOpenRuns, etcd).map(({ code, cause }) => [code, cause?.code]),
    [
      ['MastersMoved', undefined],
      ['EtcdQuorumLost', 'MastersMoved'],
      ['ApiUnreachable', 'MastersMoved'],
    ],
  );
});

test('unreadable data on all members is reported as the cause of the API outage', () => {
  const observation = apiUnreachable(healthyObservation());
  for (const master of observation.masters) {
    master.etcd = known({ healthy: false, detail: 'connection refused' }, '');
    delete master.member;
  }
  const etcd = masters.reduce((seen, name) => dataCorrupt(name, seen), healthyCluster());
  etcd.operator = unknown('connection refused', 'GET etcds/cluster');
  const [first, ...others] = diagnose(observation, noOpenRuns, etcd);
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

test('no restore is offered while a member is serving, such as before the others have joined', () => {
  const found = findings(dataCorrupt('master-1', dataCorrupt('master-2')));
  assert.deepEqual(
    found.filter(({ code }) => code === 'EtcdDataUnreadable'),
    [],
  );
});

test('the operator’s lack of a route to the old address is not a second finding', () => {
  const observation = healthyObservation();
  masterOf(observation, 'master-2').etcd = known({ healthy: false, detail: '503' }, '');
  const unreached = { address: '10.78.0.13', because: 'connect: no route to host', times: 40 };
  observation.platform.unreached = known([unreached], 'log of the etcd operator');
  assert.deepEqual(
    diagnose(observation, noOpenRuns, addressChanged()).map(({ code }) => code),
    ['EtcdMemberAddressChanged'],
  );
});

test('a Machine with the old address is a separate finding, because the operator does not report it', () => {
  const etcd = addressChanged();
  const machine = knownValue(etcdMaster(etcd, 'master-2').machine);
  if (machine.state === 'present') machine.addresses = ['10.78.0.13'];
  assert.deepEqual(
    findings(etcd).map(({ code }) => code),
    ['EtcdMemberAddressChanged', 'MachineAddressStale'],
  );
  // The operator ignores Machines left by an installation whose hosts were provisioned manually.
  for (const one of etcd.masters) Object.assign(knownValue(one.machine), { phase: 'Provisioning' });
  assert.deepEqual(
    findings(etcd).map(({ code }) => code),
    ['EtcdMemberAddressChanged'],
  );
});

test('a member that formed a separate cluster is reported as missing, but no runbook is offered to add it again', () => {
  const etcd = memberRemoved(healthyCluster(), 'master-2');
  const { view } = etcdMaster(etcd, 'master-2');
  const { memberId } = Object.assign(knownValue(view.self), { clusterId: 'f00d' });
  view.members = known(
    knownValue(view.members).filter(({ id }) => id === memberId),
    '',
  );
  const found = diagnose(healthyObservation(), noOpenRuns, etcd);
  assert.deepEqual(
    found.map(({ code, cause }) => [code, cause?.code]),
    [
      ['EtcdSplit', undefined],
      ['EtcdMemberNotRejoined', 'EtcdSplit'],
    ],
  );
  assert.equal(chooseRunbook(found), undefined);
});

test('no runbook is offered for two unhealthy members', () => {
  const etcd = memberDown(dataLost(), 'master-1');
  const found = findings(etcd);
  assert.ok(found.every(({ remedy }) => 'page' in remedy));
});

test('lost data is reported even if a second member did not respond to the detailed observation', () => {
  const found = findings(memberDown(dataLost(), 'master-1'));
  assert.ok(found.some(({ code, node }) => code === 'EtcdMemberDataLost' && node === 'master-2'));
});

test('the findings of a single master do not speak of a majority', () => {
  const observation = healthyObservation();
  observation.masters = [masterOf(observation, 'master-2')];
  observation.masters[0]!.etcd = known({ healthy: false, detail: '503' }, '');
  observation.signer = unknown('connection refused', 'GET');
  const found = diagnose(observation, noOpenRuns, dataLost()).filter(
    ({ node, code }) => !node && code.startsWith('Etcd'),
  );
  assert.deepEqual(
    found.map(({ headline }) => headline),
    ['etcd cannot read its data', 'etcd is down'],
  );
});

test('EtcdRecovery is not chosen for a removed member whose machine has another host key', () => {
  const observation = unreachableBySsh(healthyObservation(), 'master-2', 'Host key verification failed.');
  const found = diagnose(observation, noOpenRuns, memberRemoved(dataLost()));
  assert.equal(found.find(({ code }) => code === 'EtcdMemberNotRejoined')?.cause?.code, 'HostKeyRejected');
  assert.equal(chooseRunbook(found), undefined);
});

test('the advice for a member that was added again but has not started is to wait, if an operator promotes it', () => {
  const etcd = dataLost();
  for (const survivor of ['master-0', 'master-1']) {
    const members = knownValue(etcdMaster(etcd, survivor).view.members);
    Object.assign(members[2]!, { name: '', clientUrls: [], learner: true });
  }
  const [found] = findings(etcd);
  assert.equal(found?.code, 'EtcdMemberDataLost');
  assert.match(found.fix ?? '', /\bWait\b/);
  const onKubeadm = findings(etcd, { ...healthyObservation(), platformName: 'kubeadm' });
  const lost = onKubeadm.find(({ code }) => code === 'EtcdMemberDataLost');
  assert.ok(lost);
  assert.doesNotMatch(lost.fix ?? '', /Wait/);
});

test('a valid Lease rules out a lost quorum only while the API still responds', () => {
  const observation = unreachableBySsh(healthyObservation(), 'master-1');
  const etcd = memberDown(dataLost(), 'master-1');
  const { view } = etcdMaster(etcd, 'master-0');
  knownValue(view.status).leader = '0';
  view.read = known({ healthy: false, detail: 'timed out' }, '');
  const isQuorumLost = () => findings(etcd, observation).some(({ code }) => code === 'EtcdQuorumLost');
  assert.equal(isQuorumLost(), false);
  for (const master of etcd.masters) master.node = unknown('timed out', 'GET nodes', 'ApiUnreachable');
  assert.equal(isQuorumLost(), true);
});
