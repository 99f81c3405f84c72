import { onPlatform } from '../../domain/platform/index.ts';
import { verifyPlatformOperators } from '../../domain/run/postconditions/platform.ts';
import {
  verifyFinalized,
  verifyNodeServing,
  verifyRecovered,
} from '../../domain/runbooks/kubelet-auth-recovery/postconditions.ts';
import type { VerifyInput, VerifyResult } from '../cluster/kubelet/verify-recovery.ts';
import { failure } from '../common/failure.ts';
import type { ClusterActivities } from '../contract.ts';
import { simulatedRenewal } from '../control-plane-certificates/simulated.ts';
import { simulatedRebuild } from '../control-plane-rebuild/simulated.ts';
import { inspectionOf } from '../etcd-quorum-restore/simulated-inspection.ts';
import { simulatedQuorumActions } from '../etcd-quorum-restore/simulated.ts';
import { simulatedEtcdActions, simulatedEtcdObserve } from '../etcd-recovery/simulated.ts';
import { simulatedEtcdSpace } from '../etcd-space/simulated.ts';
import { simulatedStrategies } from '../kubelet-auth-recovery/simulated.ts';
import { simulatedKubeletRestart } from '../kubelet-restart/simulated.ts';
import { simulatedReplacement } from '../master-replacement/simulated.ts';
import { simulatedNodeCertificate } from '../node-certificates/simulated.ts';
import { simulatedRepairs } from '../scripted/simulated.ts';
import { simulatedRevision } from '../static-pod-revision/simulated.ts';
import { requireEtcd } from './etcd/state.ts';
import { simulatedKubeletActions } from './kubelet/actions.ts';
import { kubeletOf, masterOf } from './observations/control-plane.ts';
import { observeWithHosts } from './observe-hosts.ts';
import { observationOf } from './observe.ts';
import { simulatedOverrides } from './overrides.ts';
import type { SimulatedCluster } from './state.ts';

/** All activities that access a cluster. Policy and approvers come from the real activities. */
export type SimulatedActivities = Omit<
  ClusterActivities,
  'readPolicy' | 'verifyStatement' | 'takeBackup' | 'pruneBackups' | 'discardBackup'
>;

/** Activities for one simulated cluster, with the same contract as the real ones. */
export function activitiesOn(
  cluster: SimulatedCluster,
  clock: () => Date = () => new Date(),
): SimulatedActivities {
  const etcd = () => requireEtcd(cluster);
  return {
    observeControlPlane: async ({ briefIfWell, withHosts }) =>
      briefIfWell || withHosts ? observeWithHosts(cluster, clock()) : observationOf(cluster, clock()),
    observeKubelet: async ({ node }) => kubeletOf(observationOf(cluster, clock()), node),
    verifyKubeletRecovery: async (input) => verify(cluster, input, clock()),
    verifyPlatform: async ({ node }) => {
      const { proofs, missing } = verifyPlatformOperators(observationOf(cluster, clock()), node);
      if (missing.length > 0) throw failure('NotYetHealthy', missing.join('; '));
      return { proofs };
    },
    ...simulatedKubeletActions(cluster, clock),
    ...simulatedEtcdObserve(etcd, clock),
    ...simulatedEtcdActions(etcd),
    ...simulatedStrategies(cluster, clock),
    ...simulatedOverrides(cluster),
    ...simulatedKubeletRestart(cluster, clock),
    ...simulatedNodeCertificate(cluster, clock),
    ...simulatedEtcdSpace(cluster),
    ...simulatedRebuild(etcd, clock),
    ...simulatedRenewal(cluster, clock),
    ...simulatedRevision(cluster, clock),
    ...simulatedRepairs(cluster, () => observeWithHosts(cluster, clock())),
    ...simulatedQuorumActions(etcd, clock),
    ...simulatedReplacement(etcd, clock),
    surveyEtcd: async () => inspectionOf(etcd(), clock()),
  };
}

/** One observation is enough, because the model never changes on its own. */
function verify(cluster: SimulatedCluster, input: VerifyInput, now: Date): VerifyResult {
  const { node: name, server, since, stage, bootstrapOwed = false, etcdWasUnhealthy, cannotReport } = input;
  const master = masterOf(observationOf(cluster, now), name);
  const { kubelet, node, mirrorPods, etcd, apiServer } = master;
  if (!kubelet.known || !node.known || !mirrorPods.known || !etcd.known || !apiServer.known)
    throw failure('NotYetHealthy', `${name} could not be observed`);
  const check = { graduated: verifyFinalized, recovered: verifyRecovered, serving: verifyNodeServing }[stage];
  const seen = {
    kubelet: kubelet.value,
    node: node.value,
    mirrorPods: mirrorPods.value,
    etcd: etcd.value,
    apiServer: apiServer.value,
  };
  const { proofs, missing } = check(seen, {
    ...onPlatform(cluster),
    node: name,
    server,
    since,
    bootstrapOwed,
    etcdWasUnhealthy,
    cannotReport,
  });
  if (missing.length > 0) throw failure('NotYetHealthy', missing.join('; '));
  return { proofs, evidence: kubelet.value };
}
