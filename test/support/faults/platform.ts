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
import { stuckCluster } from '../revisions.ts';
import type { Fault } from './faults.ts';

/** Faults of OpenShift components, certificates, worker nodes and hosts. */
export const platformFaults: Fault[] = [
  ['an update is in progress', ['UpdateUnderWay'], (observation) => updating(observation)],
  [
    'a master reboots for an update',
    ['UpdateUnderWay', 'MasterUpdating on master-1', 'NodeNotReady on master-1 < MasterUpdating on master-1'],
    (observation) => {
      updating(observation);
      updateMasterPool(observation);
      masterOf(observation, 'master-1').node = known(
        { ...unresponsiveNode(), readySince: ago(200) },
        'GET nodes',
      );
    },
  ],
  [
    'a master has just gone down for an update and its Node is still Ready',
    ['MasterUpdating on master-1', 'NodeUnreachable on master-1 < MasterUpdating on master-1'],
    (observation) => {
      updateMasterPool(observation);
      unreachableBySsh(observation, 'master-1');
      nodeOf(observation, 'master-1').leaseRenewedAt = ago(25);
    },
  ],
  [
    'a master is back after an update and its static pods are starting',
    [
      'MasterUpdating on master-1',
      'EtcdMemberUnhealthy on master-1 < MasterUpdating on master-1',
      'ApiServerUnhealthy on master-1 < MasterUpdating on master-1',
    ],
    (observation) => {
      updateMasterPool(observation);
      nodeOf(observation, 'master-1').readySince = ago(70);
      stopStaticPods(observation);
    },
  ],
  [
    'a new etcd revision is rolling out, and the member and the API server are briefly down',
    [
      'EtcdRollOut on master-1',
      'EtcdMemberUnhealthy on master-1 < EtcdRollOut on master-1',
      'ApiServerUnhealthy on master-1 < EtcdRollOut on master-1',
    ],
    (observation) => {
      rollOutRevision(observation, 'etcd');
      stopStaticPods(observation);
    },
  ],
  [
    'a new API server revision is rolling out, and etcd is also down',
    [
      'EtcdMemberUnhealthy on master-1',
      'RevisionRollOut on master-1',
      'ApiServerUnhealthy on master-1 < RevisionRollOut on master-1',
    ],
    (observation) => {
      rollOutRevision(observation);
      stopStaticPods(observation);
    },
  ],
  [
    'an installer keeps failing',
    ['RevisionStuck on master-1'],
    (observation) => stuckCluster(undefined, observation),
  ],
  [
    'an operator is degraded for an unrelated reason',
    ['OperatorDegraded'],
    (observation) => degradeOperator(observation, { name: 'image-registry', message: 'the volume is full' }),
  ],
  [
    'a machine config rollout is stuck and its operator is degraded',
    ['ConfigurationStuck', 'OperatorDegraded < ConfigurationStuck'],
    (observation) => {
      const degraded = '7 nodes are reporting degraded status on sync: failed to drain node worker-3';
      const pool = { name: 'worker', updating: true, since: ago(9000), degraded };
      observation.platform.pools = known([pool], 'GET pools');
      degradeOperator(observation, { name: 'machine-config', message: 'Failed to resync' });
    },
  ],
  [
    'a worker node is not Ready',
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
    'a host is stuck in inspection',
    ['BareMetalHostHangs'],
    ({ platform }) =>
      (platform.hosts = known(
        [{ name: 'worker-7', state: 'inspecting', error: '', since: ago(7200) }],
        'GET hosts',
      )),
  ],
  [
    'the time a host has spent in its state is unknown',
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
    'a serving CSR is pending',
    ['CertificateRequestsWaiting'],
    (observation) => addPendingCsr(observation, { kind: 'serving', requester: 'system:node:worker-0' }),
  ],
  [
    'a master has no serving certificate and has just submitted its CSR',
    ['CertificateRequestsWaiting'],
    (observation, kubelet) => {
      kubelet.servingCertificate = { state: 'missing' };
      addPendingCsr(observation, { kind: 'serving', requester: 'system:node:master-1' }, 5);
    },
  ],
  [
    'another node has just submitted a CSR',
    [],
    (observation) => addPendingCsr(observation, { kind: 'serving', requester: 'system:node:worker-0' }, 5),
  ],
  [
    'a serving certificate has expired',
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
    (observation) => masters.forEach((name) => expireCertificate(observation, name)),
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

/** A machine config is rolling out to the masters. */
function updateMasterPool({ platform }: Observation): void {
  platform.pools = known([{ name: 'master', updating: true, since: ago(1200) }], 'GET pools');
}

function stopStaticPods(observation: Observation): void {
  const master = masterOf(observation, 'master-1');
  master.etcd = master.apiServer = known({ healthy: false, detail: 'connection refused' }, 'ssh');
}

export function rollOutRevision(
  { platform }: Observation,
  kind: 'etcd' | 'kubeapiserver' = 'kubeapiserver',
): void {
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

function degradeOperator(
  { platform }: Observation,
  operator: Pick<ClusterOperator, 'name' | 'message'>,
): void {
  platform.clusterOperators = known(
    [{ ...operator, available: true, progressing: false, degraded: true, since: ago(3600) }],
    'GET clusteroperators',
  );
}

function addPendingCsr(
  observation: Observation,
  request: Pick<PendingKubeletCsr, 'kind' | 'requester'>,
  seconds = 600,
): void {
  observation.waitingRequests = known(
    [{ ...request, name: 'csr-mk586', createdAt: ago(seconds) }],
    'GET certificatesigningrequests',
  );
}

/** The bootstrap credential is valid, and the node has been up for a few minutes. */
function expireCertificate(observation: Observation, name: string): void {
  const kubelet = kubeletOf(observation, name);
  Object.assign(kubelet.clientCertificate, { notBefore: ago(47 * 86_400), notAfter: ago(17 * 86_400) });
  kubelet.clientFiles = [];
  nodeOf(observation, name).leaseRenewedAt = ago(17 * 86_400);
}
