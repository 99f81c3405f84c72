import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { classify } from '../../../../domain/cluster/kubelet/classification/classify.ts';
import type { Observation } from '../../../../domain/cluster/observation.ts';
import { known } from '../../../../domain/cluster/reading.ts';
import { healthyObservation, incidentOn, masterOf } from '../../../support/observations.ts';

const node = 'master-1';
const installer = {
  namespace: 'openshift-kube-controller-manager',
  name: `installer-7-${node}`,
  createdAt: '',
};

function pod(name: string, on: string, terminating: boolean) {
  return { name, node: on, phase: 'Running', terminating };
}

/** Adds an installer pod that never starts, a metal3 pod stuck on this master, and an unrelated one elsewhere. */
function withStuckPods(observation: Observation): Observation {
  masterOf(observation, node).operatorPods = known({ guards: [], unacknowledged: [installer] }, 'GET pods');
  const pods = [pod('metal3-old', node, true), pod('metal3-x', 'master-2', true)];
  observation.platform.metal3 = known({ desired: 1, available: 0, pods }, 'GET deployments/metal3');
  return observation;
}

function consequencesIn(observation: Observation): string[] {
  const facts = classify(masterOf(observation, node), observation).evidence.map(({ fact }) => fact);
  return facts.filter((fact) => fact.startsWith('consequence: '));
}

describe('the consequences of a lost identity', () => {
  it('are reported after their cause: the pod that never starts, then the stuck metal3 pod', () => {
    const consequences = consequencesIn(withStuckPods(incidentOn(node)));
    assert.equal(consequences.length, 2);
    assert.match(consequences[0] ?? '', /installer-7-master-1 .*no startTime/);
    assert.match(consequences[1] ?? '', /metal3-old .*master-1.*0 of 1/);
  });

  it('are not reported for a healthy kubelet, where the cause is different', () => {
    assert.deepEqual(consequencesIn(withStuckPods(healthyObservation())), []);
  });
});
