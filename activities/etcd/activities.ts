import type {
  EtcdActivityInput,
  EtcdRecoveryActivities,
} from '../../domain/runbooks/etcd-recovery/activities.ts';
import type { EtcdParameters } from '../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { type ClusterRegistry, withCluster } from '../cluster-registry.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { inspectInstallation } from '../platform/read-installation.ts';
import { pauseRemediators, resumeRemediators } from '../platform/remediators.ts';
import { isRecoveryOver } from '../temporal/run-over.ts';
import { renewCertificates } from './change/certificates.ts';
import { removeMember, updateMember } from './change/change-member.ts';
import { copySnapshot } from './change/copy.ts';
import { joinMember } from './change/join-member.ts';
import { quarantineEtcd, restoreEtcd } from './change/quarantine.ts';
import { forceRedeployment } from './change/redeploy.ts';
import { takeSnapshot } from './change/snapshot.ts';
import type { EtcdObserveActivities } from './contract.ts';
import { awaitEtcd } from './observe/await-etcd.ts';
import { observeEtcd } from './observe/observe-etcd.ts';
import { readQuorumGuard } from './observe/quorum-guard.ts';

export function createEtcdActivities(
  access: ClusterRegistry,
): EtcdObserveActivities & EtcdRecoveryActivities {
  /** For actions on masters. Runs only the approved scripts. */
  function onMasters<T>(
    { cluster, pins }: EtcdActivityInput,
    work: (session: ClusterAccess, pins: EtcdParameters) => Promise<T>,
  ): Promise<T> {
    const { target, executor, survivors, scripts } = pins;
    const nodes = [target, executor, ...survivors].map(({ node }) => node);
    return withCluster(access, { cluster, nodes, scripts }, (session) => work(session, pins));
  }
  /** For activities that run no script, or only observe. */
  function onCluster<T>(
    { cluster }: { cluster: string },
    work: (session: ClusterAccess) => Promise<T>,
  ): Promise<T> {
    return withCluster(access, { cluster }, work);
  }
  return {
    observeEtcd: (input) =>
      onCluster(input, async (session) => {
        const observation = await observeEtcd(session, input);
        const seen = observation.masters.map(({ name, host }) => ({ name, reading: host }));
        return { ...observation, ...(await inspectInstallation(session, seen, observation.api.known)) };
      }),
    awaitEtcd: (input) =>
      withCluster(access, { cluster: input.cluster, nodes: [input.pins.target.node] }, (session) =>
        awaitEtcd(session, input),
      ),
    readEtcdGate: (input) => onCluster(input, readQuorumGuard),
    takeSnapshot: (input) => onMasters(input, takeSnapshot),
    copySnapshot: (input) => onMasters(input, (session, pins) => copySnapshot(session, pins, input.snapshot)),
    quarantineEtcd: (input) => onMasters(input, quarantineEtcd),
    restoreEtcd: (input) => onMasters(input, restoreEtcd),
    removeMember: (input) => onMasters(input, removeMember),
    addMember: (input) =>
      onMasters(input, (session, { runId, clusterId, executor, target: { node, newPeerUrl = '' } }) =>
        joinMember(session, { runId, clusterId, through: executor.node, node, peerUrl: newPeerUrl }),
      ),
    updateMember: (input) => onMasters(input, (session, pins) => updateMember(session, pins, input.to)),
    renewCertificates: (input) => onCluster(input, (session) => renewCertificates(session, input.pins)),
    forceRedeployment: (input) => onCluster(input, (session) => forceRedeployment(session, input.pins)),
    pauseRemediators: (input) =>
      onCluster(input, (session) =>
        pauseRemediators(session, input.pins, (run) => isRecoveryOver(input.cluster, run)),
      ),
    resumeRemediators: (input) => onCluster(input, (session) => resumeRemediators(session, input.pins)),
  };
}
