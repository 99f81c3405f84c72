import { API_POD } from '../../../lab/cluster/node-files/paths.ts';
import { restartContainers } from '../../../lab/faults/kubeadm/control-plane.ts';
import { isApiServerReady, on } from '../../../lab/faults/shared/node-health.ts';
import { waitUntil } from '../../../lab/host/wait.ts';
import type { Lab } from '../../../lab/lab.ts';
import { editApiServer, MANIFEST } from './etcd/servers.ts';

function configOn({ platform }: Lab): string {
  return platform === 'kubeadm'
    ? '/etc/kubernetes/pki/encryption.yaml'
    : `${API_POD}/secrets/encryption-config/encryption-config`;
}

/** Writes the encryption configuration on every master. `name` is one character. */
export async function setEncryptionKey(lab: Lab, name: string): Promise<void> {
  const providers = [{ aescbc: { keys: [{ name, secret: btoa(name.repeat(32)) }] } }, { identity: {} }];
  const content = {
    apiVersion: 'apiserver.config.k8s.io/v1',
    kind: 'EncryptionConfiguration',
    resources: [{ resources: ['secrets'], providers }],
  };
  const script = `mkdir -p $(dirname ${configOn(lab)}); echo '${JSON.stringify(content)}' >${configOn(lab)}`;
  await Promise.all(lab.masters.map((node) => on(lab, node, 'bash', '-ec', script)));
}

/** Turns on encryption at rest for Secrets, with the key `1`. */
export async function enableEncryption(lab: Lab): Promise<void> {
  await setEncryptionKey(lab, '1');
  const flag = `--encryption-provider-config=${configOn(lab)}`;
  for (const node of lab.masters) {
    if (lab.platform !== 'kubeadm') {
      await editApiServer(lab, node, (manifest) => withFlag(manifest, flag));
      // The operator would make the change in a revision, so the manifest must not differ from its revision's copy.
      await on(lab, node, 'cp', MANIFEST, API_POD);
      continue;
    }
    const edit = `/encryption-provider/d; s,^\\( *- \\)--etcd-servers,\\1${flag}\\n&,`;
    await restartContainers(lab, node, ['kube-apiserver'], () =>
      on(lab, node, 'sed', '-i', edit, '/etc/kubernetes/manifests/kube-apiserver.yaml'),
    );
    await waitUntil(`${node}: API server ready`, () => isApiServerReady(lab, node), { withinMs: 180_000 });
  }
}

function withFlag(manifest: string, flag: string): string {
  const pod = JSON.parse(manifest);
  const { args } = pod.spec.containers.find(({ name }: { name: string }) => name === 'kube-apiserver');
  if (args.includes(flag)) return manifest;
  args.push(flag);
  return JSON.stringify(pod);
}
