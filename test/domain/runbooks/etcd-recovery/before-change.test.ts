import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { unknown } from '../../../../domain/cluster/reading.ts';
import { defaultEtcdPolicy } from '../../../../domain/run/etcd-policy.ts';
import { checkBeforeChange, membershipOf } from '../../../../domain/runbooks/etcd-recovery/before-change.ts';
import { planFor } from '../../../support/etcd/decisions.ts';
import { addressChanged, dataCorrupt, memberDown, memberRemoved } from '../../../support/etcd/faults.ts';
import { replaced } from '../../../support/etcd/healed.ts';
import { etcdMaster, healthyCluster, knownValue } from '../../../support/etcd/observations.ts';
import { lease } from '../../../support/etcd/refusals.ts';

const policy = defaultEtcdPolicy;
const plan = planFor(addressChanged());
const inPlace = planFor(addressChanged(), { policy: { ...policy, inPlace: true } });

test('what was approved may be done while nothing has changed', () => {
  assert.equal(checkBeforeChange(addressChanged(), plan, { policy }), undefined);
  assert.equal(checkBeforeChange(addressChanged(), inPlace, { policy }), undefined);
});

test('a removal whose reply was lost is confirmed by asking every survivor', () => {
  const observation = memberRemoved(addressChanged());
  assert.equal(membershipOf(observation.masters, plan.pins), 'removed');
  assert.equal(checkBeforeChange(observation, plan, { policy }), undefined);
});

test('a removal that one survivor has not heard of is not done yet, and is not repeated', () => {
  const observation = memberRemoved(addressChanged());
  etcdMaster(observation, 'master-1').view.members = etcdMaster(addressChanged(), 'master-1').view.members;
  assert.equal(membershipOf(observation.masters, plan.pins), 'unclear');
  assert.match(checkBeforeChange(observation, plan, { policy }) ?? '', /unclear/);
});

test('a survivor that cannot be asked leaves it unclear', () => {
  const observation = memberRemoved(addressChanged());
  etcdMaster(observation, 'master-1').view.members = unknown('timed out', '');
  assert.equal(membershipOf(observation.masters, plan.pins), 'unclear');
});

test('"not found" from another cluster, or from an unknown member, does not count', () => {
  const elsewhere = memberRemoved(addressChanged());
  knownValue(etcdMaster(elsewhere, 'master-0').view.self).clusterId = 'deadbeef';
  assert.equal(membershipOf(elsewhere.masters, plan.pins), 'unclear');
  const stranger = memberRemoved(addressChanged());
  knownValue(etcdMaster(stranger, 'master-0').view.self).memberId = 'abcdef';
  assert.equal(membershipOf(stranger.masters, plan.pins), 'unclear');
});

test('lists that are empty, as a helper without a network returns them, prove no removal', () => {
  const observation = addressChanged();
  for (const { view } of observation.masters) if (view.members.known) view.members.value = [];
  assert.equal(membershipOf(observation.masters, plan.pins), 'unclear');
});

test('once the operator has put the healthy new member there, nothing more is removed', () => {
  assert.equal(membershipOf(replaced(plan).masters, plan.pins), 'removed');
});

test('in place, the new peer URL means that it is done, and any other URL stops the run', () => {
  const updated = withPeerUrl('https://10.78.0.23:2380');
  assert.equal(membershipOf(updated.masters, inPlace.pins), 'updated');
  assert.equal(checkBeforeChange(updated, inPlace, { policy }), undefined);
  assert.equal(membershipOf(updated.masters, plan.pins), 'changed', 'a removal was not about that');
  assert.match(
    checkBeforeChange(withPeerUrl('https://10.78.0.5:2380'), inPlace, { policy }) ?? '',
    /changed/,
  );
});

const objections: [string, RegExp, (observation: EtcdObservation) => unknown][] = [
  ['a survivor has failed meanwhile', /quorum/, (seen) => memberDown(seen, 'master-0')],
  [
    'a survivor answers no linearizable read any more',
    /learnt|agree/,
    (seen) => (knownValue(etcdMaster(seen, 'master-0').view.read).healthy = false),
  ],
  [
    'the member has come back',
    /do not agree|healthy/,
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
    'an election goes on',
    /leader/,
    (seen) => (knownValue(etcdMaster(seen, 'master-0').view.status).leader = '0'),
  ],
  [
    'the node was reinstalled',
    /another one/,
    (seen) => (knownValue(etcdMaster(seen, 'master-2').node).uid = 'other'),
  ],
  [
    'the node has yet another address',
    /another one|other addresses/,
    (seen) => (knownValue(etcdMaster(seen, 'master-2').node).internalIps = ['10.78.0.24']),
  ],
  [
    'somebody has set the override',
    /somebody else/,
    (seen) => (knownValue(seen.operator).lease = { state: 'foreign', evidence: ['true'] }),
  ],
  [
    'a health check has begun to remediate a survivor',
    /remediate/,
    (seen) => (knownValue(seen.remediators)[0]!.remediates = ['master-0']),
  ],
  ['the API is gone', /API/, (seen) => (seen.api = unknown('ECONNREFUSED', ''))],
];

for (const [name, expected, change] of objections) {
  test(`nothing is removed when ${name} since the vote`, () => {
    const observation = addressChanged();
    change(observation);
    assert.match(checkBeforeChange(observation, plan, { policy }) ?? 'no objection', expected);
  });
}

/** Quarantine moves whatever lies there, by no id: its plan may pin the member that was bad, or none at all. */
const moves: [string, EtcdObservation][] = [
  ['with a pinned member', dataCorrupt()],
  ['without one', memberRemoved(dataCorrupt())],
];

for (const [name, seen] of moves) {
  const moving = planFor(seen);

  test(`data that is still bad may be moved, ${name}`, () => {
    assert.equal(checkBeforeChange(seen, moving, { policy }, 'data'), undefined);
  });

  test(`the data of a healthy member that has joined since is never moved, ${name}`, () => {
    const because = checkBeforeChange(replaced(moving), moving, { policy }, 'data');
    assert.match(because ?? 'no objection', /healthy/);
  });
}

test('if the operator has removed the bad member meanwhile, its data may still be moved', () => {
  const moving = planFor(dataCorrupt());
  const gone = memberRemoved(dataCorrupt());
  assert.equal(membershipOf(gone.masters, moving.pins), 'removed');
  assert.equal(checkBeforeChange(gone, moving, { policy }, 'data'), undefined);
});

test('data is not moved from under another member that is broken in the same place', () => {
  const moving = planFor(memberRemoved(dataCorrupt()));
  const because = checkBeforeChange(dataCorrupt(), moving, { policy }, 'data');
  assert.match(because ?? 'no objection', /place without a member/);
});

test('a plan that pins no member is checked before it acts too: a healthy cluster needs no override', () => {
  const rejoining = planFor(memberRemoved(addressChanged()));
  assert.equal(checkBeforeChange(memberRemoved(addressChanged()), rejoining, { policy }), undefined);
  assert.match(checkBeforeChange(replaced(rejoining), rejoining, { policy }) ?? '', /healthy/);
});

test('the run’s own override is no objection', () => {
  const observation = addressChanged();
  lease(observation, 'r');
  const owner = { workflow: 'recovery/lab', run: 'r' };
  assert.equal(checkBeforeChange(observation, plan, { policy, owner }), undefined);
  assert.match(checkBeforeChange(observation, plan, { policy }) ?? '', /another run/);
});

test('a cluster that is healthy again is left alone', () => {
  assert.match(checkBeforeChange(healthyCluster(), plan, { policy }) ?? '', /healthy/);
});

function withPeerUrl(url: string): EtcdObservation {
  const observation = addressChanged();
  for (const { view } of observation.masters) if (view.members.known) view.members.value[2]!.peerUrls = [url];
  return observation;
}
