import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { hostsOf, includesHost } from '../../../../domain/cluster/etcd/addresses.ts';
import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { known, unknown, valueOf } from '../../../../domain/cluster/reading.ts';
import { decideRunbook } from '../../../../domain/run/decide.ts';
import { defaultEtcdPolicy } from '../../../../domain/run/policy/policy.ts';
import type { EtcdPlan } from '../../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { etcdRecovery } from '../../../../domain/runbooks/etcd-recovery/runbook.ts';
import { digestOf } from '../../../../lib/digest.ts';
import { decideEtcd, etcdDecisionOn, outcomeOf, seenFor } from '../../../support/etcd/decisions.ts';
import {
  addressChanged,
  certificateBroken,
  crashLooping,
  dataCorrupt,
  dataLost,
  memberDown,
  memberRemoved,
} from '../../../support/etcd/faults.ts';
import {
  condition,
  etcdMaster,
  healthyCluster,
  knownValue,
  podOf,
  replaceCondition,
} from '../../../support/etcd/observations.ts';

/** Safety invariants, checked over many observations. */

const five = ['m-0', 'm-1', 'm-2', 'm-3', 'm-4'];

const cases: Record<string, () => EtcdObservation> = {
  'a changed address': () => addressChanged(),
  'lost data': () => dataLost(),
  'corrupt data': () => dataCorrupt(),
  'a broken certificate': () => certificateBroken(),
  'a removed member': () => memberRemoved(addressChanged()),
  'one of five': () => addressChanged('m-3', '10.78.0.99', healthyCluster(five)),
};

/** Every reading in an observation, by its path. */
function readingsIn(value: unknown, path: string[] = []): string[] {
  if (typeof value !== 'object' || value === null) return [];
  const own = 'known' in value ? [path.join('.')] : [];
  return [...own, ...Object.entries(value).flatMap(([key, inner]) => readingsIn(inner, [...path, key]))];
}

function makeUnknown(observation: EtcdObservation, path: string): void {
  const keys = path.split('.');
  const last = keys.pop() ?? '';
  let at = observation as unknown as Record<string, unknown>; // the path comes from this object
  for (const key of keys) at = at[key] as Record<string, unknown>;
  at[last] = unknown('timed out after 5 s', 'a test');
}

/** Readings that the decision does not need. Any other unknown reading must prevent a plan. */
function isOptional(path: string, target: number, name: string): boolean {
  const [, index, part] = path.split('.');
  if (!path.startsWith('masters.')) return false;
  const isTarget = Number(index) === target;
  // The broken member does not respond anyway, and the snapshot is never taken from it.
  if (isTarget && (part === 'view' || part === 'room')) return true;
  // Only data and file faults need an inspection of the target's host; survivors' hosts are never inspected.
  if (part === 'host')
    return !isTarget || !['lost data', 'corrupt data', 'a broken certificate'].includes(name);
  // A survivor's kubelet and certificates are not touched, and another survivor may have disk space.
  if (!isTarget && ['kubelet', 'certificates', 'room'].includes(part ?? '')) return true;
  // A member that is not replaced needs no Machine.
  return isTarget && part === 'machine' && name === 'a broken certificate';
}

for (const [name, fixture] of Object.entries(cases)) {
  test(`${name}: the recovery never proceeds if a required reading is unknown`, () => {
    const target = name === 'one of five' ? 3 : 2;
    assert.equal(outcomeOf(decideEtcd(fixture())), 'proceed');
    let needed = 0;
    for (const path of readingsIn(fixture())) {
      const observation = fixture();
      const { before } = seenFor(observation, 600);
      makeUnknown(observation, path);
      // The sighting is from before the reading became unknown.
      const verdict = decideRunbook(
        etcdRecovery,
        { ...etcdDecisionOn({ ...observation, ...(before ? { before } : {}) }) },
        digestOf,
      );
      if (isOptional(path, target, name)) continue;
      needed++;
      assert.notEqual(outcomeOf(verdict), 'proceed', path);
    }
    assert.ok(needed > 20, `${needed} readings were required`);
  });
}

type Failure = [string, (observation: EtcdObservation, node: string) => unknown];

const failures: Failure[] = [
  ['does not respond', (seen, node) => memberDown(seen, node)],
  ['has lost its data', (seen, node) => dataLost(node, seen)],
  ['has corrupt data', (seen, node) => dataCorrupt(node, seen)],
  ['has a new address', (seen, node) => addressChanged(node, '10.78.0.88', seen)],
  ['has a broken certificate', (seen, node) => certificateBroken(node, seen)],
];

for (const [name, fail] of failures) {
  test(`the recovery never proceeds when a second member ${name}, with three or five members`, () => {
    for (const [first, inflict] of failures) {
      for (const names of [['m-0', 'm-1', 'm-2'], five]) {
        for (const other of names.filter((one) => one !== 'm-1')) {
          const observation = healthyCluster(names);
          inflict(observation, 'm-1');
          fail(observation, other);
          const verdict = decideEtcd(observation);
          assert.equal(verdict.kind, 'refuse', `${first}, and ${other} ${name}: ${outcomeOf(verdict)}`);
        }
      }
    }
  });
}

test('the recovery never proceeds under a foreign override', () => {
  for (const fixture of Object.values(cases)) {
    const observation = fixture();
    knownValue(observation.operator).lease = { state: 'foreign', evidence: ['it is true'] };
    assert.equal(outcomeOf(decideEtcd(observation)), 'refuse ForeignOverride');
  }
});

/** Faults that are applied to random masters. */
const extraFaults: ((observation: EtcdObservation, node: string) => unknown)[] = [
  ...failures.map(([, inflict]) => inflict),
  (seen, node) => crashLooping(seen, node),
  (seen, node) => memberRemoved(seen, node),
  (seen, node) => (knownValue(etcdMaster(seen, node).node).ready = 'Unknown'),
  (seen, node) => (etcdMaster(seen, node).kubelet = unknown('refused', '')),
  (seen, node) => (etcdMaster(seen, node).view.members = unknown('timed out', '')),
  (seen, node) => (etcdMaster(seen, node).view.read = known({ healthy: true, detail: '' }, '')),
  (seen, node) => (etcdMaster(seen, node).machine = known({ state: 'none' }, '')),
  (seen, node) => (podOf(seen, node).env = {}),
  (seen, node) => (podOf(seen, node).env['NODE_m_0_IP'] = '10.78.0.66'),
  (seen, node) => knownValue(etcdMaster(seen, node).node).internalIps.push('10.78.0.12'),
  (seen) =>
    replaceCondition(knownValue(seen.operator), condition('RevisionControllerDegraded', 'False', '', '')),
  (seen) => (knownValue(seen.operator).lease = { state: 'foreign', evidence: [] }),
  (seen) => (knownValue(seen.operator).latestAvailableRevision = 3),
  (seen, node) => {
    const { alarms } = etcdMaster(seen, node).view;
    if (alarms.known) alarms.value.push({ memberId: 'x', type: 'NOSPACE' });
  },
  (seen, node) => {
    const { members } = etcdMaster(seen, node).view;
    if (members.known && members.value[0]) members.value[0].learner = true;
  },
];

const scenarios = fc.constantFrom(five.slice(0, 3), five).chain((names) =>
  fc.record({
    names: fc.constant(names),
    injected: fc.array(fc.tuple(fc.constantFrom(...extraFaults), fc.constantFrom(...names)), {
      minLength: 1,
      maxLength: 3,
    }),
    inPlace: fc.boolean(),
  }),
);

test('with up to three random faults, every plan keeps quorum, has one target and respects foreign overrides', async () => {
  const counts = new Map<string, number>();
  await fc.assert(
    fc.property(scenarios, ({ names, injected, inPlace }) => {
      const observation = healthyCluster(names);
      for (const [fault, node] of injected) attempt(fault, observation, node);
      const verdict = decideEtcd(observation, { policy: { ...defaultEtcdPolicy, inPlace } });
      const outcome = outcomeOf(verdict);
      counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
      if (verdict.kind === 'proceed') assertSafe(observation, verdict.plan);
    }),
    { seed: 20_261_122, numRuns: 2_000 },
  );
  assert.ok((counts.get('proceed') ?? 0) > 100, JSON.stringify([...counts]));
  assert.ok(counts.size > 12, 'the scenarios must lead to many different verdicts');
});

/** Some faults cannot be combined, such as removing the same member twice. */
function attempt(fault: (typeof extraFaults)[number], observation: EtcdObservation, node: string): void {
  try {
    fault(observation, node);
  } catch (error) {
    if (!(error instanceof Error && error.message.includes('in this observation'))) throw error;
  }
}

function assertSafe(observation: EtcdObservation, { pins: params, steps }: EtcdPlan): void {
  const { target, executor, survivors } = params;
  assert.equal(
    survivors.length,
    observation.masters.length - 1,
    'every master except the target is a survivor',
  );
  assert.ok(survivors.every(({ node }) => node !== target.node) && executor.node !== target.node);
  assert.equal(valueOf(observation.operator)?.lease.state, 'free');
  for (const { node, memberId } of survivors) {
    const { view } = etcdMaster(observation, node);
    assert.equal(knownValue(view.read).healthy, true);
    assert.deepEqual(knownValue(view.alarms), []);
    const members = knownValue(view.members);
    assert.ok(members.every(({ learner }) => !learner));
    assert.equal(members.length, observation.masters.length - (target.member ? 0 : 1));
    assert.notEqual(memberId, target.member?.id);
    const reached = knownValue(view.reach).find((one) => one.memberId === target.member?.id);
    assert.equal(reached?.healthy, target.member ? false : undefined);
    const own = members.find(({ id }) => id === memberId);
    const addresses = knownValue(etcdMaster(observation, node).node).internalIps;
    assert.ok(hostsOf(own?.peerUrls ?? []).some((host) => includesHost(addresses, host)));
  }
  assert.equal(
    steps.some(({ id }) => id === 'remove-member'),
    params.strategy === 'replace' && target.member !== undefined,
  );
}
