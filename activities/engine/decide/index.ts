import type { EtcdObservation } from '../../../domain/cluster/etcd/observation.ts';
import type { Observation } from '../../../domain/cluster/observation.ts';
import type { Reading } from '../../../domain/cluster/reading.ts';
import { isAnotherStarting } from '../../../domain/cluster/starting.ts';
import type { OpenWork } from '../../../domain/diagnosis/definition.ts';
import { diagnose } from '../../../domain/diagnosis/diagnose.ts';
import { decideRunbook } from '../../../domain/run/decide.ts';
import type { RunbookName } from '../../../domain/run/plan.ts';
import type { Verdict } from '../../../domain/run/verdict.ts';
import { checkBeforeChange, type Touches } from '../../../domain/runbooks/etcd-recovery/before-change.ts';
import type { EtcdDecision } from '../../../domain/runbooks/etcd-recovery/decide.ts';
import type { EtcdPlan } from '../../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { runbooks } from '../../../domain/runbooks/index.ts';
import {
  checkBeforeBreakGlass,
  checkBeforeRestart,
} from '../../../domain/runbooks/kubelet-auth-recovery/before-restart.ts';
import {
  assessFollowUp,
  type WatchedCertificate,
} from '../../../domain/runbooks/kubelet-auth-recovery/follow-up.ts';
import {
  type StrategyCode,
  strategyOf,
} from '../../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { digestOf } from '../../../lib/digest.ts';

interface RestartCheck {
  observation: Observation;
  node: string;
  rung?: StrategyCode;
  failedMasters?: string[] | undefined;
  /** Set when checking before a temporary cluster-admin grant rather than before a restart. */
  lending?: boolean;
}

interface MemberChangeCheck {
  observation: EtcdObservation;
  plan: EtcdPlan;
  decision: Pick<EtcdDecision, 'policy' | 'owner'>;
  /** Defaults to `member`. */
  touches?: Touches;
}

/** `because` is set if the change must not be made now, and `passes` if that is transient. */
type Recheck = Promise<{ because?: string; passes?: true }>;

/**
 * Pure decisions run as activities, so that the history records them and an upgrade during an incident cannot change
 * them.
 */
export function createDecideActivities() {
  const decisions = runbooks.map((runbook) => [
    `decide${runbook.name}`,
    async (input: never) => decideRunbook(runbook, input, digestOf),
  ]);
  return {
    ...(Object.fromEntries(decisions) as Record<`decide${RunbookName}`, (input: never) => Promise<Verdict>>),
    diagnoseObservation: async (input: {
      observation: Observation;
      open: Reading<OpenWork>;
      etcd?: EtcdObservation;
    }) => diagnose(input.observation, input.open, input.etcd),
    judgeDebt: async (input: { observation: Observation; node: string; first?: WatchedCertificate }) =>
      assessFollowUp(input.observation, input.node, input.first),
    async objectToRestart({ observation, node, rung, lending, failedMasters }: RestartCheck): Recheck {
      const because =
        lending && rung !== undefined
          ? checkBeforeBreakGlass(observation, node, strategyOf({ rung }), failedMasters)
          : checkBeforeRestart(observation, node, strategyOf({ rung }), failedMasters);
      if (because === undefined) return {};
      return { because, ...(isAnotherStarting(observation, node) ? { passes: true } : {}) };
    },
    async objectToMemberChange({ observation, plan, decision, touches }: MemberChangeCheck): Recheck {
      const because = checkBeforeChange(observation, plan, decision, touches);
      return because === undefined ? {} : { because };
    },
  };
}
