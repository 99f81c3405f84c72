import type {
  KubeletEvidence,
  MasterObservation,
  NodeLeftovers,
  Observation,
  RunOnNode,
  WorkerNode,
} from '../../domain/cluster/observation.ts';
import { known } from '../../domain/cluster/reading.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import { readOverrideIn } from '../../domain/overrides/rules.ts';
import { onPlatform } from '../../domain/platform/index.ts';
import { remediatorsIn, viewOf } from './etcd/observe.ts';
import { hasQuorum, serving } from './etcd/operator.ts';
import { type EtcdModel, hasEtcd } from './etcd/state.ts';
import { pendingCsrsIn } from './kubelet/pending-csrs.ts';
import {
  apiUnreachable,
  bootstrapper,
  clientFile,
  healthyObservation,
  incidentOn,
  masterOf,
  observedAt,
  server,
  unreachableBySsh,
} from './observations/control-plane.ts';
import { knownValue, yearsAfter } from './observations/etcd.ts';
import { describeRollout } from './observations/rollout.ts';
import { simulationOf } from './platforms.ts';
import type { SimulatedCluster, SimulatedNode } from './state.ts';

/** The observation at `now`: a healthy control plane, modified by the model's state. */
export function observationOf(cluster: SimulatedCluster, now: Date): Observation {
  const healthy = shifted(
    healthyObservation(Object.keys(cluster.nodes)),
    now.getTime() - Date.parse(observedAt),
  );
  const observation: Observation = {
    ...healthy,
    ...onPlatform(cluster),
    cluster: cluster.name,
    at: now.toISOString(),
  };
  for (const [name, node] of Object.entries(cluster.nodes)) describeNode(observation, node, name, now);
  hideUnreachable(observation, cluster);
  for (const { kubelet, address } of observation.masters)
    if (kubelet.known) simulationOf(cluster).adaptKubelet(kubelet.value, address);
  knownValue(observation.csrs).push(...structuredClone(cluster.csrs));
  if (observation.waitingRequests?.known) observation.waitingRequests.value = pendingCsrsIn(cluster);
  knownValue(observation.signer).alive = cluster.signerAlive;
  knownValue(observation.bootstrapSecret).hasToken = cluster.bootstrapSecret;
  const permissions = knownValue(observation.powers);
  Object.assign(permissions, { approveRequests: cluster.mayApprove, fileRequests: cluster.mayFile });
  describeWorkers(observation, cluster);
  if (hasEtcd(cluster)) describeEtcd(observation, cluster);
  if (cluster.rollout) describeRollout(observation, cluster.rollout);
  const target = 'etcd-unsafe-override';
  observation.lentSettings = [
    { target, lease: known(readOverrideIn(cluster.etcdObject, target), 'GET etcds/cluster') },
  ];
  if (observation.api.known && cluster.detour !== undefined)
    observation.api.value.through = { master: cluster.detour, because: 'connect ECONNREFUSED' };
  return cluster.apiReachable ? observation : apiUnreachable(observation, cluster.timesOut && 'ETIMEDOUT');
}

function hideUnreachable(observation: Observation, { nodes, timesOut }: SimulatedCluster): void {
  for (const [name, { sshReachable, kubeletActive }] of Object.entries(nodes)) {
    const error = kubeletActive ? 'Connection refused' : 'No route to host';
    if (!sshReachable) unreachableBySsh(observation, name, timesOut ? 'Connection timed out' : error);
  }
}

function describeWorkers({ workers }: Observation, cluster: SimulatedCluster): void {
  if (!cluster.workers || !workers?.known) return;
  workers.value = Object.entries(cluster.workers).map(([name, node]) => ({
    name,
    ready: readyOf(node),
    cordoned: false,
  }));
}

/** The Ready status of a Node whose kubelet has valid credentials. */
export function readyOf({ kubeletActive, hangs }: SimulatedNode): WorkerNode['ready'] {
  if (!kubeletActive || hangs === 'kubelet') return 'Unknown';
  return hangs === 'runtime' ? 'False' : 'True';
}

function describeEtcd(observation: Observation, cluster: EtcdModel): void {
  observation.platform.remediators = remediatorsIn(cluster);
  for (const { name, etcd } of observation.masters)
    if (etcd.known && !serving(cluster, name)) etcd.value = { healthy: false, detail: 'connection refused' };
  for (const { apiServer } of hasQuorum(cluster) ? [] : observation.masters)
    if (apiServer.known) apiServer.value = { healthy: false, detail: 'HTTP 500: etcd failed' };
  // A member cannot be queried on a master that is unreachable over SSH.
  for (const master of observation.masters) if (master.member) master.member = viewOf(cluster, master.name);
}

function describeNode(observation: Observation, node: SimulatedNode, name: string, now: Date): void {
  const master = masterOf(observation, name);
  if (node.certificate === 'missing' && !node.runsAsAdmin) {
    const incident = incidentOn(name, healthyObservation([name]));
    const broken = masterOf(shifted(incident, now.getTime() - Date.parse(observedAt)), name);
    Object.assign(master, { node: broken.node, mirrorPods: broken.mirrorPods, kubelet: broken.kubelet });
  } else if (master.node.known) {
    const leaseAgeMs = readyOf(node) === 'Unknown' ? 300_000 : 0;
    master.node.value.leaseRenewedAt = new Date(now.getTime() - leaseAgeMs).toISOString();
  }
  if (master.kubelet.known) {
    describeKubelet(master.kubelet.value, node, now);
    describeAdmin(master.kubelet.value, node, now);
    if (node.kept && node.certificate === 'missing')
      master.kubelet.value.clientFiles = [olderCertificateOn(name, now)];
  }
  if (master.mirrorPods.known) {
    for (const pod of master.mirrorPods.value) pod.statusTime = node.mirrorPodsSince ?? observedAt;
  }
  describeHealth(master, node);
}

function describeHealth({ etcd, apiServer, node: status }: MasterObservation, node: SimulatedNode): void {
  if (etcd.known) etcd.value.healthy = node.etcdHealthy;
  if (apiServer.known) apiServer.value.healthy = node.apiServerHealthy;
  if (status.known && readyOf(node) !== 'True') status.value.ready = readyOf(node);
}

function describeKubelet(kubelet: KubeletEvidence, node: SimulatedNode, now: Date): void {
  kubelet.unit.startedAt = node.startedAt;
  kubelet.unit.invocationId = `start-${node.starts}`;
  if (!node.kubeletActive) Object.assign(kubelet.unit, { activeState: 'inactive', subState: 'dead' });
  if (node.hangs !== undefined) kubelet[node.hangs === 'kubelet' ? 'healthz' : 'runtime'] = 'silent';
  kubelet.traces = runRecordsOn(node);
  const { bootstrap } = kubelet;
  if (bootstrap.file.state === 'present') bootstrap.file.sha256 = node.bootstrap.sha256;
  bootstrap.accepted = node.bootstrap.kind === 'rejected' ? 'rejected' : 'yes';
  bootstrap.detail = node.bootstrap.kind === 'rejected' ? 'Unauthorized' : 'yes';
  bootstrap.tokenSubject = bootstrapper;
  if (node.bootstrap.kind === 'temporary') {
    bootstrap.tokenExpiresAt = new Date(now.getTime() + 3_600_000).toISOString();
    kubelet.temporaryCredentials = ['/etc/kubernetes/kubeconfig'];
  }
}

export const keptFile = {
  path: '/var/lib/kubelet/pki/kubelet-client-2026-11-01-00-00-00.pem',
  sha256: '0f'.repeat(32),
};

/** Always valid. Shifted by whole weeks, so that consecutive observations see the same certificate. */
function olderCertificateOn(name: string, now: Date): ReturnType<typeof clientFile> {
  const sinceMs = now.getTime() - Date.parse(observedAt);
  return shifted(clientFile(name, { isCurrent: false, ...keptFile }), sinceMs - (sinceMs % (7 * 86_400_000)));
}

/** Reports cluster-admin credentials: the platform's own, and temporary copies that a run installed. */
function describeAdmin(
  kubelet: KubeletEvidence,
  { lent, runsAsAdmin, bootstrap }: SimulatedNode,
  now: Date,
): void {
  const admin = { commonName: 'system:admin', organizations: ['system:masters'] };
  kubelet.adminKubeconfigs = [
    {
      path: '/etc/kubernetes/static-pod-resources/kube-apiserver-certs/secrets/node-kubeconfigs/lb-int.kubeconfig',
      sha256: 'ad'.repeat(32),
      server,
      caSha256: 'ca'.repeat(32),
      ...admin,
      notAfter: yearsAfter(now, 3),
    },
  ];
  if (bootstrap.kind === 'admin') kubelet.adminCredentials.push('/etc/kubernetes/kubeconfig');
  if (lent !== 'kubeconfig') return;
  kubelet.adminCredentials.push('/var/lib/kubelet/kubeconfig');
  const { kubeconfig, clientCertificate } = kubelet;
  if (kubeconfig.state === 'present')
    Object.assign(kubeconfig, {
      credential: 'client-certificate-data',
      embeddedOrganizations: admin.organizations,
    });
  if (runsAsAdmin && clientCertificate.state === 'present') Object.assign(clientCertificate, admin);
}

function runRecordsOn(node: SimulatedNode): NodeLeftovers {
  const ids = [...new Set([...Object.keys(node.backups), ...Object.keys(node.halfWritten)])];
  const runs = ids.map((runId) => runRecordOf(node, runId));
  return { runs, lockHeld: node.lockHeld };
}

function runRecordOf(node: SimulatedNode, runId: string): RunOnNode {
  const concluded = node.concluded[runId];
  return {
    runId,
    hasDirectory: node.backups[runId] !== undefined,
    ...ifDefined({ concluded }),
    aborted: concluded === 'put back',
    holdsBootstrap: node.bootstrap.by === runId,
    restarts: node.restarts.filter((one) => one.startsWith(`${runId}/`)).length,
    quarantined: 0,
    halfWritten: node.halfWritten[runId] ?? [],
  };
}

/** Shifts all timestamps. The healthy observation's times are fixed, but decisions compare them with the clock. */
function shifted<T>(value: T, milliseconds: number): T {
  return JSON.parse(JSON.stringify(value), (_key, each: unknown) =>
    typeof each === 'string' && /^\d{4}-\d\d-\d\dT[\d:.]+Z$/.test(each)
      ? new Date(Date.parse(each) + milliseconds).toISOString()
      : each,
  ) as T;
}
