import type { CloserLooks, ObserveActivities, VerifyInput, VerifyResult } from '../activities/contract.ts';
import type { EtcdObserveActivities } from '../activities/etcd/contract.ts';
import { failure } from '../activities/failure.ts';
import type { LeaseActivities } from '../activities/lease/contract.ts';
import type { QuorumActs } from '../domain/etcd-quorum-restore/acts.ts';
import type { EtcdActs } from '../domain/etcd-recovery/acts.ts';
import type { EtcdSpaceActs } from '../domain/etcd-space/acts.ts';
import type { KubeletActs } from '../domain/kubelet-auth-recovery/acts.ts';
import { proveGraduated, proveRecovered, proveServing } from '../domain/kubelet-auth-recovery/proof.ts';
import type { KubeletRestartActs } from '../domain/kubelet-restart/acts.ts';
import type { NodeCertificateActs } from '../domain/node-certificates/acts.ts';
import { provePlatform } from '../domain/run/proof/platform.ts';
import { simulatedActs } from './acts.ts';
import { simulatedEtcdSpace } from './etcd-space.ts';
import { simulatedEtcdActs, simulatedEtcdObserve } from './etcd/activities.ts';
import { simulatedQuorumActs } from './etcd/quorum-acts.ts';
import type { EtcdModel } from './etcd/state.ts';
import { surveyOf } from './etcd/survey.ts';
import { simulatedKubeletRestart } from './kubelet-restart.ts';
import { simulatedLadder } from './ladder.ts';
import { simulatedLeases } from './leases.ts';
import { masterOf } from './looks/control-plane.ts';
import { simulatedNodeCertificate } from './node-certificates.ts';
import { evidenceOf, observationOf } from './observe.ts';
import type { SimulatedCluster } from './state.ts';

/** All activities that access a cluster. Policy and approvers come from the real activities. */
export type SimulatedActivities = Omit<ObserveActivities, 'readPolicy'> &
  KubeletActs &
  LeaseActivities &
  EtcdObserveActivities &
  EtcdActs &
  CloserLooks &
  KubeletRestartActs &
  NodeCertificateActs &
  EtcdSpaceActs &
  QuorumActs;

/** Activities for one simulated cluster, with the same contract as the real ones. */
export function activitiesOn(
  cluster: SimulatedCluster,
  clock: () => Date = () => new Date(),
): SimulatedActivities {
  return {
    ...simulatedObservation(cluster, clock),
    ...simulatedActs(cluster, clock),
    ...simulatedEtcdObserve(() => withModel(cluster), clock),
    ...simulatedEtcdActs(() => withModel(cluster)),
    ...simulatedLadder(cluster, clock),
    ...simulatedLeases(cluster),
    ...simulatedKubeletRestart(cluster, clock),
    ...simulatedNodeCertificate(cluster, clock),
    ...simulatedEtcdSpace(cluster),
    ...simulatedQuorumActs(() => withModel(cluster), clock),
    surveyEtcd: async () => surveyOf(withModel(cluster), clock()),
  };
}

function withModel(cluster: SimulatedCluster): EtcdModel {
  if ('model' in cluster) return cluster as EtcdModel;
  throw failure('PreconditionFailed', `${cluster.name} has no etcd operator`);
}

function simulatedObservation(
  cluster: SimulatedCluster,
  clock: () => Date,
): Omit<ObserveActivities, 'readPolicy'> {
  return {
    observeControlPlane: async () => observationOf(cluster, clock()),
    observeKubelet: async ({ node }) => evidenceOf(cluster, node, clock()),
    verifyKubeletRecovery: async (input) => verify(cluster, input, clock()),
    verifyPlatform: async ({ node }) => {
      const { proofs, missing } = provePlatform(observationOf(cluster, clock()), node);
      if (missing.length > 0) throw failure('NotYetHealthy', missing.join('; '));
      return { proofs };
    },
  };
}

/** One observation is enough, because the model never changes on its own. */
function verify(cluster: SimulatedCluster, input: VerifyInput, now: Date): VerifyResult {
  const { node: name, server, since, stage, bootstrapOwed = false, etcdWasUnhealthy } = input;
  const master = masterOf(observationOf(cluster, now), name);
  const { kubelet, node, mirrorPods, etcd, apiServer } = master;
  if (!kubelet.known || !node.known || !mirrorPods.known || !etcd.known || !apiServer.known)
    throw failure('NotYetHealthy', `${name} could not be observed`);
  const prove = { graduated: proveGraduated, recovered: proveRecovered, serving: proveServing }[stage];
  const seen = {
    kubelet: kubelet.value,
    node: node.value,
    mirrorPods: mirrorPods.value,
    etcd: etcd.value,
    apiServer: apiServer.value,
  };
  const { proofs, missing } = prove(seen, { node: name, server, since, bootstrapOwed, etcdWasUnhealthy });
  if (missing.length > 0) throw failure('NotYetHealthy', missing.join('; '));
  return { proofs, evidence: kubelet.value };
}
