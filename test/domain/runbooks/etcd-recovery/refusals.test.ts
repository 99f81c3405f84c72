import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { known, unknown } from '../../../../domain/cluster/reading.ts';
import { etcdRefusals } from '../../../../domain/run/etcd/refusals.ts';
import type { EtcdDecision } from '../../../../domain/runbooks/etcd-recovery/decide.ts';
import { decideAfter, decideEtcd, etcdScripts, outcomeOf } from '../../../support/etcd/decisions.ts';
import {
  addressChanged,
  certificateBroken,
  crashLooping,
  dataCorrupt,
  dataLost,
  memberDown,
  memberRemoved,
} from '../../../support/etcd/faults.ts';
import { etcdMaster, healthyCluster, knownValue, memberOf } from '../../../support/etcd/observations.ts';
import { holdOverride, listed, refusedChanges } from '../../../support/etcd/refusals.ts';
import { ownRefusals } from '../../../support/refusals.ts';

/** Longer than every wait, so that each wait ends in a refusal. */
const tooLong = 3_600;

const elsewhere: [string, string, EtcdObservation, Partial<EtcdDecision>?][] = [
  ['all members are healthy', 'EtcdHealthy', healthyCluster()],
  [
    'two of five members are unhealthy',
    'TwoMembersBad',
    memberDown(memberDown(healthyCluster(five()), 'm-1'), 'm-3'),
  ],
  [
    'one of four members is unhealthy',
    'UnexpectedMemberCount',
    memberDown(healthyCluster(five().slice(1)), 'm-3'),
  ],
  ['all members are healthy but the NOSPACE alarm is active', 'EtcdOutOfSpace', alarmed('NOSPACE')],
  ['all members are healthy but the CORRUPT alarm is active', 'EtcdDataCorrupt', alarmed('CORRUPT')],
  ['a member belongs to no master', 'UnexpectedMemberCount', withStrayMember()],
  ['the member was stopped a moment ago', 'MemberTransientlyBad', memberDown(healthyCluster(), 'master-2')],
  ['etcd fails for no known reason', 'FaultNotExplained', unexplained()],
  ['etcd fails for two reasons', 'FaultNotExplained', twoCauses()],
  ['the data directory is empty but etcd is not crash-looping', 'MemberTransientlyBad', quietlyLost()],
  ['its machine still has the old address', 'NodeAddressMisselected', withBothAddresses()],
  ['its disk is full', 'NotAnEtcdFault', diskFull()],
  ['its disk has no space for a new database', 'NotAnEtcdFault', diskTight()],
  ['the node could not be inspected', 'EvidenceIncomplete', uninspected()],
  ['a learner is at no master’s address', 'LearnerInTheWay', with99({ learner: true })],
  [
    'a member that never started is at no master’s address',
    'LearnerInTheWay',
    with99({ name: '', clientUrls: [] }),
  ],
  ['two members match no master', 'NoMemberMatches', twoUnmatchedMembers()],
  [
    'a removed member’s pod is still ready',
    'FaultNotExplained',
    memberRemoved(memberDown(healthyCluster(), 'master-2')),
  ],
  ['one survivor did not report whether it can reach the member', 'EvidenceIncomplete', incompleteSurvivor()],
  ['the learner never becomes a voter', 'LearnerInTheWay', joining()],
  ['a master may be rebooted by a health check', 'RemediationInProgress', remediated('master-0')],
  ['a machine config rollout on the arbiter never finishes', 'MachineConfigRollOut', poolUpdating('arbiter')],
  ['the worker reports no script hash', 'EvidenceIncomplete', dataCorrupt(), { scripts: {} }],
];

function five(): string[] {
  return ['m-0', 'm-1', 'm-2', 'm-3', 'm-4'];
}

function withBothAddresses(): EtcdObservation {
  const observation = healthyCluster();
  const { host, node } = etcdMaster(observation, 'master-2');
  knownValue(host).addresses = [...knownValue(node).internalIps, '10.78.0.23'];
  return addressChanged('master-2', '10.78.0.23', observation);
}

function withStrayMember(): EtcdObservation {
  const observation = healthyCluster();
  listed(observation, memberOf('ghost', 'abcdef', '10.78.0.99'));
  return observation;
}

function alarmed(type: 'NOSPACE' | 'CORRUPT'): EtcdObservation {
  const observation = healthyCluster();
  const { view } = etcdMaster(observation, 'master-0');
  knownValue(view.alarms).push({ memberId: knownValue(view.self).memberId, type });
  return observation;
}

function with99(change: object): EtcdObservation {
  const observation = dataLost();
  listed(observation, { ...memberOf('x', 'abcdef', '10.78.0.99'), ...change });
  return observation;
}

function twoUnmatchedMembers(): EtcdObservation {
  const observation = addressChanged();
  listed(observation, memberOf('ghost', 'abcdef', '10.78.0.99'));
  return observation;
}

function incompleteSurvivor(): EtcdObservation {
  const observation = dataLost('m-3', healthyCluster(five()));
  knownValue(etcdMaster(observation, 'm-1').view.reach).splice(3, 1);
  return observation;
}

function unexplained(): EtcdObservation {
  const observation = memberDown(healthyCluster(), 'master-2');
  crashLooping(observation, 'master-2');
  return observation;
}

function twoCauses(): EtcdObservation {
  const observation = certificateBroken();
  knownValue(etcdMaster(observation, 'master-2').host).data.state = 'empty';
  return observation;
}

function quietlyLost(): EtcdObservation {
  const observation = memberDown(healthyCluster(), 'master-2');
  knownValue(etcdMaster(observation, 'master-2').host).data.state = 'empty';
  return observation;
}

function diskFull(): EtcdObservation {
  const observation = dataLost();
  knownValue(etcdMaster(observation, 'master-2').host).log.diskFull = 3;
  return observation;
}

function diskTight(): EtcdObservation {
  const observation = dataLost();
  knownValue(etcdMaster(observation, 'master-0').view.status).dbSizeBytes = 6e9;
  knownValue(etcdMaster(observation, 'master-2').host).data.freeBytes = 5e9;
  return observation;
}

function uninspected(): EtcdObservation {
  const observation = dataLost();
  etcdMaster(observation, 'master-2').host = unknown('ssh: connection refused', 'ssh master-2');
  return observation;
}

function joining(): EtcdObservation {
  const observation = memberRemoved(addressChanged());
  listed(observation, { ...memberOf('', 'abcdef', '10.78.0.23'), learner: true });
  return observation;
}

const cases = [
  ...refusedChanges.map(([name, reason, change, decision]) => {
    const observation = addressChanged();
    change(observation);
    return { name, reason, observation, decision };
  }),
  ...elsewhere.map(([name, reason, observation, decision]) => ({ name, reason, observation, decision })),
];

for (const { name, reason, observation, decision } of cases) {
  test(`the recovery is refused as ${reason} when ${name}`, () => {
    const verdict = decideAfter(observation, tooLong, decision);
    assert.equal(outcomeOf(verdict), `refuse ${reason}`, verdict.because);
    assert.ok(verdict.evidence.length > 0, 'a refusal has evidence');
    assert.ok(verdict.kind === 'refuse' && verdict.handOver.includes(`cpr explain ${reason}`));
    assert.match(verdict.because, /^\S.*\S\.$/, 'one sentence');
  });
}

test('every refusal of EtcdRecovery is covered by a case above', () => {
  // A snapshot exists only after approval, so SnapshotNotVerified is covered in snapshot.test.ts.
  // The others are covered in kubeadm.test.ts.
  const reached = new Set<string>([
    ...cases.map(({ reason }) => reason),
    'SnapshotNotVerified',
    'ManualRepairNeeded',
    'EtcdLayoutUnsupported',
    'EtcdToolMissing',
  ]);
  assert.deepEqual(
    ownRefusals(etcdRefusals).filter((reason) => !reached.has(reason)),
    [],
  );
});

/** Safe cases that must not be mistaken for the unsafe cases above. */
const allowed: [string, EtcdObservation, Partial<EtcdDecision>?][] = [
  ['an address changed', addressChanged()],
  ['its member has already been removed', memberRemoved(addressChanged())],
  ['one of five members is unhealthy', addressChanged('m-3', '10.78.0.99', healthyCluster(five()))],
  [
    'one of five members was already removed',
    memberRemoved(addressChanged('m-3', '10.78.0.99', healthyCluster(five())), 'm-3'),
  ],
  ['data is lost', dataLost()],
  ['data is corrupt', dataCorrupt()],
  ['a certificate cannot be loaded', certificateBroken()],
  ['no master has a Machine', withoutMachines()],
  ['Machines exist but none is running', idleMachines()],
  ['a health check is remediating a worker node', remediated('worker-1')],
  ['a worker pool is being updated', poolUpdating('worker')],
  [
    'the override belongs to this run',
    ourOverride(),
    { owner: { workflow: 'recovery/lab', run: 'this-run' } },
  ],
  ['other overrides are set', otherOverrides()],
  ['the node is unreachable over SSH', withoutSsh()],
  [
    'the node is named',
    addressChanged(),
    { request: { cluster: 'lab', node: 'master-2', requester: 'anna', origin: 'cli' } },
  ],
];

function withoutMachines(): EtcdObservation {
  const observation = addressChanged();
  for (const master of observation.masters) master.machine = known({ state: 'none' }, '');
  return observation;
}

/** As the installer leaves them on a cluster whose hosts were provisioned manually. */
function idleMachines(): EtcdObservation {
  const observation = addressChanged();
  for (const { machine } of observation.masters)
    Object.assign(knownValue(machine), { phase: '', addresses: [], quorumHook: false });
  return observation;
}

function remediated(node: string): EtcdObservation {
  const observation = addressChanged();
  knownValue(observation.remediators)[0]!.remediates = [node];
  return observation;
}

function poolUpdating(name: string): EtcdObservation {
  const observation = addressChanged();
  knownValue(observation.pools).push({ name, updating: true, since: '' });
  return observation;
}

function ourOverride(): EtcdObservation {
  const observation = addressChanged();
  holdOverride(observation, 'this-run');
  return observation;
}

function otherOverrides(): EtcdObservation {
  const observation = addressChanged();
  knownValue(observation.operator).overrides = { foo: 1 };
  return observation;
}

function withoutSsh(): EtcdObservation {
  const observation = addressChanged();
  etcdMaster(observation, 'master-2').host = unknown('ssh: connection refused', 'ssh master-2');
  return observation;
}

test('a survivor that did not report its member ID is named in the evidence', () => {
  const observation = dataLost();
  etcdMaster(observation, 'master-0').view.self = unknown('context deadline exceeded', 'etcdctl on master-0');
  const verdict = decideEtcd(observation);
  assert.equal(outcomeOf(verdict), 'refuse EvidenceIncomplete');
  const { evidence } = verdict as { evidence: { fact: string }[] };
  assert.match(
    evidence.map(({ fact }) => fact).join('\n'),
    /identity of etcd on master-0: .*deadline exceeded/,
  );
});

test('a learner without a master is named, so that it can be removed', () => {
  assert.match(decideEtcd(with99({ learner: true })).because, /abcdef at https:\/\/10\.78\.0\.99:2380/);
});

test('the evidence lists a member that matches no master', () => {
  const { evidence } = decideEtcd(withStrayMember());
  assert.deepEqual(
    evidence.slice(3).map(({ fact }) => fact),
    ['also listed: member abcdef, name "ghost", at https://10.78.0.99:2380'],
  );
});

for (const [name, observation, decision] of allowed) {
  test(`the recovery proceeds when ${name}`, () => {
    const verdict = decideEtcd(observation, { scripts: etcdScripts, ...decision });
    assert.equal(outcomeOf(verdict), 'proceed', verdict.because);
  });
}
