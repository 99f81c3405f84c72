import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import {
  healthyObservation,
  kubeletOf,
  masterOf,
  masters,
  unreachableBySsh,
  unresponsiveNode,
} from '../../support/observations.ts';

/** A must-gather has no node inspections and no signer status. */
function gathered(): Observation {
  const observation = healthyObservation();
  for (const name of masters) unreachableBySsh(observation, name);
  observation.origin = 'must-gather';
  observation.signer = unknown('not included in the must-gather', 'leases');
  return observation;
}

function found(observation: Observation) {
  return diagnose(observation, known({ runs: [], leaseWatched: false }, 'none'));
}

test('data that a must-gather cannot contain causes no finding', () => {
  assert.deepEqual(found(gathered()), []);
});

test('a must-gather that contains Nodes implies that etcd had quorum', () => {
  const observation = gathered();
  for (const name of ['master-1', 'master-2'])
    masterOf(observation, name).etcd = known({ healthy: false, detail: 'its pod is not ready' }, 'pod.yaml');
  assert.deepEqual(
    found(observation).map(({ code, node }) => [code, node]),
    [
      ['EtcdMemberUnhealthy', 'master-1'],
      ['EtcdMemberUnhealthy', 'master-2'],
    ],
  );
});

test('a Node that is not Ready is explained by its kubelet’s message', () => {
  const observation = gathered();
  const readyMessage = 'container runtime network not ready: no CNI configuration file';
  masterOf(observation, 'master-1').node = known(
    { ...unresponsiveNode(), ready: 'False', readyMessage },
    'node.yaml',
  );
  const [first, ...others] = found(observation);
  assert.deepEqual([first?.code, first?.node, others], ['NodeNotReady', 'master-1', []]);
  assert.match(first?.sentence ?? '', /no CNI configuration file\.$/);
});

test('a Node that is missing from the must-gather is reported from the operators’ messages', () => {
  const observation = gathered();
  observation.masters = [];
  const message =
    'NodeControllerDegraded: The master nodes not ready: node "master-1" not ready since 2023-11-03 16:28:43 +0000 UTC because KubeletNotReady (no CNI (yet)), node "master-2" not ready since 2023-11-03 16:29:00 +0000 UTC because NodeStatusUnknown (Kubelet stopped posting node status.)';
  const operator = { name: 'kube-scheduler', available: true, progressing: false, degraded: true, message };
  observation.platform.clusterOperators = known([operator], 'clusteroperators');
  const notReady = found(observation).filter(({ code }) => code === 'NodeNotReady');
  assert.deepEqual(
    notReady.map(({ node, sentence }) => [node, sentence.split(': ').at(-1)]),
    [
      ['master-1', 'no CNI (yet).'],
      ['master-2', 'Kubelet stopped posting node status.'],
    ],
  );
});

test('the kubelet’s log explains an unresponsive Node, but is ignored for a Ready Node', () => {
  const observation = gathered();
  const { journal, apiFaults } = kubeletOf(healthyObservation(), 'master-1');
  for (const name of ['master-1', 'master-2'])
    masterOf(observation, name).kubeletLog = known(
      { journal: { ...journal, anonymousForbidden: 80 }, apiFaults: apiFaults!, failingPods: [] },
      'kubelet.log',
    );
  masterOf(observation, 'master-1').node = known(unresponsiveNode(), 'node.yaml');
  assert.deepEqual(
    found(observation).map(({ code, node, remedy }) => [code, node, remedy]),
    [['KubeletAuthenticationFault', 'master-1', { runbook: 'KubeletAuthRecovery', target: 'master-1' }]],
  );
});
