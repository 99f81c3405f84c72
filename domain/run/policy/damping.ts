import type { Plan } from '../plan.ts';
import type { Outcome } from '../run.ts';
import type { Policy } from './policy.ts';

/** The outcome of a closed recovery. `failed` means that it was terminated or ended without a result. */
export interface ClosedRecovery {
  runbook: string;
  status: Outcome['status'] | 'failed';
  reason?: Outcome['reason'];
  /** ISO 8601. */
  closedAt: string;
  /** Digest of its last plan, with the run ID replaced by `proposalRunId`. Absent if it had no plan. */
  digest?: string;
  /** The plan was approved before the recovery ended. */
  approved?: boolean;
}

/** Replaces the run ID when plans are compared. */
export const proposalRunId = 'proposal';

/** A plan includes its run's directories, so otherwise identical plans from two runs differ in the run ID. */
export function asProposal(plan: Plan): unknown {
  return JSON.parse(JSON.stringify(plan).replaceAll(plan.pins.runId, proposalRunId));
}

const declinedStatuses: ClosedRecovery['status'][] = ['rejected', 'aborted', 'refused', 'expired'];
/** After these outcomes the cluster was healthy, so any current fault is new. */
const recoveredStatuses: ClosedRecovery['status'][] = ['healed', 'resolved'];

/**
 * Why this plan is not proposed again yet, or undefined. A plan rejected at 1:00 a.m. is not proposed at 1:05, even
 * after a dry run at 1:03. A different plan is based on different evidence, so it is proposed. `closed` is sorted
 * newest first. Superseding a run is not a decision about its plan.
 */
export function dampingReason(
  closed: ClosedRecovery[],
  proposal: { runbook: string; digest: string },
  policy: Pick<Policy, 'dampingMs'>,
  now: string,
): string | undefined {
  for (const run of closed) {
    if (run.runbook !== proposal.runbook) continue;
    const until = Date.parse(run.closedAt) + policy.dampingMs;
    if (Date.parse(now) >= until || recoveredStatuses.includes(run.status)) return undefined;
    if (!wasDeclined(run, proposal.digest)) continue;
    // The plan was approved and only the cluster's state blocked it, so propose it again as soon as that changes.
    if (run.status === 'refused' && run.approved === true) return undefined;
    const what = run.status === 'failed' ? 'ended without a result' : ended(run.status);
    return `The same recovery ${what} at ${run.closedAt}. It will not be proposed again before ${new Date(until).toISOString()} unless its evidence changes.`;
  }
  return undefined;
}

/**
 * Damping for a recovery that must wait before it can plan. Its plan might be the one that was declined, so the last
 * decision applies to any plan.
 */
export function dampingReasonBeforePlan(
  closed: ClosedRecovery[],
  runbook: string,
  policy: Pick<Policy, 'dampingMs'>,
  now: string,
): string | undefined {
  const last = closed.find((run) => run.runbook === runbook && !undecided.includes(run.status));
  if (!last || !userDeclinedStatuses.includes(last.status)) return undefined;
  const until = Date.parse(last.closedAt) + policy.dampingMs;
  if (Date.parse(now) >= until) return undefined;
  const what = last.status === 'failed' ? 'was terminated' : ended(last.status);
  return `The last ${runbook} ${what} at ${last.closedAt}, and it is not yet known whether a new plan would differ. An alert will not start it again before ${new Date(until).toISOString()}; a scheduled check will as soon as the plan differs.`;
}

function ended(status: ClosedRecovery['status']): string {
  return status === 'expired' ? 'expired without approval' : `was ${status}`;
}

const undecided: ClosedRecovery['status'][] = ['dry-run', 'superseded'];
const userDeclinedStatuses: ClosedRecovery['status'][] = ['rejected', 'aborted', 'expired', 'failed'];

function wasDeclined({ status, reason, digest }: ClosedRecovery, proposedDigest: string): boolean {
  // Termination counts as a rejection: of any plan, if the terminated run's plan is unknown.
  if (status === 'failed') return digest === undefined || digest === proposedDigest;
  // That refusal was about the inventory, which must have been fixed since.
  if (reason === 'ApprovalsNotConfigured') return false;
  return declinedStatuses.includes(status) && digest === proposedDigest;
}
