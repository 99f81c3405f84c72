import { existing } from '../../domain/cluster/reading.ts';
import { redeploymentReason } from '../../domain/diagnosis/revisions.ts';
import { verifiedResult } from '../../domain/run/activities.ts';
import { verifyNewRevision } from '../../domain/runbooks/static-pod-revision/postconditions.ts';
import { checkBeforeForcing } from '../../domain/runbooks/static-pod-revision/preflight.ts';
import { failure } from '../common/failure.ts';
import { change, unchanged } from '../simulator/kubelet/actions.ts';
import { observationOf } from '../simulator/observe.ts';
import type { SimulatedCluster } from '../simulator/state.ts';
import type { RevisionActivities } from './activities.ts';
import { notForced } from './force-revision.ts';
import { unlessStuck } from './verify.ts';

/** Simulated StaticPodRevision activities. The simulated operator finishes its rollout at once. */
export function simulatedRevision(cluster: SimulatedCluster, clock: () => Date): RevisionActivities {
  return {
    forceNewRevision: async ({ pins: params }) => {
      const reason = redeploymentReason(params);
      if (cluster.rollout?.reason === reason)
        return unchanged(`forceRedeploymentReason is already "${reason}"`);
      const because = checkBeforeForcing(observationOf(cluster, clock()), params);
      // No simulated script outlives its attempt, so every attempt counts as the first.
      if (because !== undefined) throw notForced(because, 1);
      const { stuckOn, keepsFailing } = cluster.rollout ?? {};
      cluster.rollout = {
        revision: params.revision + 1,
        reason,
        ...(keepsFailing && { stuckOn, keepsFailing }),
      };
      const sentence = `forceRedeploymentReason is "${reason}": the operator will create a new revision`;
      return change(cluster, 'force revision', sentence);
    },

    verifyRollout: async ({ pins: params }) => {
      const observation = observationOf(cluster, clock());
      const operator = existing(observation.platform.operators)?.find(({ kind }) => kind === params.operator);
      if (!operator) throw failure('NotYetHealthy', "could not read the operator's status");
      const { proofs, missing } = unlessStuck(verifyNewRevision(operator, observation, params));
      if (missing.length > 0) throw failure('NotYetHealthy', missing.join('; '));
      return { ...verifiedResult(proofs), proofs };
    },
  };
}
