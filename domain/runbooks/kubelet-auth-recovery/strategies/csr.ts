import { bootstrapOwner } from '../../../cluster/kubelet/bootstrap.ts';
import type { BootstrapFile } from '../../../cluster/kubelet/evidence.ts';
import { kubeletCsrs } from '../../../cluster/kubelet/kubelet-csrs.ts';
import { isTemporary } from '../../../cluster/kubelet/leftovers.ts';
import { bootstrapRequester, removableAdminFiles } from '../../../cluster/kubelet/names.ts';
import { valueOf } from '../../../cluster/reading.ts';
import { isUsable } from '../../../run/preflight/endpoint.ts';
import { checkBootstrapSecret, checkNoCompetingCsrs, checkSigner } from '../../../run/preflight/masters.ts';
import type { KubeletPreflightFailure } from '../refusals.ts';
import { checkKubeconfigLinked } from './certificate.ts';
import { checkPermission, inapplicable, type StrategyInput, type StrategyRule } from './strategy.ts';

/** Strategies that need a CSR: the signer must be running, and cpr must have permission to approve it. */
export const csrStrategies = {
  approvePendingCsr: (input) => {
    if (input.seen.class !== 'csrPending') return inapplicable('the running kubelet has no pending CSR');
    const waiting = csrsOf(input).filter(({ state }) => state === 'Pending').length;
    if (waiting !== 1)
      return inapplicable('several CSRs are pending, and the running kubelet can only use its newest');
    if (removableAdminFiles(input.kubelet).length > 0)
      return inapplicable('cluster-admin must also be removed, which requires a restart');
    return checkBootstrapReusable(input) ?? checkIssuing(input);
  },
  reuseBootstrapToken: (input) =>
    checkNotDenied(input) ?? checkBootstrapReusable(input) ?? checkIssuing(input),
  newBootstrapToken: (input) =>
    checkNotDenied(input) ??
    checkBootstrapReplaceable(input.kubelet.bootstrap) ??
    checkSigner(input) ??
    checkNoCompetingCsrs(input) ??
    checkBootstrapSecret(input) ??
    checkPermission(input, 'mintBootstrapToken') ??
    checkPermission(input, 'approveRequests'),
  manualCsr: (input) => {
    const unfit = checkNotDenied(input) ?? checkKubeconfigLinked(input) ?? checkLeaderSigns(input);
    if (unfit) return unfit;
    const permissions = valueOf(input.observation.powers);
    if (!permissions?.fileRequests)
      return inapplicable('could not confirm that cpr has permission to create CSRs');
    if (input.kubelet.bootstrap.file.state === 'unreadable')
      return inapplicable('the bootstrap kubeconfig cannot be parsed, so the plan cannot be bound to it');
    const competingCsrs =
      input.kubelet.bootstrap.accepted === 'yes' ? undefined : checkNoCompetingCsrs(input);
    return competingCsrs ?? checkIssuing(input);
  },
} satisfies Record<string, StrategyRule>;

function csrsOf({ target, kubelet, observation }: StrategyInput) {
  return kubeletCsrs({ master: target, kubelet, observation });
}

/** With an external CA, kubeadm turns off signing in the kube-controller-manager, and an approved CSR is never issued. */
function checkLeaderSigns({ kubelet, observation }: StrategyInput): KubeletPreflightFailure | undefined {
  if (kubelet.signsCsrs === undefined) return undefined;
  const holder = valueOf(observation.signer)?.leaseHolder ?? '';
  const leader = observation.masters.filter(({ name }) => holder.startsWith(`${name}_`));
  const possible = leader.length > 0 ? leader : observation.masters;
  if (!possible.every((master) => valueOf(master.kubelet)?.signsCsrs))
    return inapplicable('the leading kube-controller-manager is not known to sign CSRs');
  return kubelet.issuer?.state === 'expired' ? inapplicable('the cluster CA has expired') : undefined;
}

function checkIssuing(input: StrategyInput): KubeletPreflightFailure | undefined {
  return checkSigner(input) ?? checkPermission(input, 'approveRequests');
}

/** A user or the signer rejected the CSR, so submitting the same request again would not help. */
export function checkNotDenied(input: StrategyInput): KubeletPreflightFailure | undefined {
  if (input.seen.class !== 'csrNotIssued') return undefined;
  const closed = csrsOf(input).find(({ state }) => state === 'Denied' || state === 'Failed');
  if (!closed) return undefined;
  const how = closed.state === 'Denied' ? 'was denied' : 'failed';
  return inapplicable(`the kubelet's CSR ${how}: find out who or what caused that`);
}

/** Why the existing bootstrap credential cannot be used. */
function checkBootstrapReusable({
  kubelet: { bootstrap },
  target,
  observation,
}: StrategyInput): KubeletPreflightFailure | undefined {
  const { accepted, file } = bootstrap;
  if (accepted !== 'yes') return inapplicable('the bootstrap credential is not accepted');
  if (isTemporary(bootstrap))
    return inapplicable('the bootstrap credential is a temporary one left by an earlier run');
  if (bootstrapOwner(bootstrap) !== bootstrapRequester)
    return inapplicable('could not confirm that the bootstrap credential belongs to node-bootstrapper');
  return file.state === 'present' && isUsable(file, { observation, target })
    ? undefined
    : inapplicable(
        'the bootstrap kubeconfig points to a different server than the kubelets on the other masters',
      );
}

/** Why a new token would not help, or why the plan cannot be bound to the file. */
function checkBootstrapReplaceable({
  file,
  accepted,
  tokenSubject,
}: BootstrapFile): KubeletPreflightFailure | undefined {
  if (file.state === 'unreadable')
    return inapplicable('the bootstrap kubeconfig cannot be parsed, so the plan cannot be bound to it');
  return accepted === 'forbidden' && tokenSubject === bootstrapRequester
    ? inapplicable(
        'node-bootstrapper is not allowed to create CSRs, so a new token would be refused too; check ClusterRoleBinding system-bootstrap-node-bootstrapper',
      )
    : undefined;
}
