import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { imagesImported } from '../../../../lab/cluster/install.ts';
import { commonFiles } from '../../../../lab/cluster/node-files/node-files.ts';
import { on } from '../../../../lab/faults/shared/node-health.ts';
import { readState } from '../../../../lab/handle.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import { kubeadmFiles } from '../../../../lab/kubeadm/files.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { recordAddress } from '../../../../lab/node/address.ts';
import { readdress } from '../../../../lab/node/network.ts';
import { createNode, destroyNode, mountDisk, startNode } from '../../../../lab/node/node.ts';
import { makeSshFiles, waitForSsh } from '../../../../lab/node/ssh.ts';

/** Replaces the lab's node with a machine that has the packages, the images and a new host key. */
export async function bootBlankMachine(
  { settings, dir }: Lab,
  node: string,
  { hostname = node, address = '' } = {},
): Promise<void> {
  await destroyNode(settings, node);
  for (const file of [node, `${node}.pub`]) rmSync(join(dir, 'ssh', file));
  if (address) recordAddress(settings, node, address);
  await makeSshFiles(settings);
  const packages = kubeadmFiles(settings, 'master-0').filter(
    ({ path }) => !path.startsWith('etc/kubernetes'),
  );
  const own = [...commonFiles(settings, node), { path: 'etc/hostname', content: `${hostname}\n` }];
  const { foundations, diskBytes } = readState(settings)!;
  if (diskBytes) await mountDisk(settings, node, diskBytes);
  createNode(settings, node, foundations, [...packages, ...own]);
  await startNode(settings, node);
  if (address) await readdress(settings, node, address);
  await waitForSsh(settings, node);
  await waitUntil('images imported', () => imagesImported(settings, [node]), { withinMs: 180_000 });
}

/** As the Kubernetes documentation describes it: in the manifests, so that kubeadm's ConfigMap does not know of it. */
export async function encryptSecrets(lab: Lab): Promise<void> {
  if (await lab.kubectl(['get', 'secret', 'drill', '--ignore-not-found'])) return;
  const providers = [
    { aescbc: { keys: [{ name: 'drill', secret: btoa('0123456789abcdef') }] } },
    { identity: {} },
  ];
  const config = {
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources: [{ resources: ['secrets'], providers }],
  };
  const script = String.raw`
    [ ! -e /etc/enc ] || exit 0
    mkdir /etc/enc && echo '${JSON.stringify(config)}' >/etc/enc/enc.yaml
    cd /etc/kubernetes
    sed -e '/^    - kube-apiserver$/a\    - --encryption-provider-config=/etc/enc/enc.yaml' \
      -e '/^    volumeMounts:/a\    - {name: enc, mountPath: /etc/enc}' \
      -e '/^  volumes:/a\  - {name: enc, hostPath: {path: /etc/enc, type: Directory}}' manifests/kube-apiserver.yaml >edited
    mv edited manifests/kube-apiserver.yaml
    crictl stop --timeout 1 $(crictl ps -q --name kube-apiserver) || :`;
  const isReady =
    'grep -qs [e]ncryption-provider /proc/$(pidof kube-apiserver)/cmdline && curl -skf https://localhost:6443/readyz';
  await Promise.all(
    lab.masters.map(async (node) => {
      await on(lab, node, 'bash', '-ec', script);
      await waitUntil(
        `${node} encrypts`,
        async () => (await lab.sh(node, ['bash', '-c', isReady])).code === 0 || 'not yet',
        { withinMs: 180_000 },
      );
    }),
  );
  await on(
    lab,
    'master-0',
    'bash',
    '-c',
    `${localKubectl} create secret generic drill --from-literal=key=value`,
  );
}

/** Asks the API server on the node where it runs. */
export const localKubectl =
  'kubectl --kubeconfig /etc/kubernetes/admin.conf -s https://localhost:6443 --tls-server-name kubernetes';
