import { pausingSteps } from '../../../run/steps/remediators.ts';
import { copyOffNode, snapshot } from '../../../run/steps/snapshot.ts';
import type { EtcdPlanInput, EtcdStep } from '../context.ts';
import { addMember, removeMember, updateMember } from './membership.ts';
import { awaitRollout, awaitVoter, disableQuorumGuard, renewCertificates, verify } from './operator.ts';
import { quarantine } from './quarantine.ts';

const { pauseRemediators, resumeRemediators } = pausingSteps<EtcdPlanInput>({
  paused: 'paused by this run',
  pause: () => ({
    sentence: 'Pause health checks that might replace or reboot a master during the recovery',
    undo: 'resume only these health checks',
    proof: 'each health check is paused',
  }),
  resume: () => ({
    sentence: 'Resume health checks that this run paused',
    undo: 'not needed: they were active before',
    proof: 'no health check is still paused by this run',
    skipMeans: 'the health checks stay paused until you resume them',
  }),
});

/** The steps in order. Reversible steps come before irreversible ones. */
export const etcdSteps: readonly EtcdStep[] = [
  snapshot,
  copyOffNode,
  pauseRemediators,
  quarantine,
  renewCertificates,
  removeMember,
  addMember,
  updateMember,
  disableQuorumGuard,
  awaitRollout,
  awaitVoter,
  verify,
  resumeRemediators,
];
