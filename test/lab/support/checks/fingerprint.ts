import type { Lab } from '../../../../lab/lab.ts';

/** Every path that the runbook may change on a node. */
const paths = [
  '/etc/kubernetes/kubeconfig',
  '/etc/kubernetes/kubelet.conf',
  '/etc/kubernetes/manifests',
  '/etc/systemd/system',
  '/var/lib/kubelet/kubeconfig',
  '/var/lib/kubelet/pki',
  '/var/lib/kubelet-recovery',
];

/** Prints each file's type, mode, owner, modification time, link target, name and content hash. */
const script = `
for place in "$@"; do find "$place" -printf '%y %m %U:%G %T@ %l %p\\n' 2>/dev/null; done | sort -k6
for place in "$@"; do find "$place" -type f -exec sha256sum {} + 2>/dev/null; done | sort -k2
systemctl show kubelet -p InvocationID
`;

export async function fingerprint(lab: Lab, node: string): Promise<string> {
  const { code, stdout, stderr } = await lab.sh(node, ['bash', '-c', script, 'bash', ...paths]);
  if (code !== 0) throw new Error(`${node}: cannot fingerprint the files: ${stderr}`);
  return stdout;
}
