import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { waitUntil } from '../../../../lab/host/wait.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { helm } from '../../../../scripts/chart/helm.ts';

export const NODE = 'master-0';

export type Namespace = Awaited<ReturnType<typeof restrictedNamespace>>;
type Component = 'worker' | 'serve';

export async function onNode(lab: Lab, script: string): Promise<string> {
  const { code, stdout, stderr } = await lab.sh(NODE, ['sh', '-ec', script]);
  assert.equal(code, 0, stderr);
  return stdout;
}

/** Lets the single master run ordinary pods, and lets them reach this machine's address in the lab. */
export async function admitWorkloads(lab: Lab): Promise<void> {
  await lab.kubectl(['patch', 'node', NODE, '-p', '{"spec":{"taints":null}}']);
  await onNode(lab, `iptables -t nat -A POSTROUTING -d ${lab.settings.subnet}.1 -j MASQUERADE`);
}

/** A namespace that enforces the restricted Pod Security Standard, with a volume for the worker's claim. */
export async function restrictedNamespace(lab: Lab) {
  const name = `cpr-${randomBytes(3).toString('hex')}`;
  const kubectl = (...args: string[]) => lab.kubectl(['-n', name, ...args]);
  const apply = (input: string) => lab.kubectl(['-n', name, 'apply', '-f', '-'], { input });
  const create = (kind: string, objectName: string, fields: object) =>
    apply(JSON.stringify({ apiVersion: 'v1', kind, metadata: { name: objectName }, ...fields }));
  await kubectl('create', 'namespace', name);
  await kubectl('label', 'namespace', name, 'pod-security.kubernetes.io/enforce=restricted');
  // Like a new disk, it belongs to root.
  await onNode(lab, `mkdir -m 755 /var/lib/${name}`);
  await create('PersistentVolume', name, { spec: localVolume(name) });
  const cluster = ['--kubeconfig', join(lab.dir, 'admin.kubeconfig'), '--namespace', name];

  /** The name of the component's pod, once it is ready and the only one. */
  async function pod(component: Component): Promise<string> {
    let list = '';
    const isAlone = async () => {
      list = await kubectl('get', 'pods', '--no-headers', '-l', `app=cpr-${component}`);
      return /^\S+ +1\/1 +Running .*$/.test(list.trim()) || list;
    };
    await waitUntil(`cpr-${component} has one ready pod`, isAlone, { withinMs: 300_000, everyMs: 2000 });
    return list.split(' ')[0] ?? '';
  }

  return {
    name,
    kubectl,
    apply,
    create,
    pod,
    helm: (args: string[], input = '') => helm([...args, ...cluster], { input }),
    sh: async (component: Component, script: string) =>
      kubectl('exec', await pod(component), '-c', component, '--', 'sh', '-ec', script),
    async [Symbol.asyncDispose]() {
      await kubectl('delete', `namespace/${name}`, `persistentvolume/${name}`);
    },
  };
}

function localVolume(namespace: string): object {
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: [NODE] }];
  return {
    capacity: { storage: '20Gi' },
    accessModes: ['ReadWriteOnce'],
    claimRef: { namespace, name: 'cpr-worker' },
    local: { path: `/var/lib/${namespace}` },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
  };
}
