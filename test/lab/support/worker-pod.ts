import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { parse, parseAllDocuments, stringify } from 'yaml';
import type { Lab } from '../../../lab/lab.ts';
import type { LabFixture } from './lab-fixture.ts';

const manifest = join(import.meta.dirname, '../../../deploy/worker/worker.yaml');
const namespace = 'cpr-worker';
const mounted = '/etc/cpr';
/** Like a UID that OpenShift assigns, it has no passwd entry. */
const uid = 1_000_650_000;

interface Deployment {
  spec: {
    template: {
      spec: { securityContext: object; containers: { env?: object[] }[]; volumes: { name: string }[] };
    };
  };
}

/** CRI-O has no import command, but shares its storage with skopeo, which cannot read an archive from a pipe. */
const IMPORT_INTO_CRI_O = `cat >/var/tmp/image.tar
  name=$(tar -xOf /var/tmp/image.tar manifest.json | jq -r '.[0].RepoTags[0]')
  skopeo copy oci-archive:/var/tmp/image.tar "containers-storage:$name"
  rm /var/tmp/image.tar`;

/** Imports an image archive into the container runtime of a master. */
export async function importImage(lab: Lab, node: string, file: string): Promise<void> {
  const script = lab.runtime === 'cri-o' ? IMPORT_INTO_CRI_O : 'ctr -n k8s.io images import -';
  const { code, stderr } = await lab.sh(node, ['bash', '-ec', script], { input: readFileSync(file) });
  assert.equal(code, 0, stderr);
}

/**
 * Runs the worker on a master from the project's manifest, as OpenShift would admit it. The lab has no second cluster,
 * so the pod uses the host network of a master, which must not be the one being recovered.
 */
export async function runWorkerPod(
  fixture: LabFixture,
  node: string,
  temporalAddress: string,
): Promise<void> {
  const { lab } = fixture;
  const apply = (object: object) => lab.kubectl(['apply', '-f', '-'], { input: JSON.stringify(object) });
  await apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } });
  const metadata = { name: 'cpr-worker', namespace };
  const { plain, secret } = filesFor(fixture);
  await apply({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: plain });
  await apply({ apiVersion: 'v1', kind: 'Secret', metadata, stringData: secret });
  await apply({ apiVersion: 'v1', kind: 'ServiceAccount', metadata });

  const documents = parseAllDocuments(readFileSync(manifest, 'utf8'));
  const deployment = documents.find((each) => each.get('kind') === 'Deployment')?.toJS() as Deployment;
  const pod = deployment.spec.template.spec;
  // The chart's test covers persistence.
  pod.volumes = pod.volumes.map((each) => (each.name === 'state' ? { name: 'state', emptyDir: {} } : each));
  Object.assign(pod, { nodeName: node, hostNetwork: true });
  Object.assign(pod.securityContext, { runAsUser: uid, fsGroup: uid });
  for (const container of pod.containers)
    container.env = [{ name: 'TEMPORAL_ADDRESS', value: temporalAddress }];
  await lab.kubectl(['-n', namespace, 'apply', '-f', '-'], { input: JSON.stringify(deployment) });
  await lab.kubectl(['-n', namespace, 'rollout', 'status', 'deployment/cpr-worker', '--timeout=3m']);
}

export function inWorkerPod(lab: Lab, argv: readonly string[]): Promise<string> {
  return lab.kubectl(['-n', namespace, 'exec', 'deployment/cpr-worker', '--', ...argv]);
}

export async function removeWorkerPod(lab: Lab): Promise<void> {
  await lab.kubectl(['delete', 'namespace', namespace, '--ignore-not-found', '--wait=false']);
}

/** The contents of the ConfigMap and the Secret: the lab's files, with paths rewritten to the mount point. */
function filesFor({ lab, inventory }: LabFixture): Record<'plain' | 'secret', Record<string, string>> {
  const { clusters } = parse(readFileSync(inventory, 'utf8')) as { clusters: Record<string, object> };
  for (const cluster of Object.values(clusters)) {
    const here = {
      api: { kubeconfig: './kubeconfig' },
      ssh: { config: './ssh_config' },
      snapshots: undefined,
    };
    Object.assign(cluster, here);
  }
  return { plain: { 'clusters.yaml': stringify({ clusters }) }, secret: credentialsOf(lab) };
}

/** The files with which a pod reaches the lab. */
export function credentialsOf(lab: Lab): Record<'kubeconfig' | 'id' | 'ssh_config' | 'known_hosts', string> {
  const read = (...path: string[]) => readFileSync(join(lab.dir, ...path), 'utf8');
  return {
    kubeconfig: read('cpr.kubeconfig'),
    id: read('ssh', 'id'),
    ssh_config: read('ssh', 'config').replaceAll(join(lab.dir, 'ssh'), mounted),
    known_hosts: read('ssh', 'known_hosts'),
  };
}

/** Temporal's dev server listens only on loopback, so proxy it to this machine's address on the lab's bridge. */
export async function exposeToLab(lab: Lab, address: string): Promise<{ address: string; close(): void }> {
  const { hostname, port } = new URL(`tcp://${address}`);
  const server = createServer((socket) => {
    const upstream = connect(Number(port), hostname);
    socket.pipe(upstream).pipe(socket);
    socket.on('error', () => upstream.destroy());
    upstream.on('error', () => socket.destroy());
  });
  const host = `${lab.settings.subnet}.1`;
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
  return { address: `${host}:${(server.address() as AddressInfo).port}`, close: () => server.close() };
}
