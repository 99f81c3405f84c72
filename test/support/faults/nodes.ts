import assert from 'node:assert/strict';
import type { Observation } from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { keptOfEtcd, leavePaused, lend } from '../lent.ts';
import {
  apiUnreachable,
  kubeletOf,
  leftRun,
  masterOf,
  masters,
  nodeOf,
  observedAt,
  secondsAfter,
  unreachableBySsh,
  unresponsiveNode,
} from '../observations.ts';
import type { Fault } from './faults.ts';

/** The API, the masters and their kubelets, and what runs have left. */
export const nodeFaults: Fault[] = [
  [
    'the kubelet is stopped',
    ['KubeletStopped on master-1'],
    (_, kubelet) => (kubelet.unit.activeState = 'inactive'),
  ],
  [
    'the kubelet is stopped, and so nobody starts etcd there again',
    ['KubeletStopped on master-1', 'EtcdMemberUnhealthy on master-1 < KubeletStopped on master-1'],
    (observation, kubelet) => {
      kubelet.unit.activeState = 'inactive';
      masterOf(observation, 'master-1').etcd = known({ healthy: false, detail: 'connection refused' }, 'ssh');
    },
  ],
  [
    'the kubelet hangs',
    ['KubeletHung on master-1'],
    (observation, kubelet) => {
      kubelet.healthz = 'silent';
      goesSilent(observation);
    },
  ],
  [
    'the container runtime hangs',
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
    `the kubelet does not reach the API: ${reason}`,
    ['KubeletCutOff on master-1'],
    (observation, kubelet) => {
      kubelet.identity = { accepted: 'unknown', detail: 'Unable to connect to the server' };
      kubelet.apiFaults![reason] = 9;
      goesSilent(observation);
    },
  ]),
  [
    'the kubelet holds on to a dead connection',
    ['KubeletCutOff on master-1'],
    (observation, kubelet) => {
      kubelet.apiFaults!.deadConnection = 9;
      goesSilent(observation);
    },
  ],
  [
    'the API endpoint is down, and no kubelet gets through',
    ['ApiEndpointDown', ...masters.map((name) => `KubeletCutOff on ${name} < ApiEndpointDown`)],
    (observation) => {
      throughMaster(observation);
      for (const name of masters) {
        const kubelet = kubeletOf(observation, name);
        kubelet.identity = { accepted: 'unknown', detail: 'Unable to connect to the server' };
        kubelet.apiFaults!.refused = 9;
        goesSilent(observation, name);
      }
    },
  ],
  [
    'no master has reported for a while, and their kubelets are well',
    ['NodesLostTogether', ...masters.map((name) => `NodeNotReady on ${name} < NodesLostTogether`)],
    (observation) => masters.forEach((name) => goesSilent(observation, name)),
  ],
  [
    'ssh is closed',
    ['NodeUnreachable on master-1'],
    (observation) => unreachableBySsh(observation, 'master-1'),
  ],
  [
    'the node is dead, and the etcd operator finds no route to it',
    ['NodeUnreachable on master-1'],
    (observation) => {
      masterOf(unreachableBySsh(observation, 'master-1'), 'master-1').node = known(unresponsiveNode(), '');
      const unreached = { address: '10.78.0.12', because: 'connect: no route to host', times: 40 };
      observation.platform.unreached = known([unreached], 'log of the etcd operator');
    },
  ],
  [
    'etcd says no',
    ['EtcdMemberUnhealthy on master-1'],
    (observation) => (masterOf(observation, 'master-1').etcd = known({ healthy: false, detail: '503' }, '')),
  ],
  [
    'etcd cannot be asked',
    ['EtcdMemberUnhealthy on master-1'],
    (observation) => (masterOf(observation, 'master-1').etcd = unknown('cut', '')),
  ],
  [
    'the API server says no',
    ['ApiServerUnhealthy on master-1'],
    (observation) =>
      (masterOf(observation, 'master-1').apiServer = known({ healthy: false, detail: '500' }, '')),
  ],
  ['the API does not answer', ['ApiUnreachable'], (observation) => apiUnreachable(observation)],
  [
    'the endpoint does not answer, and a master does',
    ['ApiEndpointDown'],
    (observation) => throughMaster(observation),
  ],
  [
    'nothing answers at all',
    [
      'ClusterUnreachable',
      'ApiUnreachable < ClusterUnreachable',
      ...masters.map((name) => `NodeUnreachable on ${name} < ClusterUnreachable`),
    ],
    (observation) =>
      masters.reduce((seen, node) => unreachableBySsh(seen, node), apiUnreachable(observation)),
  ],
  [
    'nobody signs',
    ['SignerDown'],
    (observation) => observation.signer.known && (observation.signer.value.alive = false),
  ],
  [
    'nobody knows who signs',
    ['SignerDown'],
    (observation) => (observation.signer = unknown('Forbidden', '')),
  ],
  [
    'a mirror pod is missing though the kubelet authenticates',
    ['MirrorPodMissing on master-1'],
    (observation) => (masterOf(observation, 'master-1').mirrorPods = known([], '')),
  ],
  [
    'the Node is not Ready',
    ['NodeNotReady on master-1'],
    (observation) => (nodeOf(observation, 'master-1').ready = 'False'),
  ],
  [
    'the Node cannot be read, though the API answers',
    ['NodeNotReady on master-1'],
    (observation) => (masterOf(observation, 'master-1').node = unknown('there is no such Node', 'GET nodes')),
  ],
  [
    'the certificate is gone from the disk only',
    ['KubeletAuthenticationFault on master-1'],
    (_, kubelet) => (kubelet.clientCertificate = { state: 'missing' }),
  ],
  [
    'an admin certificate lies about',
    ['AdminCredentialOnNode on master-1'],
    (_, kubelet) => kubelet.adminCredentials.push('/var/lib/kubelet/pki/x'),
  ],
  [
    'the kubelet itself runs with one',
    ['AdminCredentialOnNode on master-1'],
    (_, kubelet) => {
      kubelet.adminCredentials.push('/var/lib/kubelet/kubeconfig');
      if (kubelet.kubeconfig.state === 'present')
        kubelet.kubeconfig.embeddedOrganizations = ['system:masters'];
    },
  ],
  [
    'a run ended there without saying how',
    ['UnfinishedRecoveryOnNode on master-1'],
    (_, kubelet) => kubelet.traces.runs.push(leftRun()),
  ],
  [
    'a script of ours holds its lock and no run is open',
    ['UnfinishedRecoveryOnNode on master-1'],
    (_, kubelet) => (kubelet.traces.lockHeld = true),
  ],
  [
    'its bootstrap credential expires',
    ['TemporaryCredentialLeft on master-1'],
    (_, kubelet) => (kubelet.bootstrap.tokenExpiresAt = secondsAfter(observedAt, 1_800)),
  ],
  ['a setting is lent and nobody watches over it', ['OverrideLeaseLeft'], (observation) => lend(observation)],
  [
    'a run that is over has left a health check paused',
    ['RemediatorLeftPaused'],
    (observation) => leavePaused(observation, '0123456789ab'),
  ],
  [
    'a recovery of etcd has kept a snapshot there',
    ['EtcdDataKept on master-1'],
    (_, kubelet) => (kubelet.traces.etcd = [keptOfEtcd()]),
  ],
];

function goesSilent(observation: Observation, name = 'master-1'): void {
  const readySince = secondsAfter(observedAt, -300);
  masterOf(observation, name).node = known({ ...unresponsiveNode(), readySince }, `GET nodes/${name}`);
}

export function throughMaster(observation: Observation): Observation {
  assert.ok(observation.api.known);
  observation.api.value.through = { master: 'master-0', because: 'connect ETIMEDOUT' };
  return observation;
}
