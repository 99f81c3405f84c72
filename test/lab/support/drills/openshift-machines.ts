import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { parse, stringify } from 'yaml';
import { notReady } from '../../../../lab/cluster/api/health.ts';
import { approvePending } from '../../../../lab/cluster/api/signing-requests.ts';
import { filesOf, hosts } from '../../../../lab/cluster/node-files/node-files.ts';
import { ETCD_BOOTSTRAP_MARK } from '../../../../lab/cluster/node-files/paths.ts';
import { apiServerPod } from '../../../../lab/cluster/static-pods/kube-apiserver.ts';
import { manifestOf } from '../../../../lab/cluster/static-pods/manifests.ts';
import { configureEndpoint } from '../../../../lab/faults/shared/power.ts';
import { readState } from '../../../../lab/handle.ts';
import { waitUntil } from '../../../../lab/host/wait.ts';
import type { Lab } from '../../../../lab/lab.ts';
import { recordAddress } from '../../../../lab/node/address.ts';
import { readdress } from '../../../../lab/node/network.ts';
import { createNode, destroyNode, startNode } from '../../../../lab/node/node.ts';
import { makeSshFiles } from '../../../../lab/node/ssh.ts';
import { annotateNode } from '../../../../lab/platform/install.ts';
import { MACHINES } from '../../../../lab/platform/machines.ts';
import { machineName } from '../../../../lab/platform/objects/machines.ts';
import { withAddresses } from '../etcd/servers.ts';

/** The lab has no provider, so these functions also do what the Machine controller would. */

/** Runs the `oc delete machine` command from a screen. */
export async function deleteMachine(lab: Lab, node: string, command: string): Promise<void> {
  await lab.kubectl([...command.split(' ').slice(1), '--wait=false']);
  await lab.kubectl(['delete', 'node', node]);
  await lab.api.send('PATCH', `${MACHINES}/${machineName(lab.settings, node)}`, {
    metadata: { finalizers: null },
  });
}

/** Runs the `oc get machine` command from a screen, and boots the copy in place of the lab's node `slot`. */
export async function createMachine(
  lab: Lab,
  slot: string,
  command: string,
  { name = slot, address = lab.address(slot) } = {},
): Promise<void> {
  const copy = parse(await lab.kubectl(command.split(' ').slice(1, -1)));
  const machine = machineName(lab.settings, name);
  const metadata = { ...copy.metadata, name: machine, annotations: {} };
  await lab.kubectl(['create', '-f', '-'], { input: stringify({ ...copy, metadata, status: undefined }) });
  await startInstance(lab, slot, { machine, name, address });
}

/** Boots the instance of a new Machine in place of the lab's node `slot`, and links its Node to the Machine. */
export async function startInstance(
  lab: Lab,
  slot: string,
  { machine, name, address }: Record<'machine' | 'name' | 'address', string>,
): Promise<void> {
  const { api } = lab;
  await boot(lab, slot, name, address);
  const isReady = () => approvePending(api, { clientsOf: [name] }).then(() => notReady(api, [name]));
  await waitUntil(`${name} is Ready`, isReady, { withinMs: 300_000 });
  await api.send('PATCH', `${MACHINES}/${machine}/status`, {
    status: { phase: 'Running', nodeRef: { kind: 'Node', name } },
  });
  await annotateNode(lab, name, 'master');
  await lab.kubectl([
    'label',
    'node',
    name,
    ...['master', 'control-plane'].map((role) => `node-role.kubernetes.io/${role}=`),
  ]);
}

/** The machine has a new host key and nothing of etcd. It brings the other pods, which no stand-in installs. */
async function boot(lab: Lab, slot: string, name: string, address: string): Promise<void> {
  const { settings, platform, pki, dir } = lab;
  await destroyNode(settings, slot);
  for (const file of [slot, `${slot}.pub`]) rmSync(join(dir, 'ssh', file));
  recordAddress(settings, slot, address);
  await makeSshFiles(settings);
  const input = { settings, platform, images: readState(settings)!.foundations };
  const apiServer = withAddresses(manifestOf(input, apiServerPod(input, slot)), {
    own: address,
    etcd: lab.masters.map((node) => lab.address(node)),
  });
  // Swaps the names: the file also lists the masters of larger labs, and a kubelet needs exactly one address.
  const renamedHosts = hosts(settings).replaceAll(
    /\S+/g,
    (word) => ({ [name]: slot, [slot]: name })[word] ?? word,
  );
  createNode(settings, slot, input.images, [
    ...filesOf(input, pki, slot).filter(
      ({ path }) => !/\/etcd-(pod|certs)/.test(path) && `/${path}` !== ETCD_BOOTSTRAP_MARK,
    ),
    { path: 'etc/hostname', content: `${name}\n` },
    { path: 'etc/hosts', content: renamedHosts },
    { path: 'etc/kubernetes/manifests/kube-apiserver-pod.yaml', content: apiServer },
    {
      path: 'etc/kubernetes/static-pod-resources/kube-apiserver-pod-1/kube-apiserver-pod.yaml',
      content: apiServer,
    },
  ]);
  await startNode(settings, slot);
  await readdress(settings, slot, address);
  await configureEndpoint(lab);
}
