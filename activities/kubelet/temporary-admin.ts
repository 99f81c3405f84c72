import type { KubeletActivities } from '../../domain/runbooks/kubelet-auth-recovery/activities.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { runScript } from './run-script.ts';

export async function lendAdmin(
  access: ClusterAccess,
  input: Parameters<KubeletActivities['lendAdmin']>[0],
): ReturnType<KubeletActivities['lendAdmin']> {
  const { node, admin, place, expectedBootstrapSha256 } = input;
  const args = [admin.path, admin.sha256, place, expectedBootstrapSha256];
  const { changed } = await runScript(access, input, 'install-admin.sh', args);
  const what = place === 'bootstrap' ? 'bootstrap kubeconfig' : 'kubeconfig';
  const sentence = changed
    ? `BREAK-GLASS: the kubelet's ${what} on ${node} is now a copy of ${admin.path}`
    : `the kubelet's ${what} on ${node} was already a copy of ${admin.path}`;
  return { changed, sentence };
}

export async function withdrawAdmin(
  access: ClusterAccess,
  input: Parameters<KubeletActivities['withdrawAdmin']>[0],
): ReturnType<KubeletActivities['withdrawAdmin']> {
  const { changed, values } = await runScript(access, input, 'withdraw-admin.sh', [input.means]);
  const removed = (values['removed'] ?? '').split(' ').join(', ');
  const sentence = changed
    ? `cluster-admin was removed from ${removed} on ${input.node}`
    : `cluster-admin was already removed on ${input.node}`;
  return { changed, sentence };
}
