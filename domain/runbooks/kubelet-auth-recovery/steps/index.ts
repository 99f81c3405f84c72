import { pausingSteps } from '../../../run/remediators/steps.ts';
import type { KubeletStep } from '../context.ts';
import type { KubeletPlanInput } from '../plan/input.ts';
import { adminBootstrap, adminKubeconfig, withdrawAdmin } from './admin.ts';
import { approveCsr } from './approve-csr.ts';
import { backup } from './backup.ts';
import { bootstrap, finalizeCredentials, finalizeCredentialsFirst } from './bootstrap.ts';
import { approveManualCsr, generateKey, installCertificate, relink, submitCsr } from './certificate.ts';
import { watchRenewal, watchTemporaryAdmin } from './follow-up.ts';
import { restart } from './restart.ts';
import { verify, verifyCredentialsFinalized, verifyPlatform, verifyServing } from './verify.ts';

const { pauseRemediators, resumeRemediators } = pausingSteps<KubeletPlanInput>({
  paused: 'paused by this run',
  pause: ({ node }) => ({
    sentence: `Pause health checks that might reboot or replace ${node} during the run`,
    undo: 'the health checks are resumed',
    proof: 'each health check is marked as paused, and by whom',
  }),
  resume: ({ node }) => ({
    sentence: `Resume health checks for ${node}`,
    undo: "not needed: the step only removes this run's pauses",
    proof: 'no health check references this run',
    skipMeans: 'the masters have no health monitoring until you resume the health checks listed in the plan.',
  }),
});

/** All KubeletAuthRecovery steps, in order. Each strategy uses a subset. */
export const kubeletSteps: readonly KubeletStep[] = [
  backup,
  pauseRemediators,
  finalizeCredentialsFirst,
  watchTemporaryAdmin,
  adminKubeconfig,
  relink,
  bootstrap,
  generateKey,
  submitCsr,
  approveManualCsr,
  installCertificate,
  adminBootstrap,
  withdrawAdmin,
  restart,
  approveCsr,
  verify,
  verifyServing,
  finalizeCredentials,
  verifyCredentialsFinalized,
  watchRenewal,
  resumeRemediators,
  verifyPlatform,
];
