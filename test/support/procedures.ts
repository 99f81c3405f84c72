import type { Plan } from '../../domain/run/plan.ts';
import { findStep } from '../../domain/run/step.ts';
import { runbookNamed } from '../../domain/runbooks/index.ts';
import { cleanUp } from '../../workflows/cleanup/workflow.ts';
import { renewCertificates } from '../../workflows/control-plane-certificates/workflow.ts';
import { rebuild } from '../../workflows/control-plane-rebuild/workflow.ts';
import type { Procedure } from '../../workflows/engine/procedure.ts';
import { restoreQuorum } from '../../workflows/etcd-quorum-restore/workflow.ts';
import { recoverMember } from '../../workflows/etcd-recovery/workflow.ts';
import { freeSpace } from '../../workflows/etcd-space/workflow.ts';
import { recoverKubelet } from '../../workflows/kubelet-auth-recovery/workflow.ts';
import { restartKubelet } from '../../workflows/kubelet-restart/workflow.ts';
import { replaceMaster } from '../../workflows/master-replacement/workflow.ts';
import { approveCsrs } from '../../workflows/node-certificates/workflow.ts';

/** The procedure of each runbook that has its own workflow. */
export const procedures: Record<string, (plan: never) => Procedure> = {
  Cleanup: cleanUp,
  ControlPlaneCertificates: renewCertificates,
  ControlPlaneRebuild: rebuild,
  EtcdQuorumRestore: restoreQuorum,
  EtcdRecovery: (plan) => recoverMember(plan, {}),
  EtcdSpace: freeSpace,
  KubeletAuthRecovery: recoverKubelet,
  KubeletRestart: (plan) => restartKubelet(plan, () => undefined),
  MasterReplacement: replaceMaster,
  NodeCertificates: approveCsrs,
};

import assert from 'node:assert/strict';

const noRollback = /^(not needed|the CSR is left unapproved)/;

/** Asserts that the rollback described for each step matches what an abort does. */
export function assertRollbackMatchesPlan(plan: Plan): void {
  const { runbook, steps } = plan;
  const procedure = procedures[runbook]!(plan as never);
  const pointOfNoReturn = steps.findIndex((step) => step.pointOfNoReturn);
  for (const [at, { id, undo }] of steps.entries()) {
    const { step } = findStep(runbookNamed(runbook)?.steps ?? [], id) ?? assert.fail(`no step ${id}`);
    const action = procedure[step.id]!;
    const canAbort = pointOfNoReturn === -1 || at < pointOfNoReturn || action.alwaysRollBack === true;
    const describesRollback = undo !== undefined && !noRollback.test(undo);
    assert.equal(describesRollback, canAbort && action.rollback !== undefined, `${id}: ${undo}`);
  }
}
