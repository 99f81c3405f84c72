import assert from 'node:assert/strict';
import type { Plan } from '../../domain/run/plan.ts';
import { findStep } from '../../domain/run/step.ts';
import { runbookNamed } from '../../domain/runbooks/index.ts';
import { procedureOf } from '../../workflows/procedures.ts';

const noRollback = /^(not needed|the CSR is left unapproved)/;

/** Asserts that the rollback described for each step matches what an abort does. */
export function assertRollbackMatchesPlan(plan: Plan): void {
  const { runbook, steps } = plan;
  const procedure = procedureOf(plan);
  const pointOfNoReturn = steps.findIndex((step) => step.pointOfNoReturn);
  for (const [at, { id, undo }] of steps.entries()) {
    const { step } = findStep(runbookNamed(runbook)?.steps ?? [], id) ?? assert.fail(`no step ${id}`);
    const action = procedure[step.id]!;
    const canAbort = pointOfNoReturn === -1 || at < pointOfNoReturn || action.alwaysRollBack === true;
    const describesRollback = undo !== undefined && !noRollback.test(undo);
    assert.equal(describesRollback, canAbort && action.rollback !== undefined, `${id}: ${undo}`);
  }
}
