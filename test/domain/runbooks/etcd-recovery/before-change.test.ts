import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { unknown } from '../../../../domain/cluster/reading.ts';
import { defaultEtcdPolicy } from '../../../../domain/run/policy/policy.ts';
import { checkBeforeChange, membershipOf } from '../../../../domain/runbooks/etcd-recovery/before-change.ts';
import { planFor } from '../../../support/etcd/decisions.ts';
import { addressChanged, dataCorrupt, memberDown, memberRemoved } from '../../../support/etcd/faults.ts';
import { etcdMaster, healthyCluster, knownValue } from '../../../support/etcd/observations.ts';
import { replaced } from '../../../support/etcd/recovered.ts';
import { holdOverride } from '../../../support/etcd/refusals.ts';

const policy = defaultEtcdPolicy;
const plan = planFor(addressChanged());
const inPlace = planFor(addressChanged(), { policy: { ...policy, inPlace: true } });

test('the approved change is allowed while nothing has changed', () => {
  assert.equal(checkBeforeChange(addressChanged(), plan, { policy }), undefined);
  assert.equal(checkBeforeChange(addressChanged(), inPlace, { policy }), undefined);
});

test('a removal whose response was lost is confirmed by querying every survivor', () => {
  const observation = memberRemoved(addressChanged());
  assert.equal(membershipOf(observation.masters, plan.pins), 'removed');
  assert.equal(checkBeforeChange(observation, plan, { policy }), undefined);
});

test('a removal that one survivor has not seen is neither complete nor repeated', () => {
  const observation = memberRemoved(addressChanged());
  etcdMaster(observation, 'master-1').view.members = etcdMaster(addressChanged(), 'master-1').view.members;
  assert.equal(membershipOf(observation.masters, plan.pins), 'unclear');
  assert.match(checkBeforeChange(observation, plan, { policy }) ?? '', /unclear/);
});

test('membership is unclear if a survivor cannot be queried', () => {
  const observation = memberRemoved(addressChanged());
  etcdMaster(observation, 'master-1').view.members = unknown('timed out', '');
  assert.equal(membershipOf(observation.masters, plan.pins), 'unclear');
});

test('"not found" from another cluster, or from an unknown member, does not count', () => {
  const elsewhere = memberRemoved(addressChanged());
  knownValue(etcdMaster(elsewhere, 'master-0').view.self).clusterId = 'deadbeef';
  assert.equal(membershipOf(elsewhere.masters, plan.pins), 'unclear');
  const unknownMember = memberRemoved(addressChanged());
  knownValue(etcdMaster(unknownMember, 'master-0').view.self).memberId = 'abcdef';
  assert.equal(membershipOf(unknownMember.masters, plan.pins), 'unclear');
});

test('empty member lists, as returned by a helper without a network, do not confirm a removal', () => {
  const observation = addressChanged();
  for (const { view } of observation.masters) if (view.members.known) view.members.value = [];
  assert.equal(membershipOf(observation.masters, plan.pins), 'unclear');
});

test('nothing more is removed once the operator has added a healthy new member', () => {
  assert.equal(membershipOf(replaced(plan).masters, plan.pins), 'removed');
});

test('for an in-place update, the new peer URL means success and any other URL stops the run', () => {
  const updated = withPeerUrl('https://10.78.0.23:2380');
  assert.equal(membershipOf(updated.masters, inPlace.pins), 'updated');
  assert.equal(checkBeforeChange(updated, inPlace, { policy }), undefined);
  assert.equal(
    membershipOf(updated.masters, plan.pins),
    'changed',
    'a removal does not expect a new peer URL',
  );
  assert.match(
    checkBeforeChange(withPeerUrl('https://10.78.0.5:2380'), inPlace, { policy }) ?? '',
    /different peer URL/,
  );
});

const preflightFailures: [string, RegExp, (observation: EtcdObservation) => unknown][] = [
  ['a survivor has failed', /quorum/, (seen) => memberDown(seen, 'master-0')],
  [
    'a survivor has stopped serving linearizable reads',
    /only some.*master-0/,
    (seen) => (knownValue(etcdMaster(seen, 'master-0').view.read).healthy = false),
  ],
  [
    'the member has recovered',
    /only some/,
    (seen) =>
      [0, 1].forEach((at) =>
        knownValue(seen.masters[at]!.view.reach).forEach((one) => Object.assign(one, { healthy: true })),
      ),
  ],
  [
    'an alarm was raised',
    /NOSPACE/,
    (seen) => knownValue(etcdMaster(seen, 'master-0').view.alarms).push({ memberId: 'x', type: 'NOSPACE' }),
  ],
  [
    'a leader election has started',
    /leader/,
    (seen) => (knownValue(etcdMaster(seen, 'master-0').view.status).leader = '0'),
  ],
  [
    'the node was reinstalled',
    /was recreated/,
    (seen) => (knownValue(etcdMaster(seen, 'master-2').node).uid = 'other'),
  ],
  [
    'the node’s address has changed again',
    /changed its addresses/,
    (seen) => (knownValue(etcdMaster(seen, 'master-2').node).internalIps = ['10.78.0.24']),
  ],
  [
    'someone else has set the override',
    /outside this run/,
    (seen) => (knownValue(seen.operator).lease = { state: 'foreign', evidence: ['true'] }),
  ],
  [
    'a health check has started to remediate a survivor',
    /is remediating/,
    (seen) => (knownValue(seen.remediators)[0]!.remediates = ['master-0']),
  ],
  ['the API has become unreachable', /API/, (seen) => (seen.api = unknown('ECONNREFUSED', ''))],
];

for (const [name, expected, change] of preflightFailures) {
  test(`nothing is removed when ${name} since the approval`, () => {
    const observation = addressChanged();
    change(observation);
    assert.match(checkBeforeChange(observation, plan, { policy }) ?? 'passed', expected);
  });
}

/** Quarantine moves the data regardless of its member ID, so the plan may or may not be bound to a member. */
const moves: [string, EtcdObservation][] = [
  ['with a member in the plan', dataCorrupt()],
  ['without a member in the plan', memberRemoved(dataCorrupt())],
];

for (const [name, seen] of moves) {
  const moving = planFor(seen);

  test(`data that is still corrupt can be moved, ${name}`, () => {
    assert.equal(checkBeforeChange(seen, moving, { policy }, 'data'), undefined);
  });

  test(`the data of a healthy member that has joined since is never moved, ${name}`, () => {
    const because = checkBeforeChange(replaced(moving), moving, { policy }, 'data');
    assert.match(because ?? 'passed', /healthy/);
  });
}

test('the data can still be moved if the operator has removed the member in the meantime', () => {
  const moving = planFor(dataCorrupt());
  const gone = memberRemoved(dataCorrupt());
  assert.equal(membershipOf(gone.masters, moving.pins), 'removed');
  assert.equal(checkBeforeChange(gone, moving, { policy }, 'data'), undefined);
});

test('data is not moved if a different member is now failing on the same node', () => {
  const moving = planFor(memberRemoved(dataCorrupt()));
  const because = checkBeforeChange(dataCorrupt(), moving, { policy }, 'data');
  assert.match(because ?? 'passed', /missing member on master-2/);
});

test('a plan without a member is also rechecked, so a healthy cluster gets no override', () => {
  const rejoining = planFor(memberRemoved(addressChanged()));
  assert.equal(checkBeforeChange(memberRemoved(addressChanged()), rejoining, { policy }), undefined);
  assert.match(checkBeforeChange(replaced(rejoining), rejoining, { policy }) ?? '', /healthy/);
});

test('the run’s own override passes the check', () => {
  const observation = addressChanged();
  holdOverride(observation, 'r');
  const owner = { workflow: 'recovery/lab', run: 'r' };
  assert.equal(checkBeforeChange(observation, plan, { policy, owner }), undefined);
  assert.match(checkBeforeChange(observation, plan, { policy }) ?? '', /another run/);
});

test('a cluster that has recovered is not changed', () => {
  assert.match(checkBeforeChange(healthyCluster(), plan, { policy }) ?? '', /healthy/);
});

function withPeerUrl(url: string): EtcdObservation {
  const observation = addressChanged();
  for (const { view } of observation.masters) if (view.members.known) view.members.value[2]!.peerUrls = [url];
  return observation;
}

test('the cluster, the executor and the survivors are rechecked even if the plan has no member to compare', () => {
  const { member: _member, ...target } = plan.pins.target;
  for (const [because, change] of [
    [/this is cluster \w+, not b2/, { clusterId: 'b2' }],
    [/target member/, { executor: { ...plan.pins.executor, node: target.node } }],
    [/as member b2/, { survivors: [{ ...plan.pins.executor, memberId: 'b2' }] }],
  ] satisfies [RegExp, Partial<typeof plan.pins>][]) {
    const params = { ...plan.pins, target, ...change };
    assert.match(checkBeforeChange(addressChanged(), { ...plan, pins: params }, { policy }) ?? '', because);
  }
});
