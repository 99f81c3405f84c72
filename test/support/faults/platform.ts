import type { Observation, PendingKubeletCsr } from '../../../domain/cluster/observation.ts';
import type { ClusterOperator } from '../../../domain/cluster/platform-view.ts';
import { known } from '../../../domain/cluster/reading.ts';
import {
  kubeletOf,
  masterOf,
  masters,
  nodeOf,
  observedAt,
  secondsAfter,
  unreachableBySsh,
  unresponsiveNode,
} from '../observations.ts';
import type { Fault } from './faults.ts';

/** What OpenShift does and says, certificates, workers and hosts. */
export const platformFaults: Fault[] = [
  ['an update is under way', ['UpdateUnderWay'], (observation) => updating(observation)],
  [
    'a master restarts for it',
    ['UpdateUnderWay', 'MasterUpdating on master-1', 'NodeNotReady on master-1 < MasterUpdating on master-1'],
    (observation) => {
      updating(observation);
      configures(observation);
      masterOf(observation, 'master-1').node = known(
        { ...unresponsiveNode(), readySince: ago(200) },
        'GET nodes',
      );
    },
  ],
  [
    'it has just gone away for that, and its Node still says Ready',
    ['MasterUpdating on master-1', 'NodeUnreachable on master-1 < MasterUpdating on master-1'],
    (observation) => {
      configures(observation);
      unreachableBySsh(observation, 'master-1');
      nodeOf(observation, 'master-1').leaseRenewedAt = ago(25);
    },
  ],
  [
    'it is back, and its static pods are starting',
    [
      'MasterUpdating on master-1',
      'EtcdMemberUnhealthy on master-1 < MasterUpdating on master-1',
      'ApiServerUnhealthy on master-1 < MasterUpdating on master-1',
    ],
    (observation) => {
      configures(observation);
      nodeOf(observation, 'master-1').readySince = ago(70);
      goesAway(observation);
    },
  ],
  [
    'a new revision of etcd is installed, and its member and the API server are away for a moment',
    [
      'EtcdRollOut on master-1',
      'EtcdMemberUnhealthy on master-1 < EtcdRollOut on master-1',
      'ApiServerUnhealthy on master-1 < EtcdRollOut on master-1',
    ],
    (observation) => {
      installs(observation, 'etcd');
      goesAway(observation);
    },
  ],
  [
    'a new revision of the API server is installed, and etcd is down too',
    [
      'EtcdMemberUnhealthy on master-1',
      'RevisionRollOut on master-1',
      'ApiServerUnhealthy on master-1 < RevisionRollOut on master-1',
    ],
    (observation) => {
      installs(observation);
      goesAway(observation);
    },
  ],
  [
    'an operator is degraded for a reason of its own',
    ['OperatorDegraded'],
    (observation) => complains(observation, { name: 'image-registry', message: 'the volume is full' }),
  ],
  [
    'nodes do not take their configuration, and an operator says so too',
    ['ConfigurationStuck', 'OperatorDegraded < ConfigurationStuck'],
    (observation) => {
      const degraded = '7 nodes are reporting degraded status on sync: failed to drain node worker-3';
      const pool = { name: 'worker', updating: true, since: ago(9000), degraded };
      observation.platform.pools = known([pool], 'GET pools');
      complains(observation, { name: 'machine-config', message: 'Failed to resync' });
    },
  ],
  [
    'a worker is not Ready',
    ['WorkersNotReady'],
    (observation) =>
      (observation.workers = known(
        [
          { name: 'worker-0', ready: 'True', cordoned: false },
          { name: 'worker-1', ready: 'Unknown', cordoned: false },
        ],
        'GET nodes',
      )),
  ],
  [
    'a host hangs in inspection',
    ['BareMetalHostHangs'],
    ({ platform }) =>
      (platform.hosts = known(
        [{ name: 'worker-7', state: 'inspecting', error: '', since: ago(7200) }],
        'GET hosts',
      )),
  ],
  [
    'nobody knows how long a host has been in its state',
    [],
    ({ platform }) =>
      (platform.hosts = known([{ name: 'worker-7', state: 'unmanaged', error: '' }], 'GET hosts')),
  ],
  [
    'the newest snapshot is a week old',
    ['NoRecentSnapshot'],
    (observation) =>
      (observation.newestSnapshot = known({ takenAt: ago(7 * 86_400), where: 'master-0:/backup' }, 'ssh')),
  ],
  [
    'a request for a serving certificate waits',
    ['CertificateRequestsWaiting'],
    (observation) => waits(observation, { kind: 'serving', requester: 'system:node:worker-0' }),
  ],
  [
    'a master has no serving certificate, and its request has just been made',
    ['CertificateRequestsWaiting'],
    (observation, kubelet) => {
      kubelet.servingCertificate = { state: 'missing' };
      waits(observation, { kind: 'serving', requester: 'system:node:master-1' }, 5);
    },
  ],
  [
    'requests have just been made elsewhere',
    [],
    (observation) => waits(observation, { kind: 'serving', requester: 'system:node:worker-0' }, 5),
  ],
  [
    'a serving certificate has ended',
    ['KubeletCertificateEnding on master-1'],
    (_, kubelet) =>
      Object.assign(kubelet.servingCertificate!, { notBefore: ago(40 * 86_400), notAfter: ago(86_400) }),
  ],
  [
    'a certificate should have been renewed days ago',
    ['KubeletCertificateEnding on master-1'],
    (_, kubelet) =>
      Object.assign(kubelet.servingCertificate!, { notBefore: ago(28 * 86_400), notAfter: ago(-2 * 86_400) }),
  ],
  [
    'the cluster was off for weeks',
    ['ClusterWasOff', ...masters.map((name) => `KubeletAuthenticationFault on ${name} < ClusterWasOff`)],
    (observation) => masters.forEach((name) => ended(observation, name)),
  ],
];

function ago(seconds: number): string {
  return secondsAfter(observedAt, -seconds);
}

function updating({ platform }: Observation): void {
  platform.version = known(
    { version: '4.16.21', state: 'Partial', since: ago(1800), progressing: true },
    'GET clusterversions',
  );
}

/** The masters get a new configuration. */
function configures({ platform }: Observation): void {
  platform.pools = known([{ name: 'master', updating: true, since: ago(1200) }], 'GET pools');
}

function goesAway(observation: Observation): void {
  const master = masterOf(observation, 'master-1');
  master.etcd = master.apiServer = known({ healthy: false, detail: 'connection refused' }, 'ssh');
}

export function installs({ platform }: Observation, kind: 'etcd' | 'kubeapiserver' = 'kubeapiserver'): void {
  platform.operators = known(
    [
      {
        kind,
        latestAvailableRevision: 9,
        nodeStatuses: [
          { nodeName: 'master-1', currentRevision: 8, targetRevision: 9, lastFailedRevision: 0 },
        ],
        conditions: [],
      },
    ],
    'GET operators',
  );
}

function complains({ platform }: Observation, operator: Pick<ClusterOperator, 'name' | 'message'>): void {
  platform.clusterOperators = known(
    [{ ...operator, available: true, progressing: false, degraded: true, since: ago(3600) }],
    'GET clusteroperators',
  );
}

function waits(
  observation: Observation,
  request: Pick<PendingKubeletCsr, 'kind' | 'requester'>,
  seconds = 600,
): void {
  observation.waitingRequests = known(
    [{ ...request, name: 'csr-mk586', createdAt: ago(seconds) }],
    'GET certificatesigningrequests',
  );
}

/** The bootstrap credential is good, and the node has been back for a few minutes. */
function ended(observation: Observation, name: string): void {
  const kubelet = kubeletOf(observation, name);
  Object.assign(kubelet.clientCertificate, { notBefore: ago(47 * 86_400), notAfter: ago(17 * 86_400) });
  kubelet.clientFiles = [];
  nodeOf(observation, name).leaseRenewedAt = ago(17 * 86_400);
}
