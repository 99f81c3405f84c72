import type {
  CertificateFacts,
  EtcdMaster,
  EtcdMember,
  EtcdObservation,
  MemberView,
} from '../../../domain/cluster/etcd/observation.ts';
import type { EtcdOperator, Json } from '../../../domain/cluster/etcd/operator/operator.ts';
import type { Sighting } from '../../../domain/cluster/etcd/sighting.ts';
import { known, unknown } from '../../../domain/cluster/reading.ts';
import { readOverrideIn } from '../../../domain/overrides/rules.ts';
import type { DataHash } from '../../../domain/run/etcd/postconditions.ts';
import type { QuorumGuardStatus } from '../../etcd-recovery/redeploy.ts';
import {
  certificatesFor,
  condition,
  crashLooping,
  etcdMaster,
  healthyCluster,
  healthyView,
  knownValue,
  memberOf,
  podEnvironment,
  podOf,
  replaceCondition,
} from '../observations/etcd.ts';
import { simulationOf } from '../platforms.ts';
import { kubeletReports } from '../state.ts';
import { spaceOn } from './database.ts';
import {
  hasQuorum,
  isEtcdRunning,
  isRollingOut,
  overridesOf,
  quorumGuardAllows,
  serving,
} from './operator.ts';
import type { EtcdModel, SimulatedMaster, SimulatedMember } from './state.ts';

/** The observation at `at`: a healthy cluster, modified by the model's state. */
export function etcdObservationOf(cluster: EtcdModel, at: Date, before?: Sighting): EtcdObservation {
  const { model } = cluster;
  const names = Object.keys(model.masters);
  const observation = healthyCluster(names);
  Object.assign(observation, { cluster: cluster.name, at: at.toISOString(), ...(before ? { before } : {}) });
  for (const name of names) describeMaster(observation, cluster, name);
  describeOperator(knownValue(observation.operator), cluster);
  Object.assign(knownValue(observation.version), {
    version: model.version,
    state: model.upgrading ? 'Partial' : 'Completed',
    progressing: model.upgrading,
  });
  observation.remediators = remediatorsIn(cluster);
  if (!cluster.apiReachable) observation.api = unknown('connect ECONNREFUSED', 'GET /version');
  return simulationOf(cluster).adaptEtcd(observation, cluster);
}

function describeMaster(observation: EtcdObservation, cluster: EtcdModel, name: string): void {
  const master = etcdMaster(observation, name);
  const simulated = cluster.model.masters[name]!;
  const { kubelet, ready, ssh, address, secrets, inAllCerts, revision, restarting } = simulated;
  Object.assign(knownValue(master.node), {
    internalIps: [address],
    ready: ready && kubeletReports(cluster, name) ? 'True' : 'Unknown',
  });
  const machine = knownValue(master.machine);
  if (machine.state === 'present') machine.addresses = [simulated.machine];
  const addresses = cluster.model.revisions[revision] ?? {};
  const env = podEnvironment(Object.entries(addresses));
  Object.assign(podOf(observation, name), { env, revision, podIps: [address] });
  if (!serving(cluster, name) && !restarting) crashLooping(observation, name);
  knownValue(master.kubelet).authenticates = kubelet === 'well';
  Object.assign(knownValue(master.certificates), {
    secrets: certificatesOf(name, secrets, observation.at),
    inAllCerts: certificatesOf(name, inAllCerts, observation.at),
  });
  describeHost(master, simulated);
  if (addresses[name] !== address) knownValue(master.host).log.addressRefused = 4;
  if (!ssh) master.host = unknown('ssh: connect: Connection refused', master.host.source);
  master.view = viewOf(cluster, name);
}

/** An empty address means that the certificates were deleted. */
function certificatesOf(node: string, address: string, at: string): CertificateFacts[] {
  const certificates = certificatesFor(node, [address], new Date(at));
  return address === '' ? certificates.map(({ name }) => ({ name, state: 'missing' })) : certificates;
}

function describeHost(master: EtcdMaster, { data, files, manifest, stopped }: SimulatedMaster): void {
  const host = knownValue(master.host);
  if (data === 'lost' || data === 'aside') Object.assign(host.data, { state: 'empty' });
  if (data === 'lost' || data === 'aside') host.log.dataDestroyed = 4;
  if (data === 'corrupt') {
    host.data.faults = ['the WAL failed its integrity check'];
    host.log.dataCorrupt = 4;
  }
  if (files === 'key-mismatch') {
    host.certificates = { state: 'key-mismatch', detail: 'private key does not match public key' };
    host.log.certificateUnusable = 4;
  }
  host.manifest.state = stopped ? 'missing' : manifest;
}

/** One member's responses. All are unknown if the member is not serving or has no quorum. */
export function viewOf(cluster: EtcdModel, name: string): MemberView {
  const source = `etcdctl on ${name}`;
  const { model } = cluster;
  const own = serving(cluster, name);
  const why = isEtcdRunning(cluster, name) ? 'context deadline exceeded' : 'connection refused';
  const nothing = unknown(why, source);
  if (!own || !hasQuorum(cluster)) {
    const read = known({ healthy: false, detail: why }, source);
    return { self: nothing, members: nothing, status: nothing, read, reach: nothing, alarms: nothing };
  }
  const raftIndex = 90_120 - (model.masters[name]?.behind ?? 0);
  const { fileBytes, inUseBytes, quotaBytes } = spaceOn(model, name);
  const view = healthyView(name, model.members.indexOf(own), model.members.map(listed));
  knownValue(view.self).clusterId = model.clusterId;
  Object.assign(knownValue(view.status), {
    leader: leaderOf(cluster)?.id ?? '0',
    raftIndex,
    raftAppliedIndex: raftIndex,
    dbSizeBytes: fileBytes,
    dbInUseBytes: inUseBytes,
    // Reported by etcd 3.6 and later.
    dbQuotaBytes: quotaBytes,
    learner: own.learner,
  });
  for (const peer of knownValue(view.reach))
    if (!isResponsive(cluster, peer.memberId))
      Object.assign(peer, { healthy: false, detail: 'connection refused' });
  if (model.alarms) knownValue(view.alarms).push({ memberId: own.id, type: model.alarms });
  return view;
}

/** The first responsive member. */
export function leaderOf(cluster: EtcdModel): SimulatedMember | undefined {
  return cluster.model.members.find(({ id }) => isResponsive(cluster, id));
}

function isResponsive(cluster: EtcdModel, id: string): boolean {
  return Object.keys(cluster.model.masters).some((name) => serving(cluster, name)?.id === id);
}

function listed({ id, name, address, learner, started }: SimulatedMember): EtcdMember {
  return { ...memberOf(name, id, address), learner, ...(!started && { name: '', clientUrls: [] }) };
}

function describeOperator(operator: EtcdOperator, cluster: EtcdModel): void {
  const { model, etcdObject } = cluster;
  const overrides = overridesOf(cluster);
  Object.assign(operator, {
    managementState: model.managed ? 'Managed' : 'Unmanaged',
    lease: readOverrideIn(etcdObject, 'etcd-unsafe-override'),
    forceRedeploymentReason: model.forceReason,
    latestAvailableRevision: model.latest,
    nodeStatuses: Object.entries(model.masters).map(([nodeName, { revision }]) => ({
      nodeName,
      currentRevision: revision,
      targetRevision: revision === model.latest ? 0 : model.latest,
      lastFailedRevision: 0,
    })),
    ...(overrides === undefined ? {} : { overrides: overrides as Json }),
  });
  const moving = isRollingOut(cluster);
  replaceCondition(operator, condition('NodeInstallerProgressing', moving ? 'True' : 'False', '', ''));
  if (quorumGuardAllows(cluster)) return;
  const type = model.kind === 'revision-gated' ? 'RevisionControllerDegraded' : 'EtcdEndpointsDegraded';
  replaceCondition(operator, condition(type, 'True', 'SyncError', quorumGuardMessage(cluster)));
}

function quorumGuardMessage({ model }: EtcdModel): string {
  return model.kind !== 'revision-gated'
    ? "EtcdEndpointsController can't evaluate whether quorum is safe: etcd cluster has quorum of 2 and 2 healthy members which is not fault tolerant"
    : 'CheckSafeToScaleCluster found 2 healthy member(s) out of the 3 required by the HAScalingStrategy';
}

export function quorumGuardOf(cluster: EtcdModel): QuorumGuardStatus {
  const isOpen = quorumGuardAllows(cluster);
  return {
    latestAvailableRevision: cluster.model.latest,
    gate: isOpen ? 'open' : 'shut',
    because: isOpen ? 'no operator condition blocks a new revision' : quorumGuardMessage(cluster),
  };
}

/** Identical for all members, since the model has no writes. */
export function hashesOf({ model }: EtcdModel): DataHash[] {
  return model.members.map(({ id }) => ({
    memberId: id,
    revision: 80_100,
    compactRevision: 79_000,
    hash: '3147921938',
  }));
}

export function remediatorsIn({ model }: EtcdModel): EtcdObservation['remediators'] {
  const { remediators } = healthyCluster();
  for (const one of knownValue(remediators)) {
    const by = model.paused.find(({ name }) => name === one.name)?.by;
    one.paused = by !== undefined && !isRun(by);
    if (by !== undefined && isRun(by)) one.pausedBy = [by];
  }
  return remediators;
}

/** Matches the format of run IDs. Any other name belongs to a person. */
export function isRun(by: string): boolean {
  return /^[0-9a-f]{12}$/.test(by);
}
