import { type KubeletActivity, runScript } from './run-script.ts';

export const lendAdmin: KubeletActivity<'lendAdmin'> = async (access, input) => {
  const { node, admin, place, expectedBootstrapSha256 } = input;
  const args = [admin.path, admin.sha256, place, expectedBootstrapSha256];
  const { changed } = await runScript(access, input, 'install-admin.sh', args);
  const what = place === 'bootstrap' ? 'bootstrap kubeconfig' : 'kubeconfig';
  const sentence = changed
    ? `BREAK-GLASS: the kubelet's ${what} on ${node} is now a copy of ${admin.path}`
    : `the kubelet's ${what} on ${node} was already a copy of ${admin.path}`;
  return { changed, sentence };
};

export const withdrawAdmin: KubeletActivity<'withdrawAdmin'> = async (access, input) => {
  const { changed, values } = await runScript(access, input, 'withdraw-admin.sh', [input.means]);
  const removed = (values['removed'] ?? '').split(' ').join(', ');
  const sentence = changed
    ? `cluster-admin was removed from ${removed} on ${input.node}`
    : `cluster-admin was already removed on ${input.node}`;
  return { changed, sentence };
};
