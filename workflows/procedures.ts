import type { Plan, RunbookName } from '../domain/run/plan.ts';
import type { EtcdPlan } from '../domain/runbooks/etcd-recovery/plan/parameters.ts';
import type { KubeletRestartPlan } from '../domain/runbooks/kubelet-restart/parameters.ts';
import { cleanUp } from './cleanup/workflow.ts';
import { renewCertificates } from './control-plane-certificates/workflow.ts';
import { rebuild } from './control-plane-rebuild/workflow.ts';
import type { Procedure } from './engine/procedure.ts';
import { restoreQuorum } from './etcd-quorum-restore/workflow.ts';
import { recoverMember } from './etcd-recovery/workflow.ts';
import { freeSpace } from './etcd-space/workflow.ts';
import { recoverKubelet } from './kubelet-auth-recovery/workflow.ts';
import { restartKubelet } from './kubelet-restart/workflow.ts';
import { replaceMaster } from './master-replacement/workflow.ts';
import { approveCsrs } from './node-certificates/workflow.ts';
import { runActions } from './scripted/workflow.ts';
import { replaceRevision } from './static-pod-revision/workflow.ts';

type ScriptedName = 'ConfigurationRepair' | 'ConfigurationRollback' | 'AddressChange';

const procedures: Record<Exclude<RunbookName, ScriptedName>, (plan: never) => Procedure> = {
  Cleanup: cleanUp,
  ControlPlaneCertificates: renewCertificates,
  ControlPlaneRebuild: rebuild,
  EtcdQuorumRestore: restoreQuorum,
  EtcdRecovery: (plan: EtcdPlan) => recoverMember(plan, {}),
  EtcdSpace: freeSpace,
  KubeletAuthRecovery: recoverKubelet,
  KubeletRestart: (plan: KubeletRestartPlan) => restartKubelet(plan, () => undefined),
  MasterReplacement: replaceMaster,
  NodeCertificates: approveCsrs,
  StaticPodRevision: replaceRevision,
};

/** The procedure that executes a plan, for code outside workflows. Any runbook that is not listed above is scripted. */
export function procedureOf(plan: Plan): Procedure {
  const procedure = Object.hasOwn(procedures, plan.runbook)
    ? procedures[plan.runbook as keyof typeof procedures]
    : runActions;
  // The runbook's name determines the type of the plan.
  return procedure(plan as never);
}
