import { anyValue } from '../../domain/approvals/input-pattern.ts';
import { ifDefined } from '../../domain/if-defined.ts';
import { runRefOf } from '../../domain/run/activities.ts';
import type { KubeletStepId } from '../../domain/runbooks/kubelet-auth-recovery/plan/input.ts';
import {
  type KubeletPlan,
  requiredParameter,
} from '../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import { kubeletAuthRecovery } from '../../domain/runbooks/kubelet-auth-recovery/runbook.ts';
import {
  nextCredentials,
  strategyOf,
} from '../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import type { Action, Procedure, StepContext, StepOptions } from '../engine/procedure.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { pauseRemediators, resumeRemediators } from '../steps/remediators.ts';
import { recheckOtherMasters, startFollowUp, verifyKubelet, verifyOperators } from './checks.ts';
import { restartOnce } from './restart.ts';

/** Repairs a master's kubelet that cannot authenticate. */
export function KubeletAuthRecovery(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: kubeletAuthRecovery,
    observe: observeMasters(kubeletAuthRecovery),
    procedure: recoverKubelet,
  });
}

/** Each attempt already waits 30 seconds, so the default of ten attempts would report a failure too late. */
const fewerRetries: StepOptions = { retry: { maximumAttempts: 4 } };

/** Where a retry resumes: the new credential may have expired or been removed while the step was blocked. */
const credentialSteps: KubeletStepId[] = ['bootstrap', 'sign-certificate', 'restart'];

/** Kubernetes deletes a pending CSR after a day, and any other after an hour. A step may be blocked for longer. */
const resubmitCsr = { from: ['file-request'], patch: 'request-filed-again' };

/**
 * The steps of all strategies. Each strategy takes a backup, gives the kubelet a credential in its own way, restarts
 * the kubelet and verifies it. `stepsByStrategy` in `domain/` lists the exact steps of each strategy.
 */
export function recoverKubelet(plan: KubeletPlan): Procedure<KubeletStepId> {
  const { cluster, target: node, pins: params } = plan;
  const onNode = runRefOf(plan);
  const strategy = strategyOf(plan.pins);
  const means = nextCredentials[strategy];

  /** The key that was generated on the node, and its CSR. */
  const ownRequest = { ...onNode, csr: params.csr, publicKeySha256: '', uid: '' };
  /** The activities compare the key and the CSR with the key on the node. */
  const anyOwnRequest = { ...ownRequest, publicKeySha256: anyValue, uid: anyValue };
  const restart = restartOnce(plan);
  /** When the kubelet first started with its new credential. Older evidence does not verify the recovery. */
  let since: string | undefined;

  /** Several steps share this rollback. The first call that finds this run's credential restores the previous one. */
  const restoreBackup = (step: StepContext) => step.activities.restoreKubeletBackup(onNode);

  const grantAdmin = (place: 'bootstrap' | 'kubeconfig'): Action => ({
    recheck: (step) => recheckOtherMasters(step, plan, 'grant-admin'),
    run: (step) =>
      step.activities.lendAdmin({
        ...onNode,
        admin: requiredParameter(params.admin),
        place,
        expectedBootstrapSha256: params.bootstrapSha256,
      }),
    rollback: restoreBackup,
  });

  return {
    backup: {
      run: (step) => step.activities.backUpKubelet(onNode),
      // Nothing needs restoring yet, but this records on the node that the run has finished.
      rollback: restoreBackup,
    },
    'pause-remediators': pauseRemediators(plan),

    // Strategy: relink the certificate.
    relink: {
      run: (step) => step.activities.relinkCertificate({ ...onNode, kept: requiredParameter(params.kept) }),
    },

    // Strategy: sign with the local CA. The kubelet starts by itself once it has a certificate, so this counts as a restart.
    'sign-certificate': {
      recheck: (step) => step.recheckAfterPause(() => recheckOtherMasters(step, plan, 'restart')),
      async run(step) {
        const { issuedAt, ...result } = await step.pastPointOfNoReturn(() =>
          step.activities.signKubeletCertificate({ ...onNode, ...requiredParameter(params.signing) }),
        );
        // The kubelet may start before the restart step, post the status of its pods, and never post it again. Evidence
        // therefore counts from the time when the certificate was issued.
        if (params.wasDown) since ??= issuedAt;
        return result;
      },
    },

    // Strategy: new bootstrap token.
    bootstrap: {
      run: (step) => step.activities.installBootstrapCredential(bootstrapInput(plan)),
      rollback: restoreBackup,
    },

    // Strategy: manual CSR.
    'make-key': {
      async run(step) {
        const result = await step.activities.makeKubeletKey(onNode);
        ownRequest.publicKeySha256 = result.publicKeySha256;
        return result;
      },
      rollback: restoreBackup,
    },
    'file-request': {
      async run(step) {
        const result = await step.activities.fileKubeletRequest(ownRequest);
        ownRequest.uid = result.uid;
        return result;
      },
      alsoChanges: { fileKubeletRequest: anyOwnRequest },
    },
    'approve-request': {
      run: (step) => step.activities.approveOwnRequest(ownRequest, fewerRetries),
      alsoChanges: { approveOwnRequest: anyOwnRequest },
      retryFrom: resubmitCsr,
    },
    'install-certificate': {
      run: (step) => step.activities.installKubeletCertificate(ownRequest),
      alsoChanges: { installKubeletCertificate: anyOwnRequest },
      retryFrom: resubmitCsr,
    },

    // The two break-glass strategies.
    'admin-bootstrap': grantAdmin('bootstrap'),
    'admin-kubeconfig': grantAdmin('kubeconfig'),

    // From here on, the strategies share their steps.
    'withdraw-admin': {
      run: (step) =>
        step.pastPointOfNoReturn(() =>
          step.activities.withdrawAdmin({ ...onNode, means: requiredParameter(means) }),
        ),
    },

    // A retry restarts the kubelet again, even if the last restart may have happened. The kubelet exits every five minutes
    // and submits a new CSR each time, so a CSR that was created while the step was blocked is from a dead process.
    restart: {
      recheck: (step) =>
        step.recheckAfterPause(async () => {
          await recheckOtherMasters(step, plan, 'restart');
          const { waited } = await restart.recordCsrs(step);
          // Another master may have failed during the wait for a kubelet that systemd was starting.
          if (waited) await recheckOtherMasters(step, plan, 'restart');
        }),
      async run(step) {
        const result = await restart.run(step);
        since ??= result.startedAt;
        return result;
      },
      retryFrom: { from: credentialSteps },
    },

    'approve-csr': {
      async run(step) {
        // This strategy has no restart, which would have recorded the earlier CSRs.
        if (strategy === 'approvePendingCsr') {
          const options = { ...fewerRetries, note: "find the running kubelet's CSR" };
          const pending = await step.activities.noteWaitingRequest(
            { cluster, node, csr: params.csr },
            options,
          );
          restart.earlierCsrs = pending.before;
          since ??= pending.startedAt;
        }
        return await step.activities.approveKubeletCsr(
          { cluster, node, ...params.csr, before: restart.earlierCsrs },
          fewerRetries,
        );
      },
      alsoChanges: { approveKubeletCsr: { cluster, node, ...params.csr, before: anyValue } },
      retryFrom: { from: credentialSteps, after: ['TwoMatchingCsrs', 'CsrDenied', 'CsrNotYetThere'] },
    },

    verify: {
      run: (step) => verifyKubelet(step, plan, 'recovered', since),
      retryFrom: { from: credentialSteps, after: ['IdentityMissing'] },
    },

    // Instead of `verify`, for a kubelet that keeps running as cluster-admin until a later run.
    'verify-serving': {
      async run(step) {
        const result = await verifyKubelet(step, plan, 'serving', since);
        await step.activities.concludeRun({ ...onNode, how: 'left owing' }, recordResult);
        return result;
      },
      alsoChanges: { concludeRun: { ...onNode, how: 'left owing' } },
    },

    // Installs a long-lived bootstrap kubeconfig, so that the kubelet can recover by itself next time.
    graduate: {
      run: (step) => step.activities.installDurableBootstrap(bootstrapInput(plan)),
      rollback: restoreBackup,
    },
    'verify-graduated': {
      async run(step) {
        const result = await verifyKubelet(step, plan, 'graduated', since);
        await step.activities.concludeRun({ ...onNode, how: 'healed' }, recordResult);
        return result;
      },
      alsoChanges: { concludeRun: { ...onNode, how: 'healed' } },
    },

    'follow-up': { run: (step) => startFollowUp(step, plan) },
    'resume-remediators': resumeRemediators(plan),
    'verify-platform': { run: (step) => verifyOperators(step, plan) },
  };
}

const recordResult: StepOptions = { note: 'record the result on the node' };

function bootstrapInput(plan: KubeletPlan) {
  const { server, caSha256, source, bootstrapSha256 } = plan.pins;
  return {
    ...runRefOf(plan),
    expectedBootstrapSha256: bootstrapSha256,
    server,
    caSha256,
    ...ifDefined({ source }),
  };
}
