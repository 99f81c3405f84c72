import type { FaultKind } from '../../../cluster/etcd/assessment/fault.ts';
import type { OperatorKind } from '../../../cluster/etcd/operator/kind.ts';
import type { QuarantineParameters } from '../../../cluster/etcd/quarantine.ts';
import type { PlannedRemediator } from '../../../cluster/platform-view.ts';
import type { CertificateRenewal, GoalParameters, MemberParameters } from '../../../run/etcd/parameters.ts';
import type { Plan } from '../../../run/plan.ts';

export type EtcdPlan = Plan<'EtcdRecovery', EtcdParameters>;

/** The facts that the steps of EtcdRecovery are bound to. */
export interface EtcdParameters extends MemberParameters, GoalParameters, QuarantineParameters {
  cause: FaultKind;
  /** Absent if the platform has none. */
  operator?: OperatorKind;
  target: GoalParameters['target'] & { nodeUid: string };
  certificates: CertificateRenewal;
  /** The remediators to pause, excluding any paused outside cpr. */
  remediators: PlannedRemediator[];
}

/** Every activity receives the approved plan parameters and derives nothing itself. */
export interface EtcdActivityInput<Params = EtcdParameters> {
  cluster: string;
  pins: Params;
}
