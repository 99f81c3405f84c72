import type { MemberParameters, SnapshotTaken } from '../../domain/run/etcd/parameters.ts';
import type {
  EtcdActivityInput,
  EtcdParameters,
} from '../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { joinMember } from '../cluster/etcd/join-member.ts';
import { awaitEtcd, type AwaitEtcdInput } from '../cluster/etcd/observe/await-etcd.ts';
import { observeEtcd, type ObserveOptions } from '../cluster/etcd/observe/observe-etcd.ts';
import { takeSnapshot } from '../cluster/etcd/snapshot.ts';
import { inspectInstallation } from '../cluster/platform/read-installation.ts';
import { createRemediatorActivities } from '../cluster/platform/remediators.ts';
import { bindToCluster, type ClusterRegistry, withCluster } from '../common/cluster-registry.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { renewCertificates } from './certificates.ts';
import { quarantineEtcd, removeMember, restoreEtcd, updateMember } from './change-member.ts';
import { copySnapshot } from './copy.ts';
import { forceRedeployment, readQuorumGuard } from './redeploy.ts';

type MemberInput = EtcdActivityInput<MemberParameters>;

export function createEtcdActivities(access: ClusterRegistry) {
  /** For actions on masters. Runs only the approved scripts. */
  function onMasters<T>(
    { cluster, pins: params }: MemberInput,
    work: (session: ClusterAccess, params: MemberParameters) => Promise<T>,
  ): Promise<T> {
    const { target, executor, survivors, scripts } = params;
    const nodes = [target, executor, ...survivors].map(({ node }) => node);
    return withCluster(access, { cluster, nodes, scripts }, (session) => work(session, params));
  }
  const onCluster = bindToCluster(access);
  return {
    observeEtcd: onCluster(async (session, input: ObserveOptions) => {
      const observation = await observeEtcd(session, input);
      const seen = observation.masters.map(({ name, host }) => ({ name, reading: host }));
      return { ...observation, ...(await inspectInstallation(session, seen, observation.api.known)) };
    }),
    awaitEtcd: (input: AwaitEtcdInput) =>
      withCluster(access, { cluster: input.cluster, nodes: [input.pins.target.node] }, (session) =>
        awaitEtcd(session, input),
      ),
    /** The latest revision, and whether the operator's quorum guard blocks the next one. */
    readEtcdGate: onCluster(readQuorumGuard),
    takeSnapshot: (input: MemberInput) => onMasters(input, takeSnapshot),
    copySnapshot: (input: MemberInput & { snapshot: SnapshotTaken }) =>
      onMasters(input, (session, params) => copySnapshot(session, params, input.snapshot)),
    quarantineEtcd: (input: EtcdActivityInput) => onMasters(input, quarantineEtcd),
    restoreEtcd: (input: EtcdActivityInput) => onMasters(input, restoreEtcd),
    removeMember: (input: MemberInput) => onMasters(input, removeMember),
    /** Adds a learner at the plan's peer URL, starts it on the target and promotes it. */
    addMember: (input: EtcdActivityInput) =>
      onMasters(input, (session, { runId, clusterId, executor, target: { node, newPeerUrl = '' } }) =>
        joinMember(session, { runId, clusterId, through: executor.node, node, peerUrl: newPeerUrl }),
      ),
    updateMember: (input: EtcdActivityInput & { to: string[] }) =>
      onMasters(input, (session, params) => updateMember(session, params, input.to)),
    renewCertificates: onCluster((session, { pins: params }: EtcdActivityInput) =>
      renewCertificates(session, params),
    ),
    forceRedeployment: onCluster((session, { pins: params }: { pins: Pick<EtcdParameters, 'runId'> }) =>
      forceRedeployment(session, params),
    ),
    ...createRemediatorActivities(access),
  };
}

export type EtcdActivities = ReturnType<typeof createEtcdActivities>;
