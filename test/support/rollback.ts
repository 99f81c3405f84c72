import assert from 'node:assert/strict';
import type { Plan } from '../../domain/run/plan.ts';
import { findStep } from '../../domain/run/step.ts';
import { runbookNamed } from '../../domain/runbooks/index.ts';

const noRollback = /^(not needed|the CSR is left unapproved)/;

/** Asserts that the rollback described for each step matches what an abort does. */
export function assertRollbackMatchesPlan({ runbook, steps }: Plan): void {
  const pointOfNoReturn = steps.findIndex((step) => step.pointOfNoReturn);
  for (const [at, { id, undo }] of steps.entries()) {
    const { step } = findStep(runbookNamed(runbook)?.steps ?? [], id) ?? assert.fail(`no step ${id}`);
    const canAbort = pointOfNoReturn === -1 || at < pointOfNoReturn || step.alwaysRollBack === true;
    const describesRollback = undo !== undefined && !noRollback.test(undo);
    assert.equal(describesRollback, canAbort && step.rollback !== undefined, `${id}: ${undo}`);
  }
}
