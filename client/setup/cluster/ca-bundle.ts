import type { Kubernetes } from '../../../activities/connections/api/kubernetes.ts';
import type { SecretObject } from '../../../activities/connections/objects/objects.ts';
import { orUndefined } from '../../../activities/connections/objects/reads.ts';
import { certificatesIn, readEndpoint } from '../files/kubeconfig.ts';

const secretPath = '/api/v1/namespaces/openshift-kube-apiserver/secrets/node-kubeconfigs';

/**
 * Returns the CAs from the administrator's kubeconfig, plus the CAs of each master's localhost serving certificate,
 * which `cpr` needs when the API endpoint is down. The secret also holds an admin key; only certificates are returned.
 */
export async function buildCaBundle(api: Kubernetes, given: string): Promise<string> {
  const secret = await orUndefined(api.get<SecretObject>(secretPath));
  const bundles = Object.values(secret?.data ?? {}).flatMap(
    (file) => readEndpoint(Buffer.from(file, 'base64'))?.authorities ?? [],
  );
  // Matches `kube-apiserver-localhost-signer`, `…_localhost-serving-signer@…` (after rotation) and
  // `…_localhost-recovery-serving-signer@…`.
  const local = [...certificatesIn(bundles.join('\n'))].filter(([, { subject }]) =>
    /localhost/.test(subject),
  );
  const all = new Map([...certificatesIn(given), ...local]);
  return [...all.values()].map((certificate) => `${certificate.toString().trim()}\n`).join('');
}
