import type { BootstrapFile } from '../../cluster/kubelet-evidence.ts';
import { bootstrapOwner } from '../../cluster/kubelet/bootstrap.ts';
import { isTemporary } from '../../cluster/kubelet/leftovers.ts';
import { bootstrapRequester, isRemovable } from '../../cluster/kubelet/names.ts';
import { ownRequests } from '../../cluster/kubelet/own-requests.ts';
import { valueOf } from '../../cluster/reading.ts';
import { isUsable } from '../../run/guards/endpoint.ts';
import { csrObjection, secretObjection, signerObjection } from '../../run/guards/masters.ts';
import type { KubeletObjection } from '../refusals.ts';
import { powersObjection, type RungInput, type RungRule, seenOf, unfit } from './rung.ts';

/** Strategies that need a CSR: the signer must be running, and cpr must have permission to approve it. */
export const requestRungs = {
  R0: (found) => {
    if (found.seen.class !== 'C1') return unfit('the running kubelet has no pending CSR');
    const waiting = ownRequests(seenOf(found)).filter(({ state }) => state === 'Pending').length;
    if (waiting !== 1)
      return unfit('several CSRs are pending, and the running kubelet can only use its newest');
    if (found.kubelet.adminCredentials.some(isRemovable))
      return unfit('cluster-admin must also be removed, which requires a restart');
    return credentialUnfit(found) ?? issuingObjection(found);
  },
  R2a: (found) => deniedUnfit(found) ?? credentialUnfit(found) ?? issuingObjection(found),
  R2b: (found) =>
    deniedUnfit(found) ??
    replaceUnfit(found.kubelet.bootstrap) ??
    signerObjection(found) ??
    csrObjection(found) ??
    secretObjection(found) ??
    powersObjection(found, 'mintBootstrapToken') ??
    powersObjection(found, 'approveRequests'),
  R3: (found) => {
    const denied = deniedUnfit(found);
    if (denied) return denied;
    const powers = valueOf(found.observation.powers);
    if (!powers?.fileRequests) return unfit('could not confirm that cpr has permission to create CSRs');
    if (found.kubelet.bootstrap.file.state === 'unreadable')
      return unfit('the bootstrap kubeconfig cannot be parsed, so the plan cannot be bound to it');
    const rivals = found.kubelet.bootstrap.accepted === 'yes' ? undefined : csrObjection(found);
    return rivals ?? issuingObjection(found);
  },
} satisfies Record<string, RungRule>;

function issuingObjection(found: RungInput): KubeletObjection | undefined {
  return signerObjection(found) ?? powersObjection(found, 'approveRequests');
}

/** A user or the signer rejected the CSR, so submitting the same request again would not help. */
export function deniedUnfit(found: RungInput): KubeletObjection | undefined {
  if (found.seen.class !== 'C2') return undefined;
  const closed = ownRequests(seenOf(found)).find(({ state }) => state === 'Denied' || state === 'Failed');
  return (
    closed &&
    unfit(
      `the kubelet's CSR ${closed.state === 'Denied' ? 'was denied' : 'failed'}: find out who or what caused that`,
    )
  );
}

/** Why the existing bootstrap credential cannot be used. */
function credentialUnfit({
  kubelet: { bootstrap },
  target,
  observation,
}: RungInput): KubeletObjection | undefined {
  const { accepted, file } = bootstrap;
  if (accepted !== 'yes') return unfit('the bootstrap credential is not accepted');
  if (isTemporary(bootstrap))
    return unfit('the bootstrap credential is a temporary one left by an earlier run');
  if (bootstrapOwner(bootstrap) !== bootstrapRequester)
    return unfit('could not confirm that the bootstrap credential belongs to node-bootstrapper');
  return file.state === 'present' && isUsable(file, { observation, target })
    ? undefined
    : unfit('the bootstrap kubeconfig points to a different server than the kubelets on the other masters');
}

/** Why a new token would not help, or why the plan cannot be bound to the file. */
function replaceUnfit({ file, accepted, tokenSubject }: BootstrapFile): KubeletObjection | undefined {
  if (file.state === 'unreadable')
    return unfit('the bootstrap kubeconfig cannot be parsed, so the plan cannot be bound to it');
  return accepted === 'forbidden' && tokenSubject === bootstrapRequester
    ? unfit(
        'node-bootstrapper is not allowed to create CSRs, so a new token would be refused too; check ClusterRoleBinding system-bootstrap-node-bootstrapper',
      )
    : undefined;
}
