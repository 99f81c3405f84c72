import type { EtcdActInput, EtcdActs } from '../../domain/etcd-recovery/acts.ts';
import { type ClusterAccess, reachCluster } from '../cluster-access.ts';
import type { Reach } from '../connections/api/cluster-api.ts';
import { pauseRemediators, resumeRemediators } from '../platform/remediators.ts';
import { isRecoveryOver } from '../temporal/run-over.ts';
import { renewCertificates } from './act/certificates.ts';
import { removeMember, updateMember } from './act/change-member.ts';
import { copySnapshot } from './act/copy.ts';
import { quarantineEtcd, restoreEtcd } from './act/quarantine.ts';
import { forceRedeployment } from './act/redeploy.ts';
import { takeSnapshot } from './act/snapshot.ts';
import type { EtcdObserveActivities } from './contract.ts';
import { awaitEtcd } from './observe/await-etcd.ts';
import { readEtcdGate } from './observe/gate.ts';
import { observeEtcd } from './observe/observe-etcd.ts';

export function createEtcdActivities(access: ClusterAccess): EtcdObserveActivities & EtcdActs {
  /** For actions on masters. Runs only the approved scripts. */
  function onMasters<T>({ cluster, pins }: EtcdActInput, work: (reach: Reach) => Promise<T>): Promise<T> {
    const { target, executor, survivors, scripts } = pins;
    const nodes = [target, executor, ...survivors].map(({ node }) => node);
    return reachCluster(access, { cluster, nodes, scripts }, work);
  }
  /** For actions that only use the API. */
  function onObjects<T>({ cluster }: { cluster: string }, work: (reach: Reach) => Promise<T>): Promise<T> {
    return reachCluster(access, { cluster }, work);
  }
  return {
    observeEtcd: ({ cluster: name, before, silent }) =>
      reachCluster(access, { cluster: name }, ({ cluster, lane, signal }) =>
        observeEtcd(cluster, lane, { before, silent, signal }),
      ),
    awaitEtcd: (input) =>
      reachCluster(
        access,
        { cluster: input.cluster, nodes: [input.pins.target.node] },
        ({ cluster, lane, signal }) => awaitEtcd(cluster, lane, input, signal),
      ),
    readEtcdGate: (input) =>
      reachCluster(access, input, ({ cluster, lane, signal }) => readEtcdGate(cluster, lane, signal)),
    takeSnapshot: (input) => onMasters(input, ({ lane, signal }) => takeSnapshot(lane, input.pins, signal)),
    copySnapshot: (input) => onMasters(input, (reach) => copySnapshot(reach, input.pins, input.snapshot)),
    quarantineEtcd: (input) =>
      onMasters(input, ({ lane, signal }) => quarantineEtcd(lane, input.pins, signal)),
    restoreEtcd: (input) => onMasters(input, ({ lane, signal }) => restoreEtcd(lane, input.pins, signal)),
    removeMember: (input) => onMasters(input, ({ lane, signal }) => removeMember(lane, input.pins, signal)),
    updateMember: (input) =>
      onMasters(input, ({ lane, signal }) => updateMember(lane, input.pins, input.to, signal)),
    renewCertificates: (input) => onObjects(input, (reach) => renewCertificates(reach, input.pins)),
    forceRedeployment: (input) => onObjects(input, (reach) => forceRedeployment(reach, input.pins)),
    pauseRemediators: (input) =>
      onObjects(input, (reach) =>
        pauseRemediators(reach, input.pins, (run) => isRecoveryOver(input.cluster, run)),
      ),
    resumeRemediators: (input) => onObjects(input, (reach) => resumeRemediators(reach, input.pins)),
  };
}
