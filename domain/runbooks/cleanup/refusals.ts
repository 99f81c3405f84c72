import { commonRefusals, createRefusers, type Refusal } from '../../run/refusals.ts';

export const cleanupRefusals = {
  ...commonRefusals,
  NothingLeft: { nextStep: 'Nothing to do here.' },
  LeaseForeign: {
    nextStep:
      'Find out who changed the setting, then manually revert the override recorded in the annotation. `cpr explain lease` shows how.',
  },
  RecoveryNeededFirst: {
    nextStep: 'Run `cpr recover` first; any remaining leftovers are cleaned up afterwards.',
  },
  RunStillOpen: { nextStep: 'Wait for that run to finish, or abort it. `cpr status` shows it.' },
  SeveralNodesWithLeftovers: { nextStep: 'Select one node with `--node`; the others are cleaned up next.' },
} satisfies Record<string, Refusal>;

export const { refuse, refuseFor } = createRefusers(cleanupRefusals);
