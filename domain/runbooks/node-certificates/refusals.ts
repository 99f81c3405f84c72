import { commonRefusals, createRefusers, type Refusal } from '../../run/refusals.ts';

export const certificateRefusals = {
  ...commonRefusals,
  NothingAwaited: {
    nextStep:
      'Nothing to do. If a node is still not Ready, run `cpr diagnose`; a kubelet that is not running submits no CSRs.',
  },
  SignerDown: {
    nextStep: 'Restore the kube-controller-manager first: certificates cannot be issued without it.',
    reobserve: 'was-shown',
  },
  PowersMissing: {
    nextStep:
      'Ask an administrator to apply deploy/rbac/21-node-certificates.yaml, as `cpr setup` does, then try again.',
  },
} satisfies Record<string, Refusal>;

export type CertificateRefusal = keyof typeof certificateRefusals;

export const { refuse, refuseFor } = createRefusers(certificateRefusals);
