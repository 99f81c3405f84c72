import { backupDirectory } from '../../../cluster/kubelet/names.ts';
import type { Kubeconfig } from '../../../cluster/observation.ts';
import { pausingSteps } from '../../../run/steps/remediators.ts';
import type { KubeletPlanInput, KubeletStep } from '../plan/input.ts';
import type { KubeletStrategy } from '../strategies/strategy.ts';
import { adminBootstrap, adminKubeconfig, withdrawAdmin } from './admin.ts';
import { bootstrap, finalizeCredentials, finalizeCredentialsFirst } from './bootstrap.ts';
import {
  approveManualCsr,
  generateKey,
  installCertificate,
  relink,
  signCertificate,
  submitCsr,
} from './certificate.ts';
import { approveCsr, restart } from './restart.ts';
import {
  verify,
  verifyCredentialsFinalized,
  verifyPlatform,
  verifyServing,
  watchRenewal,
  watchTemporaryAdmin,
} from './verify.ts';

const backup: KubeletStep = {
  id: 'backup',
  title: "Back up the kubelet's credentials",
  text: ({ node, kubelet, pins: params }) => {
    const copied = [
      `bootstrap kubeconfig (${describeFile(kubelet.bootstrap.file)})`,
      `kubeconfig (${describeFile(kubelet.kubeconfig)})`,
      'client certificates',
    ];
    return {
      sentence: `Back up the kubelet's credentials on ${node}`,
      changes: {
        what: backupDirectory(params.runId),
        from: 'absent',
        to: `copies of: ${copied.join(', ')}; mode 0700, with a manifest of hashes; cluster-admin credentials are excluded`,
      },
      undo: 'the directory is marked as rolled back; the copies are harmless and are never overwritten',
      proof: 'the copies match their manifest of hashes',
    };
  },
  script: 'back-up-kubelet.sh',
  alsoRuns: ['restore-kubelet.sh'],
};

function describeFile(file: Kubeconfig): string {
  return file.state === 'present' ? `SHA-256 ${file.sha256}` : file.state;
}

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

const prepare = [backup, pauseRemediators];
const confirm = [verify, finalizeCredentials, verifyCredentialsFinalized];
const finish = [resumeRemediators, verifyPlatform];

/** The steps of each strategy, in order. A step with a `when` condition is planned only if it is needed. */
export const stepsByStrategy: Record<KubeletStrategy, readonly KubeletStep[]> = {
  approvePendingCsr: [...prepare, withdrawAdmin, approveCsr, ...confirm, watchRenewal, ...finish],
  relinkCertificate: [
    ...prepare,
    finalizeCredentialsFirst,
    relink,
    withdrawAdmin,
    restart,
    ...confirm,
    ...finish,
  ],
  removeAdmin: [...prepare, finalizeCredentialsFirst, withdrawAdmin, restart, ...confirm, ...finish],
  signWithLocalCa: [...prepare, signCertificate, withdrawAdmin, restart, ...confirm, watchRenewal, ...finish],
  reuseBootstrapToken: [...prepare, withdrawAdmin, restart, approveCsr, ...confirm, watchRenewal, ...finish],
  newBootstrapToken: [
    ...prepare,
    bootstrap,
    withdrawAdmin,
    restart,
    approveCsr,
    ...confirm,
    watchRenewal,
    ...finish,
  ],
  manualCsr: [
    ...prepare,
    finalizeCredentialsFirst,
    generateKey,
    submitCsr,
    approveManualCsr,
    installCertificate,
    withdrawAdmin,
    restart,
    ...confirm,
    watchRenewal,
    ...finish,
  ],
  adminBootstrap: [...prepare, adminBootstrap, withdrawAdmin, restart, ...confirm, watchRenewal, ...finish],
  // The kubelet gets its own identity in a later run.
  adminKubeconfig: [
    ...prepare,
    watchTemporaryAdmin,
    adminKubeconfig,
    restart,
    verifyServing,
    resumeRemediators,
  ],
};

export const kubeletSteps: readonly KubeletStep[] = [...new Set(Object.values(stepsByStrategy).flat())];
