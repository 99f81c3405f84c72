import { approvalRequestStateAt, missingApprovals } from '../../../domain/approvals/approval.ts';
import { handleReset } from '../reset.ts';
import { now, type Run } from '../run.ts';

/**
 * Called immediately before each action to check that the approvals still permit it. The first action closes the
 * approval request. Returns false if an approval was withdrawn before that, or after a reset.
 */
export function mayAct(run: Run): boolean {
  handleReset(run);
  const { gate } = run.state;
  if (!gate || !hasApproval(run)) return false;
  gate.closed ??= 'its plan is being executed';
  return true;
}

export function hasApproval({ state: { gate } }: Run): boolean {
  return (
    gate !== undefined && missingApprovals(gate) === 0 && approvalRequestStateAt(gate, now()) === 'approved'
  );
}

/** No action has run yet and the cluster will be rechecked, so approvals can still be withdrawn. */
export function reopenApprovalRequest(run: Run): void {
  if (run.state.gate) delete run.state.gate.closed;
}
