import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Finding } from '../../../domain/diagnosis/finding.ts';
import { messageOf } from '../../../domain/text.ts';
import { notReady } from '../../../lab/cluster/api/health.ts';
import type { Mistake } from '../../../lab/faults/random/mistakes.ts';
import { on } from '../../../lab/faults/shared/node-health.ts';
import type { Lab } from '../../../lab/lab.ts';

const manifests = '/etc/kubernetes/manifests';

/** Edits that administrators make on purpose, each with text that shows that it is still there. */
const deliberateEdits = [
  [
    `${manifests}/kube-apiserver.yaml`,
    's/^    - --allow-privileged=true$/&\\n    - --profiling=false/',
    '--profiling=false',
  ],
  [
    `${manifests}/kube-apiserver.yaml`,
    's/^    - --tls-cert-file.*/&\\n    - --audit-log-maxage=30/',
    '--audit-log-maxage=30',
  ],
  [`${manifests}/kube-apiserver.yaml`, 's/cpu: 250m/cpu: 300m/', 'cpu: 300m'],
  [
    `${manifests}/kube-controller-manager.yaml`,
    's/^    - --leader-elect=true$/&\\n    - --terminated-pod-gc-threshold=100/',
    'gc-threshold=100',
  ],
  [
    `${manifests}/kube-scheduler.yaml`,
    's/--bind-address=127.0.0.1/--bind-address=0.0.0.0/',
    '--bind-address=0.0.0.0',
  ],
  [
    `${manifests}/etcd.yaml`,
    's/^    - --snapshot-count.*/&\\n    - --quota-backend-bytes=4294967296/',
    '--quota-backend-bytes',
  ],
  ['/var/lib/kubelet/config.yaml', 's/^kind: .*/&\\nmaxPods: 200/', 'maxPods: 200'],
  [
    '/var/lib/kubelet/config.yaml',
    's/^streamingConnectionIdleTimeout: .*/streamingConnectionIdleTimeout: 5m/',
    'IdleTimeout: 5m',
  ],
  ['/etc/default/kubelet', 's/ARGS=$/ARGS="--node-labels=rack=a"/', 'rack=a'],
] as const;

export async function makeDeliberateEdits(lab: Lab, node: string): Promise<void> {
  for (const [path, script, text] of deliberateEdits)
    await on(lab, node, 'bash', '-ec', `grep -qF -e "$3" "$1" || sed -i "$2" "$1"`, '-', path, script, text);
  await on(
    lab,
    node,
    'bash',
    '-c',
    'systemctl stop kubelet; crictl ps -q | xargs -r crictl stop -t 0; systemctl start kubelet',
  );
  assert.equal(
    await untilWorking(lab, node, 180_000),
    undefined,
    'the master works with the deliberate edits',
  );
}

export async function deliberateEditsOn(lab: Lab, node: string): Promise<{ path: string; text: string }[]> {
  const found: { path: string; text: string }[] = [];
  if (lab.platform !== 'kubeadm') return found;
  for (const [path, , text] of deliberateEdits)
    if ((await lab.sh(node, ['grep', '-qF', '-e', text, path])).code === 0) found.push({ path, text });
  return found;
}

interface Listed<Item> {
  items: (Item & { metadata: { name: string } })[];
}

/** Independent of cpr: the master's programs are ready and have reported since `since`, and a write succeeds. */
async function checkWorking(lab: Lab, node: string, since: Date): Promise<void> {
  const leases = await lab.api.get<Listed<{ spec: { renewTime: string } }>>(
    '/apis/coordination.k8s.io/v1/leases',
  );
  const renewed = leases.items.filter(({ spec }) => new Date(spec.renewTime) > since);
  for (const name of [node, 'kube-controller-manager', 'kube-scheduler'])
    assert.ok(
      renewed.some(({ metadata }) => metadata.name === name),
      `the Lease of ${name} is stale`,
    );
  const pods =
    await lab.api.get<Listed<{ status: { containerStatuses?: { ready: boolean; containerID?: string }[] } }>>(
      '/api/v1/pods',
    );
  const ready = pods.items.flatMap(({ status }) => status.containerStatuses ?? []).filter((one) => one.ready);
  const running = await lab.containers(node);
  for (const name of ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler']) {
    const { id } = running.find((one) => one.name === name && one.pod.endsWith(`${name}-${node}`)) ?? {};
    assert.ok(id && ready.some(({ containerID }) => containerID?.includes(id)), `${name} is not ready`);
  }
  assert.ok((await notReady(lab.api, [node])) === true, 'the Node is not Ready');
  await lab.api.get(`/api/v1/nodes/${node}/proxy/healthz`);
  await lab.api.send('PATCH', '/api/v1/namespaces/default', {
    metadata: { labels: { written: String(Date.now()) } },
  });
}

/** Resolves to why the master still does not work after this time. */
export async function untilWorking(lab: Lab, node: string, withinMs: number): Promise<string | undefined> {
  const since = new Date();
  for (;;) {
    const why = await checkWorking(lab, node, since).then(() => undefined, messageOf);
    if (why === undefined || Date.now() - since.getTime() > withinMs) return why;
    await sleep(1500);
  }
}

/** The cause names the file, or the certificate whose key it is. */
export function namesMistake({ sentence, differences }: Finding, { path }: Mistake): boolean {
  const blamed = differences?.blamed.map((one) => one.path) ?? [];
  const names = [
    path,
    path.replace(/\.key$/, '.crt'),
    path.replace(/(?<=net\.d)\/.*/, ''),
    ...(path.includes('bin/') ? [path.split('/').at(-1)!] : []),
  ];
  return names.some((name) => blamed.includes(name) || (blamed.length === 0 && sentence.includes(name)));
}
