import { commonRefusals, createRefusers, type PreflightFailure, type Refusal } from '../../run/refusals.ts';

export const renewalRefusals = {
  ...commonRefusals,
  CertificatesValid: {
    nextStep: 'Nothing to renew. If you still see a problem, run `cpr diagnose`.',
  },
  RenewedByOperators: {
    nextStep:
      'Run `cpr diagnose`. The operators regenerate expired certificates once their pods run, which may need pending CSRs approved: `cpr recover` does that.',
  },
  CaExpired: {
    nextStep:
      'Replace the CA first, as in "Manual Rotation of CA Certificates" in the Kubernetes documentation. Certificates from an expired CA would not be accepted.',
  },
  ExternalCa: {
    nextStep:
      'Have the CA that issued it sign a new certificate (`kubeadm certs generate-csr` creates requests), install it, and restart the control plane pods one master at a time.',
  },
  CertificateUnreadable: {
    nextStep:
      'Restore the file from a backup. A renewal copies the names from the old certificate, so without one, recreate it with `kubeadm init phase certs` or `kubeadm init phase kubeconfig`. Then try again.',
  },
  KubeadmMissing: {
    nextStep: "Install the kubeadm package of the cluster's version on that master, then try again.",
  },
  KubeadmMismatch: {
    nextStep:
      'If you are upgrading, finish the upgrade, which also renews the certificates. Otherwise, or if they have expired, install the kubeadm version that matches the control plane and try again.',
  },
  ClockWrong: {
    nextStep: 'Correct the clock (`timedatectl`, `chronyc tracking`), then run `cpr diagnose` again.',
  },
  EtcdWouldStartEmpty: {
    nextStep:
      'If the etcd disk is only unmounted, mount it. If the data is lost, move /etc/kubernetes/manifests/etcd.yaml to /var/lib/etcd-recovery/etcd.yaml, try again, and skip the restart of that master. Then run `cpr recover` for its etcd.',
  },
  OtherMasterUnhealthy: {
    nextStep:
      'Repair that master first (`cpr diagnose`): a restart now would risk the control plane. In the last 24 hours before expiry, the renewal proceeds regardless.',
    reobserve: 'was-shown',
  },
  OtherMasterUnknown: {
    nextStep:
      'Make sure that clusters.yaml lists every master, and that each is reachable over SSH. In the last 24 hours before expiry, the renewal proceeds regardless.',
    onSingleMaster:
      'Run `cpr diagnose` to check etcd, and make sure that clusters.yaml is complete. In the last 24 hours before expiry, the renewal proceeds regardless.',
    reobserve: 'was-seen',
  },
} satisfies Record<string, Refusal>;

export type RenewalPreflightFailure = PreflightFailure<keyof typeof renewalRefusals>;

export const { refuse, refuseFor } = createRefusers(renewalRefusals);
