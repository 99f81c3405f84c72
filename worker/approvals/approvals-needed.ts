import type { Activities } from '../../activities/contract.ts';
import { quorumRestoreApprovals, requiredApprovals } from '../../domain/approvals/approval.ts';
import type { Plan, Risk } from '../../domain/run/plan.ts';
import type { Policy } from '../../domain/run/policy/policy.ts';
import { allowedChanges } from './allowed-changes.ts';

/** A plan states its own risk, and whoever can write to Temporal can write a plan. These changes have at least this risk. */
const leastRisks: Partial<Record<keyof Activities, Risk>> = {
  lendAdmin: 'break-glass',
  removeMember: 'irreversible',
  removeMaster: 'irreversible',
  compactEtcd: 'irreversible',
  startQuorum: 'irreversible',
  startRebuiltMaster: 'irreversible',
};

/** The number of approvals that this worker's policy requires for what the plan's steps can do. */
export function approvalsNeeded(plan: Plan, policy: Policy): number {
  const risks = allowedChanges(plan, 'run').flatMap(
    ({ activity }) => leastRisks[activity as keyof Activities] ?? [],
  );
  const steps = [...plan.steps, ...risks.map((risk) => ({ risk }))];
  const votesAtLeast =
    plan.runbook === 'EtcdQuorumRestore' ? quorumRestoreApprovals : (plan.votesAtLeast ?? 1);
  return Math.max(1, requiredApprovals({ runbook: plan.runbook, steps, votesAtLeast }, policy));
}
