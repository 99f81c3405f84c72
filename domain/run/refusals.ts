import type { Evidence } from '../cluster/reading.ts';
import { asSentence } from '../text.ts';
import type { Refuse } from './verdict.ts';

/** A reason for a run to make no changes. Its key in the table is its name, which has a section in docs/refusals.md. */
export interface Refusal {
  /** What the user should do instead. */
  nextStep: string;
  /** Replaces `nextStep` if the inventory has one master. */
  onSingleMaster?: string;
  /**
   * Set if the condition may be transient, so that the run observes up to three times before it ends. `always` applies
   * in every case, `was-seen` only after the run has observed the fault, and `was-shown` only after a plan was shown
   * and may have been approved.
   */
  reobserve?: 'always' | 'was-seen' | 'was-shown';
}

/** A failed preflight check. `because` has no final period. */
export interface PreflightFailure<Reason extends string = string> {
  reason: Reason;
  because: string;
  evidence: Evidence[];
}

export function preflightFailure<Reason extends string>(
  reason: Reason,
  because: string,
  evidence: Evidence[],
): PreflightFailure<Reason> {
  return { reason, because, evidence };
}

/** Creates the functions with which a runbook refuses, limited to the reasons in its table. */
export function createRefusers<Reason extends string>(table: Record<Reason, Refusal>) {
  const refuseFor = ({ reason, because, evidence }: PreflightFailure<Reason>): Refuse => ({
    kind: 'refuse',
    reason,
    because: asSentence(because),
    evidence,
    handOver: `${table[reason].nextStep} See \`cpr explain ${reason}\`.`,
  });
  const refuse = (...args: [Reason, string, Evidence[]]) => refuseFor(preflightFailure(...args));
  return { refuse, refuseFor };
}

/** Runs the checks in order and returns the first failure, or undefined if all pass. */
export function firstPreflightFailure<Subject, Reason extends string>(
  subject: Subject,
  checks: readonly ((subject: Subject) => PreflightFailure<Reason> | undefined)[],
): PreflightFailure<Reason> | undefined {
  for (const check of checks) {
    const failure = check(subject);
    if (failure) return failure;
  }
  return undefined;
}

/** Refusals shared by several runbooks, and those raised by the run itself. */
export const commonRefusals = {
  EvidenceIncomplete: {
    nextStep: 'The evidence shows what could not be read. Fix that, then try again.',
    reobserve: 'always',
  },
  ApiUnreachable: {
    nextStep:
      'Restore access to the API server first. Check etcd, kube-apiserver and the load balancer, in that order. If etcd has lost quorum, run `cpr recover` with `--runbook EtcdQuorumRestore`.',
    onSingleMaster:
      'This runbook needs the API. On the master, check the kubelet, the container runtime, etcd and kube-apiserver, in that order. `cpr diagnose` shows which one fails.',
    reobserve: 'was-seen',
  },
  UnknownNode: { nextStep: 'Use the name shown by `kubectl get nodes`, or add the node to clusters.yaml.' },
  NodeUnreachable: {
    nextStep: 'Restore SSH access to the node (console, BMC or jump host), then try again.',
    reobserve: 'was-seen',
  },
  OtherMasterUnhealthy: {
    nextStep:
      'Fix the other master first: changing this one now would risk the control plane. `cpr diagnose` shows its fault, and `cpr recover` without options repairs faults in a safe order.',
    onSingleMaster: 'Repair the control plane first. `cpr diagnose` shows the cause.',
    reobserve: 'was-shown',
  },
  OtherMasterUnknown: {
    nextStep: 'First check whether the other masters are healthy.',
    onSingleMaster:
      'Run `cpr diagnose` to check etcd. If the evidence names a master that clusters.yaml lacks, add it.',
    reobserve: 'was-seen',
  },
  SignerDown: {
    nextStep:
      'Restore the kube-controller-manager first: certificates cannot be issued without it. If it depends on this node, `cpr recover --break-glass` proposes giving the kubelet temporary cluster-admin until it is running again.',
    reobserve: 'was-shown',
  },
  TwoMatchingCsrs: {
    nextStep:
      'Find out who submitted the CSRs, deny those that are not the kubelet’s (`kubectl certificate deny`), then try again.',
  },
  BootstrapSecretMissing: {
    nextStep: 'Restore the secret openshift-machine-config-operator/node-bootstrapper-token first.',
  },
  EndpointMismatch: {
    nextStep: 'Find out which API server address is correct, and fix the kubeconfig that differs.',
  },
  ManifestChanged: {
    nextStep:
      'Revert each manifest to the version that its running pod was created from, or stop the pod if it must not run. Then try again.',
  },
  EtcdWouldStartEmpty: {
    nextStep:
      'If the etcd disk is only unmounted, mount it. If the data is lost, move /etc/kubernetes/manifests/etcd.yaml to /var/lib/etcd-recovery/etcd.yaml, then run `cpr recover` for the kubelet, and again for the member.',
  },
  UnitBlocked: {
    nextStep: 'Correct what the blocking unit reports. `cpr diagnose` shows the commands.',
  },
  NoRoomForBackup: { nextStep: 'Free up space under /var on the node, then try again.' },
  ClassNotSupported: {
    nextStep: 'Repair the fault manually. The evidence shows why no automatic recovery is safe here.',
  },
  ApprovalsNotConfigured: {
    nextStep:
      'Set an approval mode for this cluster in clusters.yaml: "approvals: signed" with "approvers", or "approvals: open" if anyone with access to Temporal may repair it (see `cpr explain choosing-a-mode`). Restart the cpr worker.',
  },
} satisfies Record<string, Refusal>;

export type CommonRefusal = keyof typeof commonRefusals;
