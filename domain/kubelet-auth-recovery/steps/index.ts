import { pausingSteps } from '../../run/remediators/steps.ts';
import type { KubeletCase } from '../plan/case.ts';
import type { KubeletStep } from '../stage.ts';
import { adminBootstrap, adminKubeconfig, withdrawAdmin } from './admin.ts';
import { approveCsr } from './approve-csr.ts';
import { backup } from './backup.ts';
import { bootstrap, graduate, graduateFirst } from './bootstrap.ts';
import { approveRequest, fileRequest, installCertificate, makeKey, relink } from './certificate.ts';
import { watchLoan, watchRenewal } from './follow-up.ts';
import { restart } from './restart.ts';
import { verify, verifyGraduated, verifyPlatform, verifyServing } from './verify.ts';

const { pauseRemediators, resumeRemediators } = pausingSteps<KubeletCase>({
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
  graduateFirst,
  watchLoan,
  adminKubeconfig,
  relink,
  bootstrap,
  makeKey,
  fileRequest,
  approveRequest,
  installCertificate,
  adminBootstrap,
  withdrawAdmin,
  restart,
  approveCsr,
  verify,
  verifyServing,
  graduate,
  verifyGraduated,
  watchRenewal,
  resumeRemediators,
  verifyPlatform,
];
