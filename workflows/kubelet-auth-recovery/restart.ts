import { ifDefined } from '../../domain/if-defined.ts';
import { runRefOf } from '../../domain/run/activities.ts';
import type { KubeletPlan } from '../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import {
  nextCredentials,
  strategyOf,
} from '../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import type { StepContext } from '../engine/procedure.ts';
import { describeFailure } from '../temporal/failures.ts';

/** Restarts the kubelet once for each time that a person asks for it, and remembers the CSRs from before that. */
export function restartOnce(plan: KubeletPlan) {
  const { cluster, target: node, pins: params } = plan;
  const input = {
    ...runRefOf(plan),
    ...ifDefined({ unusable: params.unusable, means: nextCredentials[strategyOf(params)] }),
  };
  /** The node restarts its kubelet only once for each number. */
  let attempt = 0;
  /** The last attempt may have restarted the kubelet, and was then stopped for a new recheck. It is continued. */
  let isUnfinished = false;
  let currentCsrs: string[] = [];
  return {
    /** The UIDs of the CSRs that existed before the running kubelet started. None of them is approved. */
    earlierCsrs: [] as string[],

    async recordCsrs({ activities }: StepContext): Promise<{ waited?: boolean }> {
      const recorded = await activities.recordCsrs({ cluster, node }, { note: 'record existing CSRs' });
      currentCsrs = recorded.uids;
      return recorded;
    },

    run(step: StepContext) {
      return step.pastPointOfNoReturn(async () => {
        if (!isUnfinished) {
          attempt += 1;
          this.earlierCsrs = currentCsrs;
        }
        try {
          const result = await step.activities.restartKubelet({ ...input, attempt });
          isUnfinished = false;
          return result;
        } catch (error) {
          const { notStarted, needsRecheck } = describeFailure(error);
          if (!notStarted) isUnfinished = needsRecheck === true;
          else if (!isUnfinished) attempt -= 1;
          throw error;
        }
      });
    },
  };
}
