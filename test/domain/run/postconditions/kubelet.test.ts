import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runningPostconditions } from '../../../../domain/run/postconditions/kubelet.ts';
import { healthyObservation, kubeletOf, nodeOf, observedAt } from '../../../support/observations.ts';

for (const [readyReason, expected] of [
  ['NodeStatusUnknown', 'Unknown (NodeStatusUnknown)'],
  ['', 'Unknown'],
] as const) {
  test(`a Node that is not Ready with reason "${readyReason}" is reported as ${expected}`, () => {
    const observation = healthyObservation();
    const kubelet = kubeletOf(observation, 'master-1');
    const node = { ...nodeOf(observation, 'master-1'), ready: 'Unknown' as const, readyReason };
    const postconditions = runningPostconditions({ kubelet, node }, { since: observedAt });
    assert.equal(postconditions.find(({ claim }) => claim === 'the Node is Ready')?.fault, expected);
  });
}
