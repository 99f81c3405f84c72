import type {
  ClientCsr,
  KubeletEvidence,
  MasterObservation,
  MirrorPod,
  NodeStatus,
  Observation,
  StaticPodManifest,
} from '../../../domain/cluster/observation.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { addressOf, healthyMembers, healthyView } from './etcd.ts';
import { bootstrapper, healthyKubelet, observedAt, secondsAfter } from './kubelet.ts';

export { bootstrapper, clientFile, observedAt, secondsAfter, server } from './kubelet.ts';

/**
 * An observation of three healthy masters, taken from the lab. Each call returns a new object, which callers modify to
 * build other control plane states.
 */
export const masters = ['master-0', 'master-1', 'master-2'];
const cprUsername = 'system:serviceaccount:control-plane-recovery:cpr';

export function healthyObservation(names: readonly string[] = masters): Observation {
  return {
    cluster: 'lab',
    at: observedAt,
    api: known({ server: 'https://10.78.0.14:6443', version: 'v1.34.4' }, 'GET /version'),
    masters: names.map((name, index) => healthyMaster(name, index)),
    signer: known(
      {
        leaseHolder: 'master-0_5c0b',
        leaseRenewedAt: secondsAfter(observedAt, -1),
        leaseDurationSeconds: 15,
        alive: true,
      },
      'GET leases/kube-system/kube-controller-manager',
    ),
    csrs: known([], 'GET certificatesigningrequests'),
    bootstrapSecret: known(
      { namespace: 'openshift-machine-config-operator', name: 'node-bootstrapper-token', hasToken: true },
      'GET secrets/node-bootstrapper-token',
    ),
    powers: known(
      { username: cprUsername, mintBootstrapToken: true, fileRequests: true, approveRequests: true },
      'POST selfsubjectaccessreviews',
    ),
    platform: {
      operators: known('none', 'GET operator.openshift.io'),
      clusterOperators: known('none', 'GET clusteroperators'),
      metal3: known('none', 'GET deployments/metal3'),
      remediators: known([], 'GET machinehealthchecks, nodehealthchecks'),
      version: known('none', 'GET clusterversions/version'),
      pools: known('none', 'GET machineconfigpools'),
      hosts: known('none', 'GET baremetalhosts'),
      unreached: known([], 'log of the etcd operator'),
    },
    lentSettings: [],
    workers: known([{ name: 'worker-0', ready: 'True', cordoned: false }], 'GET nodes'),
    waitingRequests: known([], 'GET certificatesigningrequests'),
    newestSnapshot: known(
      { takenAt: secondsAfter(observedAt, -7_200), where: 'master-0:/home/core/assets/backup' },
      'ssh master-0: observe-kubelet.sh',
    ),
    cost: { apiCalls: 12, bytes: 48_213, milliseconds: 1_840 },
  };
}

/** The incident: no client certificate, a rejected bootstrap credential, mirror pods gone, Node Unknown. */
export function incidentOn(node: string, observation: Observation = healthyObservation()): Observation {
  const master = masterOf(observation, node);
  master.node = known(unresponsiveNode(), `GET nodes/${node}`);
  master.mirrorPods = known([], `GET pods on ${node}`);
  const kubelet = kubeletOf(observation, node);
  kubelet.clientCertificate = { state: 'missing' };
  kubelet.identity = { accepted: 'unknown', detail: 'unable to read client-cert' };
  kubelet.clientFiles = [];
  kubelet.bootstrap = { ...kubelet.bootstrap, accepted: 'rejected', detail: 'Unauthorized' };
  kubelet.unit = {
    ...kubelet.unit,
    startedAt: secondsAfter(observedAt, -120),
    restarts: 3,
    invocationId: 'b1',
  };
  kubelet.journal = {
    ...kubelet.journal,
    anonymousForbidden: 412,
    clientCertificateUnreadable: 4,
    csrRejected: 22,
    exitingServerResponsive: 3,
  };
  return observation;
}

export function masterOf(observation: Observation, node: string): MasterObservation {
  const master = observation.masters.find((one) => one.name === node);
  if (!master) throw new Error(`no master ${node} in this observation`);
  return master;
}

export function kubeletOf(observation: Observation, node: string): KubeletEvidence {
  const { kubelet } = masterOf(observation, node);
  if (!kubelet.known) throw new Error(`the kubelet of ${node} is unknown in this observation`);
  return kubelet.value;
}

export function unreachableBySsh(
  observation: Observation,
  node: string,
  error = 'Connection refused',
): Observation {
  const master = masterOf(observation, node);
  const why = `ssh: connect to host port 22: ${error}`;
  master.kubelet = unknown(why, `ssh ${node}: observe-kubelet.sh`);
  delete master.member;
  master.etcd = unknown(why, `ssh ${node}: etcd health`);
  master.apiServer = unknown(why, `ssh ${node}: readyz`);
  return observation;
}

/** Without the API, only data read over SSH remains. */
export function apiUnreachable(observation: Observation, error = 'ECONNREFUSED'): Observation {
  const why = `connect ${error} 10.78.0.14:6443`;
  observation.api = unknown(why, 'GET /version');
  observation.signer = unknown(why, 'GET leases/kube-system/kube-controller-manager');
  observation.csrs = unknown(why, 'GET certificatesigningrequests');
  observation.bootstrapSecret = unknown(why, 'GET secrets/node-bootstrapper-token');
  observation.powers = unknown(why, 'POST selfsubjectaccessreviews');
  observation.platform = {
    operators: unknown(why, 'GET operator.openshift.io'),
    clusterOperators: unknown(why, 'GET clusteroperators'),
    metal3: unknown(why, 'GET deployments/metal3'),
    remediators: unknown(why, 'GET machinehealthchecks, nodehealthchecks'),
    version: unknown(why, 'GET clusterversions/version'),
    pools: unknown(why, 'GET machineconfigpools'),
    hosts: unknown(why, 'GET baremetalhosts'),
    unreached: unknown(why, 'log of the etcd operator'),
  };
  observation.workers = unknown(why, 'GET nodes');
  observation.waitingRequests = unknown(why, 'GET certificatesigningrequests');
  for (const master of observation.masters) {
    master.node = unknown(why, `GET nodes/${master.name}`);
    master.mirrorPods = unknown(why, `GET pods on ${master.name}`);
    master.operatorPods = unknown(why, `GET pods on ${master.name}`);
  }
  return observation;
}

/** A CSR that the kubelet on `node` submitted with the bootstrap credential. */
export function kubeletCsr(node: string, change: Partial<ClientCsr> = {}): ClientCsr {
  return {
    name: 'csr-7x2kq',
    uid: 'uid-csr-7x2kq',
    createdAt: secondsAfter(observedAt, -60),
    signerName: 'kubernetes.io/kube-apiserver-client-kubelet',
    requester: bootstrapper,
    requesterGroups: [
      'system:serviceaccounts',
      'system:serviceaccounts:openshift-machine-config-operator',
      'system:authenticated',
    ],
    commonName: `system:node:${node}`,
    organizations: ['system:nodes'],
    usages: ['digital signature', 'client auth'],
    hasSubjectAlternativeNames: false,
    state: 'Pending',
    issued: false,
    ...change,
  };
}

export function unresponsiveNode(): NodeStatus {
  return {
    uid: 'uid-node',
    isMaster: true,
    ready: 'Unknown',
    readyReason: 'NodeStatusUnknown',
    readyMessage: 'Kubelet stopped posting node status.',
    leaseRenewedAt: secondsAfter(observedAt, -300),
  };
}

function healthyMaster(name: string, index: number): MasterObservation {
  const manifests = staticPods.map((pod) => manifestOf(pod));
  return {
    name,
    address: addressOf(index),
    node: known(
      {
        uid: `uid-${name}`,
        isMaster: true,
        ready: 'True',
        readyReason: 'KubeletReady',
        readyMessage: 'kubelet is posting ready status',
        leaseRenewedAt: secondsAfter(observedAt, -4),
      },
      `GET nodes/${name}`,
    ),
    mirrorPods: known(
      manifests.map((manifest) => mirrorPodOf(manifest, name)),
      `GET pods on ${name}`,
    ),
    operatorPods: known({ guards: [], unacknowledged: [] }, `GET pods on ${name}`),
    kubelet: known(healthyKubelet(name, manifests), `ssh ${name}: observe-kubelet.sh`),
    etcd: known({ healthy: true, detail: 'ok' }, `ssh ${name}: etcd health`),
    apiServer: known({ healthy: true, detail: 'ok' }, `ssh ${name}: readyz`),
    member: healthyView(name, index, healthyMembers(masters)),
  };
}

const staticPods = [
  { namespace: 'openshift-etcd', podName: 'etcd' },
  { namespace: 'openshift-kube-apiserver', podName: 'kube-apiserver' },
  { namespace: 'openshift-kube-controller-manager', podName: 'kube-controller-manager' },
  { namespace: 'openshift-kube-scheduler', podName: 'openshift-kube-scheduler' },
];

function manifestOf(pod: { namespace: string; podName: string }): StaticPodManifest {
  return {
    file: `${pod.podName}-pod.yaml`,
    sha256: 'ab'.repeat(32),
    ...pod,
    runningHash: `hash-${pod.podName}`,
  };
}

function mirrorPodOf(manifest: StaticPodManifest, node: string): MirrorPod {
  return {
    namespace: manifest.namespace,
    name: `${manifest.podName}-${node}`,
    uid: `uid-${manifest.podName}-${node}`,
    configHash: manifest.runningHash ?? '',
    phase: 'Running',
    ready: true,
    statusTime: secondsAfter(observedAt, -3_500),
    terminating: false,
  };
}
