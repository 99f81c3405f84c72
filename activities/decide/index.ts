import { digestOf } from './digest.ts';
import { isAnotherStarting } from '../../domain/cluster/starting.ts';
import { diagnose } from '../../domain/diagnosis/diagnose.ts';
import { decide } from '../../domain/run/decide.ts';
import { checkBeforeChange } from '../../domain/runbooks/etcd-recovery/before-change.ts';
import { runbooks } from '../../domain/runbooks/index.ts';
import {
  checkBeforeBreakGlass,
  checkBeforeRestart,
} from '../../domain/runbooks/kubelet-auth-recovery/before-restart.ts';
import { assessFollowUp } from '../../domain/runbooks/kubelet-auth-recovery/follow-up.ts';
import type { DecideActivities, RunbookDecisions } from '../contract.ts';
import type { EtcdDecideActivities } from '../etcd/contract.ts';

/**
 * Pure decisions run as activities, so that the history records them and an upgrade during an incident cannot change
 * them.
 */
export function createDecideActivities(): DecideActivities & RunbookDecisions & EtcdDecideActivities {
  return {
    ...runbookDecisions(),
    diagnoseObservation: async ({ observation, open, etcd }) => diagnose(observation, open, etcd),
    judgeDebt: async ({ observation, node, first }) => assessFollowUp(observation, node, first),
    objectToRestart: async ({ observation, node, rung, lending }) => {
      const because =
        lending && rung !== undefined
          ? checkBeforeBreakGlass(observation, node, rung)
          : checkBeforeRestart(observation, node, rung);
      if (because === undefined) return {};
      return { because, ...(isAnotherStarting(observation, node) ? { passes: true } : {}) };
    },
    objectToMemberChange: async ({ observation, plan, decision, touches }) => {
      const because = checkBeforeChange(observation, plan, decision, touches);
      return because === undefined ? {} : { because };
    },
  };
}

/** `decide<name>` for each runbook. */
function runbookDecisions(): RunbookDecisions {
  const entries = runbooks.map((runbook) => [
    `decide${runbook.name}`,
    async (input: never) => decide(runbook, input, digestOf),
  ]);
  return Object.fromEntries(entries) as RunbookDecisions;
}

