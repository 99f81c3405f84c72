import assert from 'node:assert/strict';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { addOverride, leavePaused, retainedEtcdData } from '../leftovers.ts';
import {
  apiUnreachable,
  kubeletOf,
  leftoverRun,
  masterOf,
  masters,
  nodeOf,
  observedAt,
  secondsAfter,
  unreachableBySsh,
  unresponsiveNode,
} from '../observations.ts';
import type { Fault } from './faults.ts';

/** Faults of the API, the masters and their kubelets, and leftovers of runs. */
export const nodeFaults: Fault[] = [
  [
    'the kubelet is stopped',
    ['KubeletStopped on master-1'],
    (_, kubelet) => (kubelet.unit.activeState = 'inactive'),
  ],
  [
    'the kubelet is stopped, so etcd on its node is not restarted',
    ['KubeletStopped on master-1', 'EtcdMemberUnhealthy on master-1 < KubeletStopped on master-1'],
    (observation, kubelet) => {
      kubelet.unit.activeState = 'inactive';
      masterOf(observation, 'master-1').etcd = known({ healthy: false, detail: 'connection refused' }, 'ssh');
    },
  ],
  [
    'the kubelet is hung',
    ['KubeletHung on master-1'],
    (observation, kubelet) => {
      kubelet.healthz = 'silent';
      becomesUnresponsive(observation);
    },
  ],
  [
    'the container runtime is hung',
    ['ContainerRuntimeHung on master-1'],
    (observation, kubelet) => {
      kubelet.runtime = 'silent';
      Object.assign(nodeOf(observation, 'master-1'), {
        ready: 'False',
        readyMessage: '[container runtime is down]',
      });
    },
  ],
  ...(['dns', 'timedOut', 'refused', 'unroutable', 'certificate'] as const).map((reason): Fault => [
    `the kubelet cannot reach the API: ${reason}`,
    ['KubeletCutOff on master-1'],
    (observation, kubelet) => {
      kubelet.identity = { accepted: 'unknown', detail: 'Unable to connect to the server' };
      kubelet.apiFaults![reason] = 9;
      becomesUnresponsive(observation);
    },
  ]),
  [
    'the kubelet is stuck on a dead connection',
    ['KubeletCutOff on master-1'],
    (observation, kubelet) => {
      kubelet.apiFaults!.deadConnection = 9;
      becomesUnresponsive(observation);
    },
  ],
  [
    'the API endpoint is down, and no kubelet can connect',
    ['ApiEndpointDown', ...masters.map((name) => `KubeletCutOff on ${name} < ApiEndpointDown`)],
    (observation) => {
      throughMaster(observation);
      for (const name of masters) {
        const kubelet = kubeletOf(observation, name);
        kubelet.identity = { accepted: 'unknown', detail: 'Unable to connect to the server' };
        kubelet.apiFaults!.refused = 9;
        becomesUnresponsive(observation, name);
      }
    },
  ],
  [
    'no master has reported recently, although their kubelets are healthy',
    ['NodesLostTogether', ...masters.map((name) => `NodeNotReady on ${name} < NodesLostTogether`)],
    (observation) => masters.forEach((name) => becomesUnresponsive(observation, name)),
  ],
  [
    'a master is unreachable over SSH',
    ['NodeUnreachable on master-1'],
    (observation) => unreachableBySsh(observation, 'master-1'),
  ],
  [
    'the node is down, and the etcd operator has no route to it',
    ['NodeUnreachable on master-1'],
    (observation) => {
      masterOf(unreachableBySsh(observation, 'master-1'), 'master-1').node = known(unresponsiveNode(), '');
      const unreached = { address: '10.78.0.12', because: 'connect: no route to host', times: 40 };
      observation.platform.unreached = known([unreached], 'log of the etcd operator');
    },
  ],
  [
    'etcd reports that it is unhealthy',
    ['EtcdMemberUnhealthy on master-1'],
    (observation) => (masterOf(observation, 'master-1').etcd = known({ healthy: false, detail: '503' }, '')),
  ],
  [
    'etcd cannot be checked',
    ['EtcdMemberUnhealthy on master-1'],
    (observation) => (masterOf(observation, 'master-1').etcd = unknown('cut', '')),
  ],
  [
    'the API server reports that it is unhealthy',
    ['ApiServerUnhealthy on master-1'],
    (observation) =>
      (masterOf(observation, 'master-1').apiServer = known({ healthy: false, detail: '500' }, '')),
  ],
  ['the API is unreachable', ['ApiUnreachable'], (observation) => apiUnreachable(observation)],
  [
    'the endpoint is unreachable, but a master responds',
    ['ApiEndpointDown'],
    (observation) => throughMaster(observation),
  ],
  [
    'nothing is reachable',
    [
      'ClusterUnreachable',
      ...masters.map((name) => `NodeUnreachable on ${name} < ClusterUnreachable`),
      'ApiUnreachable < ClusterUnreachable',
    ],
    (observation) =>
      masters.reduce((seen, node) => unreachableBySsh(seen, node), apiUnreachable(observation)),
  ],
  [
    'the signer is down',
    ['SignerDown'],
    (observation) => observation.signer.known && (observation.signer.value.alive = false),
  ],
  [
    'the signer’s status is unknown',
    ['SignerDown'],
    (observation) => (observation.signer = unknown('Forbidden', '')),
  ],
  [
    'a mirror pod is missing although the kubelet authenticates',
    ['MirrorPodMissing on master-1'],
    (observation) => (masterOf(observation, 'master-1').mirrorPods = known([], '')),
  ],
  [
    'the Node is not Ready',
    ['NodeNotReady on master-1'],
    (observation) => (nodeOf(observation, 'master-1').ready = 'False'),
  ],
  [
    'the Node cannot be read although the API responds',
    ['NodeNotReady on master-1'],
    (observation) => (masterOf(observation, 'master-1').node = unknown('there is no such Node', 'GET nodes')),
  ],
  [
    'the certificate is missing only from the disk',
    ['KubeletAuthenticationFault on master-1'],
    (_, kubelet) => (kubelet.clientCertificate = { state: 'missing' }),
  ],
  [
    'an admin certificate is stored on the node',
    ['AdminCredentialOnNode on master-1'],
    (_, kubelet) => kubelet.adminCredentials.push('/var/lib/kubelet/pki/x'),
  ],
  [
    'the kubelet runs with an admin certificate',
    ['AdminCredentialOnNode on master-1'],
    (_, kubelet) => {
      kubelet.adminCredentials.push('/var/lib/kubelet/kubeconfig');
      if (kubelet.kubeconfig.state === 'present')
        kubelet.kubeconfig.embeddedOrganizations = ['system:masters'];
    },
  ],
  [
    'a run exited without recording its outcome on the node',
    ['UnfinishedRecoveryOnNode on master-1'],
    (_, kubelet) => kubelet.traces.runs.push(leftoverRun()),
  ],
  [
    'a node script holds the lock but no run is open',
    ['UnfinishedRecoveryOnNode on master-1'],
    (_, kubelet) => (kubelet.traces.lockHeld = true),
  ],
  [
    'its bootstrap credential expires',
    ['TemporaryCredentialLeft on master-1'],
    (_, kubelet) => (kubelet.bootstrap.tokenExpiresAt = secondsAfter(observedAt, 1_800)),
  ],
  ['a temporary override has no watchdog', ['OverrideLeaseLeft'], (observation) => addOverride(observation)],
  [
    'a finished run left a health check paused',
    ['RemediatorLeftPaused'],
    (observation) => leavePaused(observation, '0123456789ab'),
  ],
  [
    'an etcd recovery kept a snapshot on the node',
    ['EtcdDataKept on master-1'],
    (_, kubelet) => (kubelet.traces.etcd = [retainedEtcdData()]),
  ],
];

export function becomesUnresponsive(observation: Observation, name = 'master-1'): void {
  const readySince = secondsAfter(observedAt, -300);
  masterOf(observation, name).node = known({ ...unresponsiveNode(), readySince }, `GET nodes/${name}`);
}

export function throughMaster(observation: Observation): Observation {
  assert.ok(observation.api.known);
  observation.api.value.through = { master: 'master-0', because: 'connect ETIMEDOUT' };
  return observation;
}
