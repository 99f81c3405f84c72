import type {
  EtcdActivityInput,
  EtcdRecoveryActivities,
} from '../../domain/runbooks/etcd-recovery/activities.ts';
import { type ClusterRegistry, withCluster } from '../cluster-registry.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { pauseRemediators, resumeRemediators } from '../platform/remediators.ts';
import { isRecoveryOver } from '../temporal/run-over.ts';
import { renewCertificates } from './change/certificates.ts';
import { removeMember, updateMember } from './change/change-member.ts';
import { copySnapshot } from './change/copy.ts';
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
    work: (session: ClusterAccess) => Promise<T>,
  ): Promise<T> {
    const { target, executor, survivors, scripts } = pins;
    const nodes = [target, executor, ...survivors].map(({ node }) => node);
    return withCluster(access, { cluster, nodes, scripts }, work);
  }
  /** For actions that only use the API. */
  function onObjects<T>(
    { cluster }: { cluster: string },
    work: (session: ClusterAccess) => Promise<T>,
  ): Promise<T> {
    return withCluster(access, { cluster }, work);
  }
  return {
    observeEtcd: ({ cluster: name, before, silent }) =>
      withCluster(access, { cluster: name }, ({ cluster, transport, signal }) =>
        observeEtcd(cluster, transport, { before, silent, signal }),
      ),
    awaitEtcd: (input) =>
      withCluster(
        access,
        { cluster: input.cluster, nodes: [input.pins.target.node] },
        ({ cluster, transport, signal }) => awaitEtcd(cluster, transport, input, signal),
      ),
    readEtcdGate: (input) =>
      withCluster(access, input, ({ cluster, transport, signal }) =>
        readQuorumGuard(cluster, transport, signal),
      ),
    takeSnapshot: (input) =>
      onMasters(input, ({ transport, signal }) => takeSnapshot(transport, input.pins, signal)),
    copySnapshot: (input) => onMasters(input, (session) => copySnapshot(session, input.pins, input.snapshot)),
    quarantineEtcd: (input) =>
      onMasters(input, ({ transport, signal }) => quarantineEtcd(transport, input.pins, signal)),
    restoreEtcd: (input) =>
      onMasters(input, ({ transport, signal }) => restoreEtcd(transport, input.pins, signal)),
    removeMember: (input) =>
      onMasters(input, ({ transport, signal }) => removeMember(transport, input.pins, signal)),
    updateMember: (input) =>
      onMasters(input, ({ transport, signal }) => updateMember(transport, input.pins, input.to, signal)),
    renewCertificates: (input) => onObjects(input, (session) => renewCertificates(session, input.pins)),
    forceRedeployment: (input) => onObjects(input, (session) => forceRedeployment(session, input.pins)),
    pauseRemediators: (input) =>
      onObjects(input, (session) =>
        pauseRemediators(session, input.pins, (run) => isRecoveryOver(input.cluster, run)),
      ),
    resumeRemediators: (input) => onObjects(input, (session) => resumeRemediators(session, input.pins)),
  };
}
