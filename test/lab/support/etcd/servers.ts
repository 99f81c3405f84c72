import { mirrorPods } from '../../../../lab/cluster/api/health.ts';
import { MANIFESTS } from '../../../../lab/cluster/node-files/paths.ts';
import type { Lab } from '../../../../lab/handle.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';

export const MANIFEST = `${MANIFESTS}/kube-apiserver-pod.yaml`;
const TEMPORARY_MANIFEST = '/etc/kubernetes/.kube-apiserver-pod.yaml';

/**
 * Stands in for the kube-apiserver operator, which rolls out the members of `etcd-endpoints` one master at a time. That
 * takes tens of minutes on OpenShift. Here it happens on demand, so that the API servers do not end up with only one
 * valid etcd address after a second master moves.
 */
export async function updateEtcdServers(lab: Lab, signal?: AbortSignal): Promise<void> {
  const addresses = lab.masters.map((node) => lab.address(node));
  for (const node of lab.masters)
    await editApiServer(
      lab,
      node,
      (manifest) => withAddresses(manifest, { own: lab.address(node), etcd: addresses }),
      signal,
    );
}

export async function editApiServer(
  lab: Lab,
  node: string,
  edit: (manifest: string) => string,
  signal?: AbortSignal,
): Promise<void> {
  const { code, stdout, stderr } = await lab.sh(node, ['cat', MANIFEST]);
  if (code !== 0) throw new Error(`${node}: cannot read ${MANIFEST}: ${stderr.trim()}`);
  const wanted = edit(stdout);
  if (wanted === stdout) return;
  const before = await hashOf(lab, node);
  // Write atomically, because the kubelet would read a partial file in that directory.
  const write = `umask 077 && cat > ${TEMPORARY_MANIFEST} && mv ${TEMPORARY_MANIFEST} ${MANIFEST}`;
  const written = await lab.sh(node, ['sh', '-c', write], { input: wanted });
  if (written.code !== 0) throw new Error(`${node}: cannot write ${MANIFEST}: ${written.stderr.trim()}`);
  const what = `${node}: the API server is running with the new manifest`;
  await waitUntil(what, () => replaced(lab, node, before), { withinMs: 5 * 60_000, everyMs: 1000, signal });
}

/** Sets the API server's own address and its etcd members, including the local one. */
export function withAddresses(manifest: string, { own, etcd }: { own: string; etcd: string[] }): string {
  const members = [...etcd, 'localhost'].map((host) => `https://${host}:2379`);
  return manifest
    .replace(/--etcd-servers=[^\s"]+/, `--etcd-servers=${members.join(',')}`)
    .replace(/--advertise-address=[^\s"]+/, `--advertise-address=${own}`);
}

async function hashOf(lab: Lab, node: string): Promise<string | undefined> {
  return (await apiServer(lab, node))?.hash;
}

async function replaced(lab: Lab, node: string, before: string | undefined): Promise<true | string> {
  const pod = await apiServer(lab, node);
  if (!pod) return 'the pod does not exist';
  if (pod.hash === before) return 'the pod is still the old one';
  return pod.ready || 'the new pod is not Ready';
}

async function apiServer(lab: Lab, node: string) {
  return (await mirrorPods(lab.api)).find(({ name }) => name === `kube-apiserver-${node}`);
}
