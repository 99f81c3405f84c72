import { commonRefusals, createRefusers, type PreflightFailure, type Refusal } from '../../run/refusals.ts';

export const kubeletRefusals = {
  ...commonRefusals,
  NodeHealthy: {
    nextStep: 'Nothing to do. If you still see a problem, run `cpr diagnose`.',
  },
  NotAMaster: {
    nextStep:
      'This runbook only recovers masters. Run `cpr recover` without `--runbook`: other runbooks also repair worker nodes.',
  },
  KubeletStopped: {
    nextStep: 'Run `cpr recover` without `--runbook`: it starts the kubelet if the preflight checks pass.',
  },
  NotAnAuthenticationFault: {
    nextStep:
      "Do not change the kubelet's certificates. `cpr diagnose` identifies the fault; if the kubelet is hung, `cpr recover` restarts it.",
    // After a manual repair, the mirror pods appear a few seconds after the certificate.
    reobserve: 'was-shown',
  },
  CannotSignOnNode: {
    nextStep:
      'If the CA is external, have it sign a client certificate for O=system:nodes, CN=system:node:NODE. Save the certificate and its key on the node as /var/lib/kubelet/pki/kubelet-client-manual.pem, then try again. If the CA files are damaged, replace them with intact copies. An expired CA must be replaced manually.',
  },
  PowersMissing: {
    nextStep:
      'Grant the cpr worker’s account the permissions in deploy/rbac/20-kubelet-auth-recovery.yaml, then try again. If that is not possible, use `cpr recover --break-glass`.',
  },
} satisfies Record<string, Refusal>;

export type KubeletRefusal = keyof typeof kubeletRefusals;

export type KubeletPreflightFailure = PreflightFailure<KubeletRefusal>;

export const { refuse, refuseFor } = createRefusers(kubeletRefusals);
