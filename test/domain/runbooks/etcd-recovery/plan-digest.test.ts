import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { EtcdObservation } from '../../../../domain/cluster/etcd/observation.ts';
import { known } from '../../../../domain/cluster/reading.ts';
import type { EtcdPlan } from '../../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { decideEtcd, outcomeOf, planFor } from '../../../support/etcd/decisions.ts';
import {
  addressChanged,
  certificateBroken,
  dataCorrupt,
  dataLost,
  memberRemoved,
} from '../../../support/etcd/faults.ts';
import { etcdMaster, knownValue } from '../../../support/etcd/observations.ts';
import { secondsAfter } from '../../../support/observations.ts';

const stable: [string, () => EtcdObservation][] = [
  ['a changed address', () => addressChanged()],
  ['lost data', () => dataLost()],
  ['corrupt data', () => dataCorrupt()],
  ['a broken certificate', () => certificateBroken()],
  ['a removed member', () => memberRemoved(addressChanged())],
];

/** Fails unless the observation leads to a plan: other verdicts have no digest to compare. */
function digestFor(observation: EtcdObservation): string {
  const verdict = decideEtcd(observation);
  assert.ok(verdict.kind === 'proceed', `${outcomeOf(verdict)}: ${verdict.because}`);
  return verdict.digest;
}

for (const [name, fixture] of stable) {
  test(`${name}: two observations give the same digest, so approvals stay valid`, () => {
    assert.equal(digestFor(later(fixture())), digestFor(fixture()));
  });
}

const binding: [string, (observation: EtcdObservation) => unknown][] = [
  ['another member', (seen) => replaceInMasters(seen, '8e9e05c52164694f', '8e9e05c521646950')],
  ['another new address', (seen) => replaceInMasters(seen, '10.78.0.23', '10.78.0.77')],
  [
    'another Node of the same name',
    (seen) => (knownValue(etcdMaster(seen, 'master-2').node).uid = 'reinstalled'),
  ],
  ['another key for the copy', (seen) => (knownValue(seen.copies).recipient = 'age1other')],
  ['another cluster', (seen) => replaceInMasters(seen, 'cdf818194e3a8c32', 'cdf818194e3a8c33')],
  ['other remediators', (seen) => (seen.remediators = known([], ''))],
];

for (const [name, change] of binding) {
  test(`the approval of a plan does not apply to ${name}`, () => {
    const observation = addressChanged();
    change(observation);
    assert.notEqual(digestFor(observation), digestFor(addressChanged()));
  });
}

test('every step has a postcondition, and a rollback unless it is the point of no return', () => {
  const plans = stable.map(([, fixture]) => planFor(fixture()));
  for (const step of plans.flatMap((plan: EtcdPlan) => plan.steps)) {
    assert.ok(step.proof !== '' && step.sentence !== '', step.id);
    assert.equal(step.undo === undefined, step.pointOfNoReturn === true, step.id);
  }
});

test('every step before the point of no return is reversible', () => {
  for (const [, fixture] of stable) {
    const { steps } = planFor(fixture());
    const at = steps.findIndex(({ pointOfNoReturn }) => pointOfNoReturn);
    assert.ok(steps.slice(0, Math.max(at, 0)).every(({ risk }) => risk === 'reversible'));
  }
});

test('the snapshot, its copy, the removal and the verification cannot be skipped', () => {
  const { steps } = planFor(addressChanged());
  for (const id of ['snapshot', 'copy-off-node', 'remove-member', 'verify'])
    assert.equal(steps.find((step) => step.id === id)?.skipMeans, undefined, id);
});

/** Changes everything that can vary while the fault stays the same. */
function later(observation: EtcdObservation): EtcdObservation {
  observation.at = secondsAfter(observation.at, 77);
  for (const { view, pod, room } of observation.masters) {
    if (view.status.known) {
      view.status.value.raftIndex += 400;
      view.status.value.raftAppliedIndex += 400;
      view.status.value.revision += 377;
      view.status.value.dbSizeBytes += 4_096;
      view.status.value.raftTerm += 1;
    }
    if (room.known) room.value.freeBytes -= 5_000_000;
    if (pod.known && pod.value.state === 'present') for (const one of pod.value.containers) one.restarts += 3;
  }
  for (const { view } of observation.masters)
    if (view.status.known) view.status.value.leader = '8e9e05c52164694e';
  knownValue(observation.operator).resourceVersion = '1044';
  knownValue(observation.api).server = 'https://10.78.0.12:6443';
  return observation;
}

function replaceInMasters(observation: EtcdObservation, from: string, to: string): void {
  const text = JSON.stringify(observation.masters).replaceAll(from, to);
  observation.masters = JSON.parse(text);
}
