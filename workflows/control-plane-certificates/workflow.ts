import { someOf } from '../../domain/approvals/input-pattern.ts';
import type { RenewalPlan } from '../../domain/runbooks/control-plane-certificates/parameters.ts';
import { controlPlaneCertificates } from '../../domain/runbooks/control-plane-certificates/runbook.ts';
import type { RenewalStepId } from '../../domain/runbooks/control-plane-certificates/steps.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import { type Procedure, stepFailure, waitsUpTo } from '../engine/procedure.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';

/** Renews the certificates of a kubeadm control plane, and restarts its components one master at a time. */
export function ControlPlaneCertificates(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: controlPlaneCertificates,
    observe: observeMasters(controlPlaneCertificates),
    procedure: renewCertificates,
  });
}

/** kubeadm's startup probes allow a component this long. */
const restartTimeoutMs = 4 * 60_000;
/** Time allowed for the leader elections and the controllers' caches, before the soak time starts. */
const recoveryTimeMs = 4 * 60_000;

/** The steps in order. */
export function renewCertificates({ cluster, pins: params }: RenewalPlan): Procedure<RenewalStepId> {
  const approved = { cluster, pins: params };
  /** The masters whose restart has finished. Masters whose step was skipped are not included. */
  const restarted = new Set<string>();

  return {
    backup: { run: (step) => step.activities.backUpCertificates(approved) },

    // Generating eleven RSA keys can take minutes on a small, busy master.
    renew: { run: (step) => step.activities.renewWithKubeadm(approved, { startToCloseTimeout: '4m' }) },

    'renew-kubelets': {
      run: (step) => step.activities.renewKubeletCertificates(approved, { startToCloseTimeout: '10m' }),
    },

    // Once for each master.
    restart: {
      async run({ activities, name: node }) {
        const input = { ...approved, node, timeoutMs: restartTimeoutMs };
        const result = await activities.restartControlPlane(input, { startToCloseTimeout: '6m' });
        restarted.add(node);
        return result;
      },
    },

    verify: {
      run({ activities, soakMs }) {
        if (restarted.size === 0)
          throw stepFailure('every restart was skipped, so there is nothing to verify');
        const timeoutMs = recoveryTimeMs + soakMs;
        return activities.proveCertificatesInUse(
          { ...approved, nodes: [...restarted], soakMs, timeoutMs },
          waitsUpTo(timeoutMs, 2),
        );
      },
      alsoChanges: {
        proveCertificatesInUse: { ...approved, nodes: someOf(params.masters.map(({ node }) => node)) },
      },
    },
  };
}
