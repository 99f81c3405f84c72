import { pauseConfirmation } from '../platform/cluster-api.ts';
import type { Plan, PlanStep } from '../run/plan.ts';
import type { PlanSummary } from '../run/runbook.ts';
import { findStep } from '../run/step.ts';
import { runbookOf } from '../runbooks/index.ts';
import { formatDuration } from '../text.ts';

/** For a runbook unknown to this version, falls back to the plan's own text. With `now`, gives the age of restored data. */
export function summaryOf(plan: Plan, now = Number.NaN): PlanSummary {
  const runbook = runbookOf(plan);
  const { because, proof, target } = plan;
  const summary: Omit<PlanSummary, 'steps'> = runbook?.summary(plan) ?? {
    title: `${plan.runbook} on ${target}`,
    problem: because,
    plan: 'Run the steps in the plan.',
    done: 'The steps in the plan were run.',
    impact: '',
    success: `Success criteria: ${proof.join('; ')}.`,
    afterwards: '',
  };
  const ageMs = now - Date.parse(summary.restorePoint ?? '');
  const impact = [
    plan.residualRisk.includes(pauseConfirmation) && pauseConfirmation,
    // In whole minutes, so that the text does not change while it is being read.
    ageMs >= 60_000 && `The data to restore is ${formatDuration(ageMs - (ageMs % 60_000))} old.`,
    summary.impact,
  ]
    .filter(Boolean)
    .join(' ');
  return {
    ...summary,
    impact,
    steps: Object.fromEntries(plan.steps.map(({ id }) => [id, titleOf(plan, id)])),
  };
}

/** The name of a step on every screen. For a step unknown to this version, it is the plan's description. */
export function titleOf(plan: Plan, stepId: string): string {
  const found = findStep(runbookOf(plan)?.steps ?? [], stepId);
  if (!found) return plan.steps.find(({ id }) => id === stepId)?.sentence ?? stepId;
  const { title } = found.step;
  return typeof title === 'string' ? title : title(plan as never, found.name);
}

/** True if an abort cannot roll back the step, or if the step temporarily grants cluster-admin. */
export function isDangerous({ risk, undo }: Pick<PlanStep, 'risk' | 'undo'>): boolean {
  return risk !== 'reversible' || undo === undefined;
}

/** The only other break-glass action is an etcd restore, which has no rollback, so a rollback identifies this one. */
export function grantsTemporaryAdmin({ risk, undo }: Pick<PlanStep, 'risk' | 'undo'>): boolean {
  return risk === 'break-glass' && undo !== undefined;
}

/** "KubeletAuthRecovery for master-1 in prod-eu-1", "Cleanup of prod-eu-1". */
export function headingOf(run: { runbook: string; cluster: string; node?: string | undefined }): string {
  const { runbook, cluster, node } = run;
  return node === undefined || node === cluster
    ? `${runbook} of ${cluster}`
    : `${runbook} for ${node} in ${cluster}`;
}
