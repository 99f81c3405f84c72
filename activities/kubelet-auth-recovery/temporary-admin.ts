import type { ActivityResult, RunRef } from '../../domain/run/activities.ts';
import type { FileWithHash } from '../../domain/runbooks/kubelet-auth-recovery/plan/parameters.ts';
import type { NextCredential } from '../../domain/runbooks/kubelet-auth-recovery/strategies/strategy.ts';
import { runScript } from '../cluster/kubelet/run-script.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';

/** Break-glass: gives the kubelet a copy of an admin kubeconfig that is on this master. */
export async function lendAdmin(
  access: ClusterAccess,
  input: RunRef & {
    admin: FileWithHash;
    place: 'bootstrap' | 'kubeconfig';
    /** Hash of the bootstrap kubeconfig that may be replaced, or `missing`. */
    expectedBootstrapSha256: string;
  },
): Promise<ActivityResult> {
  const { node, admin, place, expectedBootstrapSha256 } = input;
  const args = [admin.path, admin.sha256, place, expectedBootstrapSha256];
  const { changed } = await runScript(access, input, 'install-admin.sh', args);
  const what = place === 'bootstrap' ? 'bootstrap kubeconfig' : 'kubeconfig';
  const sentence = changed
    ? `BREAK-GLASS: the kubelet's ${what} on ${node} is now a copy of ${admin.path}`
    : `the kubelet's ${what} on ${node} was already a copy of ${admin.path}`;
  return { changed, sentence };
}

/**
 * Removes cluster-admin from the kubelet's kubeconfig and client certificates, but not from the bootstrap kubeconfig.
 * `means` is the credential the kubelet will use instead, checked immediately before; throws `PreconditionFailed` if
 * the API server rejects it.
 */
export async function withdrawAdmin(
  access: ClusterAccess,
  input: RunRef & { means: NextCredential },
): Promise<ActivityResult> {
  const { changed, values } = await runScript(access, input, 'withdraw-admin.sh', [input.means]);
  const removed = (values['removed'] ?? '').split(' ').join(', ');
  const sentence = changed
    ? `cluster-admin was removed from ${removed} on ${input.node}`
    : `cluster-admin was already removed on ${input.node}`;
  return { changed, sentence };
}
