import { commonRefusals, createRefusers, type PreflightFailure, type Refusal } from '../../run/refusals.ts';

const manually = 'set a new spec.forceRedeploymentReason yourself';

export const revisionRefusals = {
  EvidenceIncomplete: commonRefusals.EvidenceIncomplete,
  ApiUnreachable: commonRefusals.ApiUnreachable,
  UnknownNode: commonRefusals.UnknownNode,
  OtherMasterUnhealthy: commonRefusals.OtherMasterUnhealthy,
  OtherMasterUnknown: commonRefusals.OtherMasterUnknown,
  NoRevisionStuck: {
    nextStep: 'No action needed. If a rollout is in progress, let the operator finish it.',
  },
  RevisionAlreadyForced: {
    nextStep: `Correct the installer's error, because another revision would fail in the same way. The operator retries a failed installer within ten minutes. If the revision then stays stuck, ${manually}.`,
  },
  MasterCannotInstall: {
    nextStep:
      'Repair that master first: its installer may only be a symptom. `cpr diagnose` shows the cause.',
    reobserve: 'was-shown',
  },
  OperatorUnmanaged: {
    nextStep: 'Find out why the operator was disabled, then set its `managementState` to `Managed`.',
  },
  TopologyNotSupported: {
    nextStep: `Correct the installer's error. If the revision then stays stuck, ${manually}, at a time when the component may be down.`,
  },
  UpgradeInProgress: {
    nextStep: `Wait for the upgrade to finish. If this revision blocks it, correct the installer's error, and if that is not enough, ${manually}.`,
  },
  MachineConfigRollOut: { nextStep: 'Wait for the MachineConfigPool rollout to finish, then start again.' },
  RollOutInProgress: {
    nextStep: 'Wait for the operator to finish that rollout, then run `cpr diagnose` again.',
  },
} satisfies Record<string, Refusal>;

export type RevisionPreflightFailure = PreflightFailure<
  keyof typeof revisionRefusals | keyof typeof commonRefusals
>;

export const { refuse, refuseFor } = createRefusers({ ...commonRefusals, ...revisionRefusals });
