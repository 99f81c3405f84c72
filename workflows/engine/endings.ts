import type { ApprovalRequest } from '../../domain/approvals/approval.ts';
import type { Evidence } from '../../domain/cluster/reading.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import { commandOf, nextSteps } from '../../domain/pages/next-steps.ts';
import { describeRemainingChanges } from '../../domain/run/outcome/run-effects.ts';
import type { Plan } from '../../domain/run/plan.ts';
import { commonRefusals } from '../../domain/run/refusals.ts';
import type { RunState } from '../../domain/run/run.ts';
import type { PlanResult } from '../../domain/run/runbook.ts';
import type { Proceed, Refuse, Verdict } from '../../domain/run/verdict.ts';
import { withPeriod } from '../../domain/text.ts';
import type { Ending, Run, Stop, Withdrawal } from './run.ts';

/** What a run does next: execute this plan, request approval for it, or end. */
export type Next = { next: 'act'; proposal: Proceed } | AskOrEnd;

export type AskOrEnd = { next: 'ask'; proposal: Proceed } | { next: 'end'; ending: Ending };

export function end(ending: Ending): { next: 'end'; ending: Ending } {
  return { next: 'end', ending };
}

/** All possible endings of a run. Each is a result, not an error. */

export function refused(verdict: Refuse): Ending {
  const { reason, because, evidence, handOver: nextStep } = verdict;
  return { status: 'refused', reason, sentence: because, evidence, handOver: nextStep };
}

export function resolved(verdict: Refuse): Ending {
  return {
    status: 'resolved',
    reason: 'FaultGone',
    sentence: `The fault has cleared, so this run takes no further action: ${verdict.because}`,
    evidence: verdict.evidence,
  };
}

/** The plan was withdrawn after approval but before any irreversible action, and its changes were rolled back. */
export function withdrew(state: RunState, { verdict, faultGone }: Withdrawal): Ending {
  const remainingChanges = describeRemainingChanges(state);
  const ending = faultGone ? resolved(verdict) : refused(verdict);
  return { ...ending, sentence: `${ending.sentence} ${remainingChanges}` };
}

export function expired(state: RunState, request: ApprovalRequest): Ending {
  return {
    status: 'expired',
    reason: 'GateExpired',
    sentence: `Approval request ${request.id} did not receive enough approvals before ${request.deadline}. ${describeRemainingChanges(state)}`,
    evidence: [],
    handOver: nextSteps(state),
  };
}

const stops = {
  abort: { status: 'aborted', reason: 'AbortedByHuman', did: 'aborted the run' },
  supersede: {
    status: 'superseded',
    reason: 'SupersededByHuman',
    did: 'ended the run so that another can start',
  },
  reject: { status: 'rejected', reason: 'RejectedByHuman', did: 'rejected the plan' },
} as const;

export function stopped(state: RunState, { how, by, reason: why }: Stop): Ending {
  const { status, reason, did } = stops[how];
  return {
    status,
    reason,
    sentence: `${by} ${did}: ${withPeriod(why)} ${describeRemainingChanges(state)}`,
    evidence: [],
    handOver: nextSteps(state),
  };
}

/**
 * An abort during the last step was acknowledged, so the outcome states that it came too late. If a step was skipped,
 * the runbook's success message does not apply: a quorum guard that is still disabled must not be reported as restored.
 */
export function healed(
  { stop, state }: Pick<Run, 'stop' | 'state'>,
  plan: Plan,
  achieved: PlanResult,
  evidence: Evidence[],
): Ending {
  const isSkipped = (id: string) => state.steps.some((step) => step.id === id && step.state === 'skipped');
  const skipped = plan.steps.filter(({ id }) => isSkipped(id));
  const stays = skipped.map(({ id, skipMeans }) => (skipMeans === undefined ? id : `${id} (${skipMeans})`));
  const what =
    skipped.length === 0 ? achieved.sentence : `Completed except for skipped steps: ${stays.join('; ')}.`;
  const late = stop
    ? ` The abort by ${stop.by} (${stop.reason}) came too late: the last step was already running, and nothing was rolled back.`
    : '';
  const { owed, serving, handOver: nextStep } = achieved;
  return {
    status: serving ? 'owed' : 'healed',
    sentence: `${what}${late}`,
    evidence,
    ...ifDefined({ owed, handOver: nextStep }),
  };
}

export function stillUnhealthy({ runbook, target, cluster }: Plan, fault: string): PlanResult {
  return {
    sentence: `${runbook} repaired a fault on ${target}, but the cluster is not healthy yet: ${fault}.`,
    serving: true,
    handOver: `For details, run "cpr diagnose ${cluster}".`,
  };
}

export function dryRun(verdict: Proceed): Ending {
  return {
    status: 'dry-run',
    sentence: `Dry run: this plan would have been proposed. ${verdict.because}`,
    evidence: verdict.evidence,
  };
}

export function approvalsNotConfigured(state: RunState, verdict: Proceed): Ending {
  const { cluster } = state;
  return {
    status: 'refused',
    reason: 'ApprovalsNotConfigured',
    sentence: `No approval mode is configured for ${cluster} in the inventory, so this run observes and plans but makes no changes.`,
    evidence: verdict.evidence,
    handOver: `${commonRefusals.ApprovalsNotConfigured.nextStep} Then run "${commandOf(state)}" again.`,
  };
}

function incomplete(sentence: string, nextStep: string, evidence: Evidence[] = []): Ending {
  return { status: 'refused', reason: 'EvidenceIncomplete', sentence, evidence, handOver: nextStep };
}

/** Plans became outdated faster than they could be approved. */
export function unsettled(gates: number): Ending {
  return incomplete(
    `The cluster kept changing: ${gates} consecutive plans became outdated before they could be executed.`,
    'Find what keeps changing the node (see the timeline), stop it, then start a new run.',
  );
}

export function observationFailed(cluster: string, message: string): Ending {
  return incomplete(
    `${cluster} could not be checked: ${message}`,
    `Fix the reported error, then run "cpr diagnose ${cluster}" to check the result.`,
  );
}

export function waitTimedOut({ because, evidence }: Verdict): Ending {
  return incomplete(
    `Timed out waiting: ${because}`,
    'Investigate why the condition has not cleared. Run "cpr diagnose" to see when it does.',
    evidence,
  );
}

/** Workers of two versions are running. Checked before any action, because no retry could fix it later. */
export function unsupportedPlan(what: string): Ending {
  return {
    status: 'refused',
    reason: 'ClassNotSupported',
    sentence: `The plan was created by a worker of another version. This worker does not support ${what}.`,
    evidence: [],
    handOver:
      'Workers of different versions are serving this queue. Run a single version, then start a new run.',
  };
}
