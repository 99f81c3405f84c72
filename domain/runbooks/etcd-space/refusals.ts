import { etcdRefusals } from '../../run/etcd/refusals.ts';
import { commonRefusals, createRefusers, type PreflightFailure, type Refusal } from '../../run/refusals.ts';

/** Reasons to refuse freeing space in etcd. */
export const spaceRefusals = {
  EvidenceIncomplete: commonRefusals.EvidenceIncomplete,
  ApiUnreachable: commonRefusals.ApiUnreachable,
  EtcdHasRoom: {
    nextStep: 'No action needed: etcd accepts writes. `cpr diagnose` warns when etcd is almost full.',
  },
  EtcdDataCorrupt: etcdRefusals.EtcdDataCorrupt,
  EtcdMemberSilent: {
    nextStep: 'Restore the quorum first. `cpr diagnose` shows why etcd is not running there.',
    reobserve: 'always',
  },
  SurvivorsDisagree: etcdRefusals.SurvivorsDisagree,
  UnexpectedMemberCount: etcdRefusals.UnexpectedMemberCount,
  LearnerInTheWay: etcdRefusals.LearnerInTheWay,
  EtcdToolMissing: etcdRefusals.EtcdToolMissing,
  NoRoomToDefragment: {
    nextStep:
      'Free space on the etcd data disk of each master listed in the evidence, then start again. A defragmentation that runs out of space can crash the member.',
  },
  NoRoomForSnapshot: {
    nextStep: 'Free space for a snapshot under /var/lib on one of the masters, then start again.',
  },
} satisfies Record<string, Refusal>;

export type SpacePreflightFailure = PreflightFailure<keyof typeof spaceRefusals>;

export const { refuseFor } = createRefusers(spaceRefusals);
