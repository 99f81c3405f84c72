import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { stringify } from 'yaml';
import { observeHost } from '../../../../activities/cluster/host/observe-host.ts';
import type { PlatformName } from '../../../../domain/platform/platform.ts';
import { certificate } from '../certificates.ts';
import { fakeNode } from './node.ts';

export const recordDirectory = 'var/lib/control-plane-recovery/configuration';
export const apiManifest = 'etc/kubernetes/manifests/kube-apiserver.yaml';
export const kubeletConfig = 'var/lib/kubelet/config.yaml';

export function manifestOf(name: string, flags: string[] = [], tag = 'v1.33.1'): string {
  const volumeMounts = [{ name: 'data', mountPath: '/var/lib' }];
  const containers = [
    { name, image: `registry.k8s.io/${name}:${tag}`, command: [name, ...flags], volumeMounts },
  ];
  return stringify({
    metadata: { name },
    spec: { containers, volumes: [{ name: 'data', hostPath: { path: '/var/lib' } }] },
  });
}

/** A healthy master with a kubelet and an API server. Its clock is an hour ahead, so no process has just started. */
export async function recordedMaster(t: TestContext, platformName: PlatformName = 'kubeadm') {
  const node = fakeNode(t, 'master-1', { platformName });
  const sh = (script: string) => execFileSync('bash', ['-ec', script], { cwd: node.root, encoding: 'utf8' });
  const program = (path: string, script: string) => {
    node.write(path, `#!/bin/bash\n${script}\n`);
    sh(`chmod +x ${path}`);
  };
  const { pem, key } = await certificate('O=system:nodes, CN=system:node:master-1');
  node.remove('etc/kubernetes/manifests/etcd-pod.yaml');
  node.write('var/lib/kubelet/pki/kubelet-client-current.pem', pem + key);
  node.write('fake/accepted-certificates', new X509Certificate(pem).serialNumber);
  node.write('fake/conditions', '[{"type":"Ready","status":"True"}]');
  for (const port of [6443, 10257, 10259]) node.write(`fake/http-${port}`, 'ok');
  node.write(apiManifest, manifestOf('kube-apiserver', ['--v=1']));
  node.write(kubeletConfig, 'maxPods: 110\n');
  node.unit({ MainPID: '7' });
  for (const path of ['bin/kubelet', 'proc/7/exe']) program(path, 'echo Kubernetes v1.33.1');
  program('bin/ip', 'echo "2: eth0    inet 10.0.0.12/24 scope global eth0"');
  program('bin/date', 'exec /bin/date -d "1 hour" "$@"');
  sh('mkdir -p run/systemd/{units,inaccessible}');

  // File times advance in ticks, so this waits for the next one.
  const mark = (path: string) =>
    sh(`touch fake/tick; until touch ${path} && [ ${path} -nt fake/tick ]; do :; done; stat -c %.9Z ${path}`);
  const observe = (record: boolean) =>
    observeHost(node.transport, 'master-1', { signal: t.signal, timeoutMs: 60_000, record });
  return {
    ...node,
    sh,
    program,
    reload: () => mark('run/systemd/generator'),
    /** Restarts the kubelet and the API server. */
    restart() {
      const createdAt = mark('run/systemd/units/invocation:kubelet.service').replaceAll(/\D/g, '');
      const labels = {
        'io.kubernetes.pod.name': 'kube-apiserver-master-1',
        'io.kubernetes.pod.namespace': 'kube-system',
      };
      const container = {
        id: createdAt,
        createdAt,
        labels,
        state: 'CONTAINER_RUNNING',
        metadata: { name: 'kube-apiserver' },
      };
      node.write('fake/containers.json', JSON.stringify({ containers: [container] }));
      mark('fake/later');
    },
    check: async () => (await observe(true)).host,
    /** Observes it while the scheduler is down. */
    async diagnose() {
      node.remove('fake/http-10259');
      const observed = await observe(false);
      node.write('fake/http-10259', 'ok');
      return { ...observed.host.changes!, observed };
    },
    generations: () => readdirSync(join(node.root, recordDirectory)).filter((name) => name !== 'files'),
  };
}
