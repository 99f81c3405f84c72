import type { Plan, PlanStep } from '../run/plan.ts';
import type { PlanSummary } from '../run/runbook.ts';
import { findStep, type Step } from '../run/step.ts';
import { runbookNamed } from '../runbooks/index.ts';

/** For a runbook unknown to this version, falls back to the plan's own text. */
export function summaryOf(plan: Plan): PlanSummary {
  const runbook = runbookNamed(plan.runbook);
  const { because, proof, target } = plan;
  const summary = runbook?.summary(plan as never) ?? {
    title: `${plan.runbook} on ${target}`,
    problem: because,
    plan: 'Run the steps in the plan.',
    done: 'The steps in the plan were run.',
    impact: '',
    success: `Success criteria: ${proof.join('; ')}.`,
    afterwards: '',
  };
  return { ...summary, steps: titlesOf(plan, runbook?.steps ?? []) };
}

function titlesOf(plan: Plan, steps: readonly Step<never, never>[]): PlanSummary['steps'] {
  const titles = plan.steps.map(({ id, sentence }) => {
    const { step, name = '' } = findStep(steps, id) ?? {};
    const title = typeof step?.title === 'function' ? step.title(plan as never, name) : step?.title;
    return [id, title ?? sentence];
  });
  return Object.fromEntries(titles);
}

/** True if an abort cannot roll back the step, or if the step temporarily grants cluster-admin. */
export function isDangerous({ risk, undo }: Pick<PlanStep, 'risk' | 'undo'>): boolean {
  return risk !== 'reversible' || undo === undefined;
}

/** The only other break-glass action, an etcd restore, has no rollback. */
export function grantsTemporaryAdmin({ risk, undo }: Pick<PlanStep, 'risk' | 'undo'>): boolean {
  return risk === 'break-glass' && undo !== undefined;
}

/** "KubeletAuthRecovery for master-1 of prod-eu-1", "Cleanup of prod-eu-1". */
export function headingOf(run: { runbook: string; cluster: string; node?: string | undefined }): string {
  const { runbook, cluster, node } = run;
  return node === undefined || node === cluster
    ? `${runbook} of ${cluster}`
    : `${runbook} for ${node} of ${cluster}`;
}
