import type { Evidence } from '../cluster/reading.ts';
import { sentenceCase } from '../text.ts';
import type { Refuse } from './verdict.ts';

/** A reason for which a run does nothing. Its key in the table is its name, which has a section in docs/refusals.md. */
export interface Refusal {
  /** What a person should do instead. */
  handOver: string;
  /**
   * It may pass within moments, so the run looks up to three times before it ends: `always`; only once the fault `was-seen`; or
   * only once a plan `was-shown`, which people may have approved.
   */
  lookAgain?: 'always' | 'was-seen' | 'was-shown';
}

/** Why something is not done; `because` has no full stop yet. */
export interface Objection<Reason extends string = string> {
  reason: Reason;
  because: string;
  evidence: Evidence[];
}

export function objection<Reason extends string>(
  reason: Reason,
  because: string,
  evidence: Evidence[],
): Objection<Reason> {
  return { reason, because, evidence };
}

/** How a runbook refuses: for one of the reasons in its own table. */
export function refusing<Reason extends string>(table: Record<Reason, Refusal>) {
  const refuseFor = ({ reason, because, evidence }: Objection<Reason>): Refuse => ({
    kind: 'refuse',
    reason,
    because: `${sentenceCase(because)}.`,
    evidence,
    handOver: `${table[reason].handOver} See \`cpr explain ${reason}\`.`,
  });
  const refuse = (...args: [Reason, string, Evidence[]]) => refuseFor(objection(...args));
  return { refuse, refuseFor };
}

/** The first guard that objects gives the answer; undefined: none does. */
export function firstObjection<Subject, Reason extends string>(
  subject: Subject,
  guards: readonly ((subject: Subject) => Objection<Reason> | undefined)[],
): Objection<Reason> | undefined {
  for (const guard of guards) {
    const found = guard(subject);
    if (found) return found;
  }
  return undefined;
}

/** Those that several runbooks share, and those of the run itself. */
export const commonRefusals = {
  EvidenceIncomplete: {
    handOver: 'The evidence names what could not be read: mend that, then start again.',
    lookAgain: 'always',
  },
  ApiUnreachable: {
    handOver:
      'Bring the API back, or the way to it, first: etcd, kube-apiserver, load balancer, in this order. If etcd has lost its quorum, run `cpr recover` with `--runbook EtcdQuorumRestore`.',
    lookAgain: 'was-seen',
  },
  UnknownNode: { handOver: 'Spell the name as `oc get nodes` does, or add the node to clusters.yaml.' },
  NodeUnreachable: {
    handOver: 'Bring ssh to the node back (console, BMC, a jump host), then start again.',
    lookAgain: 'was-seen',
  },
  OtherMasterUnhealthy: {
    handOver:
      'Fix the other master first: touching this one now would risk the control plane. If one master has a broken kubelet and another a failed etcd member, no runbook repairs either: repair the kubelet manually, then run `cpr recover` for the member.',
    lookAgain: 'was-shown',
  },
  OtherMasterUnknown: {
    handOver: 'Find out first whether the other masters are healthy.',
    lookAgain: 'was-seen',
  },
  SignerDown: {
    handOver:
      'Bring the kube-controller-manager back first: without it no certificate can be issued. If it waits for this very node, `cpr recover --break-glass` proposes to lend the kubelet cluster-admin until it is back.',
    lookAgain: 'was-shown',
  },
  TwoMatchingCsrs: {
    handOver:
      'Find out who filed them; deny those that are not the kubelet’s (`oc adm certificate deny`), then start again.',
  },
  BootstrapSecretMissing: {
    handOver: 'Restore the secret openshift-machine-config-operator/node-bootstrapper-token first.',
  },
  EndpointMismatch: {
    handOver: 'Find out which API server address is right, and correct the kubeconfig that differs.',
  },
  ManifestChanged: {
    handOver:
      'Change each manifest back to what its running pod was made from, or stop the pod if it must not run; then start again.',
  },
  NoRoomForBackup: { handOver: 'Free space under /var on the node, then start again.' },
  ClassNotSupported: { handOver: 'Repair it by hand: the evidence says why no automatic way is safe here.' },
  ApprovalsNotConfigured: {
    handOver:
      'Choose in clusters.yaml how this cluster is approved: "approvals: signed" with "approvers", or, where whoever reaches Temporal may repair it, "approvals: open" (`cpr explain choosing-a-mode` says which fits). Restart the worker.',
  },
} satisfies Record<string, Refusal>;

export type CommonRefusal = keyof typeof commonRefusals;
