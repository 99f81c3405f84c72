import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { ClusterAccess } from '../../../activities/connections/api/cluster-api.ts';
import { components } from '../../../domain/cluster/host/programs.ts';
import { clusterWith, fakeNode, type FakeNode } from '../support/fakes/node.ts';

export const node = 'master-1';
export const runDirectory = 'var/lib/certificate-recovery/r1';

/** Adds `stop` to the fake crictl: the kubelet replaces the container at once. */
const stop = `#!/bin/bash
if [ "$3" = stop ]; then echo "stop \${!#}" >>"$CPR_ROOT/fake/calls"; sed -i "s/\${!#}/new-$RANDOM/" "$CPR_ROOT/fake/containers.json"; exit; fi
`;

export interface KubeadmMaster extends FakeNode {
  access: ClusterAccess;
}

/** A healthy kubeadm master without certificates. Its container IDs are `old-<component>`. */
export function kubeadmMaster(t: TestContext): KubeadmMaster {
  const on = fakeNode(t, node, { platformName: 'kubeadm' });
  on.write('var/lib/kubelet/kubeadm-flags.env', '');
  on.write('var/lib/etcd/member/wal/0.wal', '');
  on.write('bin/crictl', stop + on.read('bin/crictl'));
  chmodSync(join(on.root, 'bin/crictl'), 0o755);
  for (const name of components) writeManifest(on, name);
  for (const port of [2381, 6443, 10_248, 10_257, 10_259]) on.write(`fake/http-${port}`, 'ok');
  const containers = components.map((name) => ({
    id: `old-${name}`,
    metadata: { name },
    state: 'CONTAINER_RUNNING',
    createdAt: '1700000000000000000',
    labels: { 'io.kubernetes.pod.namespace': 'kube-system', 'io.kubernetes.pod.name': `${name}-${node}` },
  }));
  on.write('fake/containers.json', JSON.stringify({ containers }));
  const cluster = { ...clusterWith(node), platformName: 'kubeadm' as const };
  return { ...on, access: { cluster, transport: on.transport, signal: t.signal } };
}

export function writeManifest(on: FakeNode, name: string, ...flags: string[]): void {
  const container = {
    name,
    image: `k8s/${name}:v1.34.3`,
    command: [name, ...(name === 'etcd' ? ['--data-dir=/var/lib/etcd'] : []), ...flags],
    volumeMounts: [{ name: 'data', mountPath: '/var/lib/etcd' }],
  };
  const spec = { containers: [container], volumes: [{ name: 'data', hostPath: { path: '/var/lib/etcd' } }] };
  on.write(`etc/kubernetes/manifests/${name}.yaml`, JSON.stringify({ spec }));
}
