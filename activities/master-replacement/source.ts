import { parse } from 'yaml';
import { z } from 'zod';
import { hostAndPort, minorOf } from '../../domain/cluster/host/new-machine.ts';
import type { JoinSource } from '../../domain/runbooks/master-replacement/observation.ts';
import type { JoinParameters } from '../../domain/runbooks/master-replacement/parameters.ts';
import { type NodeAccess, runScript } from '../cluster/etcd/run-script.ts';
import { type Files, unpackFiles } from '../cluster/new-machine/archive.ts';
import { readSettings } from '../cluster/new-machine/settings.ts';
import { failure } from '../common/failure.ts';
import { hash, linesOf, requireValue, type Values } from '../connections/node/script-values.ts';

const clusterSchema = z.object({
  controlPlaneEndpoint: z.string().default(''),
  featureGates: z.record(z.string(), z.boolean()).default({}),
});

export function exportFiles(access: NodeAccess, node: string, what: 'settings' | 'keys'): Promise<Values> {
  return runScript(access, node, ['export-files.sh', what], 45_000);
}

export async function exportApproved(
  access: NodeAccess,
  { executor, source }: JoinParameters,
  what: 'settings' | 'keys',
): Promise<Values> {
  const values = await exportFiles(access, executor.node, what);
  if (values['sha256'] === source.sha256) return values;
  throw failure(
    'PreconditionFailed',
    `the manifests or shared files on ${executor.node} have changed: abort, and start again for a new plan`,
  );
}

export function filesIn(values: Values, key: 'settings' | 'keys'): Promise<Files> {
  return unpackFiles(Buffer.from(requireValue(values, key), 'base64'));
}

/** `files` has the manifests, which may contain secrets, so no activity may return it. */
export async function parseSource(
  values: Values,
): Promise<Omit<JoinSource, 'node' | 'isTainted'> & { files: Files }> {
  const files = await filesIn(values, 'settings');
  const shared = linesOf(requireValue(values, 'shared'));
  const { controlPlaneEndpoint: endpoint, featureGates } = clusterSchema.parse(
    parse(requireValue(values, 'clusterConfiguration'), { prettyErrors: false }),
  );
  const settings = readSettings(files, endpoint, shared);
  if (!/^([^:]+|\[.+\]):\d+$/.test(endpoint)) settings.endpoint = hostAndPort(endpoint, settings.ports.api);
  const missingKey = ['ca', 'front-proxy-ca', 'etcd/ca', 'sa']
    .map((name) => `${settings.directories.certificates}/${name}.key`)
    .find((key) => !shared.includes(key));
  const obstacle = [
    endpoint === '' &&
      'the ConfigMap kubeadm-config has no controlPlaneEndpoint, which kubeadm needs to add a master',
    missingKey !== undefined && `the CA is external: ${missingKey} does not exist`,
    !(featureGates['EtcdLearnerMode'] ?? minorOf(settings.version) >= 29) &&
      "without kubeadm's EtcdLearnerMode, a failed join could cost quorum",
  ].find((one) => one !== false);
  return {
    files,
    settings,
    shared,
    sha256: hash(requireValue(values, 'sha256'), 'sha256'),
    ...(obstacle && { obstacle }),
  };
}
