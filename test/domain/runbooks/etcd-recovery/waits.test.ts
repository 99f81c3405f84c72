import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sightingOf } from '../../../../domain/cluster/etcd/assessment/assess.ts';
import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { known } from '../../../../domain/cluster/reading.ts';
import { decideRunbook } from '../../../../domain/run/decide.ts';
import { defaultEtcdPolicy } from '../../../../domain/run/policy/policy.ts';
import { etcdRecovery } from '../../../../domain/runbooks/etcd-recovery/runbook.ts';
import { digestOf } from '../../../../lib/digest.ts';
import { decideAfter, decideEtcd, etcdDecisionOn, outcomeOf } from '../../../support/etcd/decisions.ts';
import { addressChanged, dataCorrupt, memberRemoved } from '../../../support/etcd/faults.ts';
import {
  certificatesFor,
  etcdMaster,
  etcdObservedAt,
  healthyCluster,
  knownValue,
  memberOf,
} from '../../../support/etcd/observations.ts';
import { secondsAfter } from '../../../support/observations.ts';

test('the run waits on the first sighting of a fault, however clear it is', () => {
  assert.equal(outcomeOf(decideAfter(addressChanged(), 0)), 'wait SeenOnlyOnce');
});

test('two observations within the operator’s 88-second detection time count as one', () => {
  assert.equal(outcomeOf(decideAfter(addressChanged(), 88)), 'wait SeenOnlyOnce');
});

test('the second observation counts after two minutes, followed by a grace period for the operator', () => {
  assert.equal(outcomeOf(decideAfter(addressChanged(), 120)), 'wait OperatorGrace');
  assert.equal(outcomeOf(decideAfter(addressChanged(), 180)), 'proceed');
});

test('a different fault on the same master is a new sighting', () => {
  const before = sightingOf({
    ...addressChanged('master-2', '10.78.0.99'),
    at: secondsAfter(etcdObservedAt, -600),
  });
  assert.ok(before);
  const observation = { ...addressChanged(), before: { ...before, last: secondsAfter(etcdObservedAt, -1) } };
  assert.equal(
    outcomeOf(decideRunbook(etcdRecovery, etcdDecisionOn(observation), digestOf)),
    'wait SeenOnlyOnce',
  );
});

test('an address change stays the same fault if the operator removes the stale member in the meantime', () => {
  const before = sightingOf({ ...addressChanged(), at: secondsAfter(etcdObservedAt, -200) });
  assert.ok(before);
  const observation = { ...memberRemoved(addressChanged(), 'master-2'), before };
  assert.equal(sightingOf(observation)?.since, before.since);
});

test('a healthy observation resets the sighting', () => {
  assert.equal(sightingOf(healthyCluster()), undefined);
});

test('an observation from an hour ago does not count as an earlier sighting', () => {
  const before = sightingOf({ ...addressChanged(), at: secondsAfter(etcdObservedAt, -3_600) });
  assert.ok(before);
  const observation = { ...addressChanged(), before };
  assert.equal(
    outcomeOf(decideRunbook(etcdRecovery, etcdDecisionOn(observation), digestOf)),
    'wait SeenOnlyOnce',
  );
});

test('a clock that moved backward does not extend a sighting', () => {
  const before = sightingOf({ ...addressChanged(), at: secondsAfter(etcdObservedAt, 600) });
  assert.ok(before);
  const observation = { ...addressChanged(), before };
  assert.equal(
    outcomeOf(decideRunbook(etcdRecovery, etcdDecisionOn(observation), digestOf)),
    'wait SeenOnlyOnce',
  );
});

test('the run waits for a Machine that still has the old address, and says so', () => {
  const verdict = decideEtcd(machineBehind());
  assert.equal(outcomeOf(verdict), 'wait MachineLags');
  assert.ok(verdict.evidence.some(({ fact }) => fact.includes('10.78.0.13')));
});

test('an in-place update does not wait for the Machine', () => {
  const policy = { ...defaultEtcdPolicy, inPlace: true };
  assert.equal(outcomeOf(decideEtcd(machineBehind(), { policy })), 'proceed');
});

test('the run waits while a learner is joining at the node’s new address', () => {
  const observation = memberRemoved(addressChanged());
  for (const { view } of observation.masters) {
    if (view.members.known)
      view.members.value.push({ ...memberOf('', 'abcdef', '10.78.0.23'), learner: true });
    if (view.reach.known) view.reach.value.push({ memberId: 'abcdef', healthy: true, detail: '' });
  }
  assert.equal(outcomeOf(decideEtcd(observation)), 'wait OperatorHealing');
});

test('the run waits for an upgrade or a machine config rollout before it refuses', () => {
  const upgrading = addressChanged();
  knownValue(upgrading.version).progressing = true;
  assert.equal(outcomeOf(decideEtcd(upgrading)), 'wait UpgradeInProgress');
  const rebooting = addressChanged();
  knownValue(rebooting.pools)[0]!.updating = true;
  assert.equal(outcomeOf(decideEtcd(rebooting)), 'wait MachineConfigRollOut');
});

test('the run waits for a progressing rollout on any master', () => {
  for (const index of [0, 2]) {
    const observation = addressChanged();
    rollingOutAt(observation, index);
    assert.equal(outcomeOf(decideAfter(observation, 120)), 'wait RollOutInProgress', `master-${index}`);
  }
});

test('the run does not wait for a rollout that is blocked only by the broken member', () => {
  const observation = addressChanged();
  rollingOutAt(observation, 2);
  assert.equal(outcomeOf(decideAfter(observation, 299)), 'wait RollOutInProgress');
  assert.equal(outcomeOf(decideAfter(observation, 300)), 'proceed');
});

test('a rollout that has progressed since the previous observation is not stalled', () => {
  const earlier = addressChanged();
  rollingOutAt(earlier, 0);
  const before = sightingOf({ ...earlier, at: secondsAfter(etcdObservedAt, -900) });
  assert.ok(before);
  const observation = { ...addressChanged(), before: { ...before, last: secondsAfter(etcdObservedAt, -1) } };
  rollingOutAt(observation, 2);
  const verdict = decideRunbook(etcdRecovery, etcdDecisionOn(observation), digestOf);
  assert.equal(outcomeOf(verdict), 'wait RollOutInProgress');
});

function machineBehind(): EtcdObservation {
  const observation = addressChanged();
  const machine = knownValue(etcdMaster(observation, 'master-2').machine);
  if (machine.state === 'present') machine.addresses = ['10.78.0.13'];
  return observation;
}

/** The address changed during a rollout, so the certificates are still for the old address. */
function rollingOutAt(observation: EtcdObservation, index: number): void {
  const operator = knownValue(observation.operator);
  operator.latestAvailableRevision = 3;
  operator.nodeStatuses.forEach((one, at) => (one.currentRevision = at === index ? 2 : 3));
  Object.assign(operator.nodeStatuses[index]!, { targetRevision: 3 });
  operator.conditions = operator.conditions.filter(({ type }) => type !== 'RevisionControllerDegraded');
  const stale = certificatesFor('master-2', ['10.78.0.13']);
  etcdMaster(observation, 'master-2').certificates = known({ secrets: stale, inAllCerts: stale }, '');
}

/** The status that the kubelet reports between a container's exit and its restart backoff. */
function justFailed(): EtcdObservation {
  const observation = dataCorrupt();
  const pod = knownValue(etcdMaster(observation, 'master-2').pod);
  const etcd = pod.state === 'present' ? pod.containers.find(({ name }) => name === 'etcd') : undefined;
  Object.assign(etcd ?? {}, { state: 'terminated', reason: 'Error', restarts: 1 });
  return observation;
}

test('a member that has just failed, with a cause on its disk, is rechecked for two minutes', () => {
  assert.equal(outcomeOf(decideAfter(justFailed(), 0)), 'wait SeenOnlyOnce');
  assert.equal(outcomeOf(decideAfter(justFailed(), 119)), 'wait SeenOnlyOnce');
  assert.equal(outcomeOf(decideAfter(justFailed(), 121)), 'refuse MemberTransientlyBad');
});

test('a member that failed for no known reason is refused immediately', () => {
  const observation = justFailed();
  const host = knownValue(etcdMaster(observation, 'master-2').host);
  host.data.faults = [];
  host.log.dataCorrupt = 0;
  assert.equal(outcomeOf(decideAfter(observation, 0)), 'refuse MemberTransientlyBad');
});

test('a wait of fixed length says when it ends', () => {
  for (const [seen, left] of [
    [88, 32],
    [130, 50],
  ] as const)
    assert.partialDeepStrictEqual(decideAfter(addressChanged(), seen), {
      until: secondsAfter(etcdObservedAt, left),
    });
});
