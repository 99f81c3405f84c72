import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Observation } from '../../../../domain/cluster/observation.ts';
import { known } from '../../../../domain/cluster/reading.ts';
import { diagnose } from '../../../../domain/diagnosis/diagnose.ts';
import { knownValue } from '../../../support/etcd/observations.ts';
import {
  healthyObservation,
  masterOf,
  secondsAfter,
  unreachableBySsh,
} from '../../../support/observations.ts';

/** Whether a client CSR that has been pending for 300 seconds is a finding. */
function isReported(observation: Observation, node: string, requester = 'system:bootstrap:abcdef') {
  const createdAt = secondsAfter(observation.at, -300);
  observation.waitingRequests = known([{ name: 'csr-1', kind: 'client', node, requester, createdAt }], '');
  const found = diagnose(observation, known({ runs: [], leaseWatched: false }, ''));
  return found.some(({ code }) => code === 'CertificateRequestsWaiting');
}

test('the bootstrap CSR of an unreachable master is stale if its Lease is newer', () => {
  const observation = unreachableBySsh(healthyObservation(), 'master-1');
  const node = knownValue(masterOf(observation, 'master-1').node);
  node.leaseRenewedAt = secondsAfter(observation.at, -600);
  assert.equal(isReported(observation, 'master-1'), true);
  node.leaseRenewedAt = secondsAfter(observation.at, -100);
  assert.equal(isReported(observation, 'master-1'), false);
  assert.equal(isReported(observation, 'master-1', 'system:node:master-1'), true, 'a renewal');
});

test('the bootstrap CSR of a worker node is stale if the controller manager keeps its Node Ready', () => {
  const observation = healthyObservation();
  observation.workers = known(
    [
      { name: 'joined', ready: 'True', cordoned: false },
      { name: 'waiting', ready: 'Unknown', cordoned: false },
    ],
    '',
  );
  assert.deepEqual(
    ['joined', 'waiting', 'new'].filter((node) => isReported(observation, node)),
    ['waiting', 'new'],
  );
  assert.equal(isReported(observation, 'joined', 'system:node:joined'), true, 'a renewal');
  knownValue(observation.signer).alive = false;
  assert.equal(isReported(observation, 'joined'), true);
});
