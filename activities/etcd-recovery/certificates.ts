import { type CertificateFault, certificateFaults } from '../../domain/cluster/etcd/certificates.ts';
import {
  allCertsSecret,
  certificateSecrets,
  etcdNamespace,
  signerTrigger,
} from '../../domain/cluster/etcd/names.ts';
import { known } from '../../domain/cluster/reading.ts';
import { pointer } from '../../domain/overrides/annotation.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import type { EtcdParameters } from '../../domain/runbooks/etcd-recovery/plan/parameters.ts';
import { factsInAllCerts, factsOfSecret } from '../cluster/etcd/parse/certificates.ts';
import { patchOnce, retryOnConflict, sendOnce } from '../cluster/platform/update-object.ts';
import { failure } from '../common/failure.ts';
import type { ClusterAccess } from '../connections/api/cluster-api.ts';
import { isObjectGone } from '../connections/api/kubernetes-errors.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import type { SecretObject } from '../connections/objects/objects.ts';
import { readEtcdSecret } from '../connections/objects/platform-reads.ts';
import { deleteObject } from '../connections/objects/writes.ts';

type Renewal = Pick<EtcdParameters, 'target' | 'certificates'>;

/**
 * Makes the operator renew the target's certificates by the approved method. Certificates that have become valid since
 * planning are left unchanged. Private keys never leave this activity.
 */
export async function renewCertificates(access: ClusterAccess, params: Renewal): Promise<ActivityResult> {
  const { cure } = params.certificates;
  if (cure === 'drop-from-all-certs') return await dropFromAllCerts(access, params);
  if (cure === 'delete-secrets') return await deleteSecrets(access, params);
  return { changed: false, sentence: 'the plan does not renew certificates' };
}

async function dropFromAllCerts(
  access: ClusterAccess,
  { target, certificates }: Renewal,
): Promise<ActivityResult> {
  const key = signerTrigger(target.node);
  return await retryOnConflict(access, async (api) => {
    const all = await readEtcdSecret(api, allCertsSecret);
    if (!all) throw failure('PreconditionFailed', `secret ${etcdNamespace}/${allCertsSecret} does not exist`);
    if (all.data?.[key] === undefined)
      return {
        changed: false,
        sentence: `${key} was already removed from ${allCertsSecret}: the operator will renew it`,
      };
    const faults = await faultsNow(api, target, all);
    if (!faults.some(({ name }) => certificates.secrets.includes(name)))
      return { changed: false, sentence: `the certificates of ${target.node} are already valid` };
    const patch = [
      { op: 'test' as const, path: '/metadata/resourceVersion', value: versionOf(all) },
      { op: 'remove' as const, path: pointer(['data', key]) },
    ];
    const hasHappened = async () => (await readEtcdSecret(api, allCertsSecret))?.data?.[key] === undefined;
    await patchOnce(api, secretPath(allCertsSecret), patch, hasHappened);
    return { changed: true, sentence: `removed ${key} from ${allCertsSecret}: the operator will renew it` };
  });
}

async function deleteSecrets(
  access: ClusterAccess,
  { target, certificates }: Renewal,
): Promise<ActivityResult> {
  const own = certificateSecrets(target.node);
  const foreign = certificates.secrets.find((name) => !own.includes(name));
  if (foreign !== undefined)
    throw failure('PreconditionFailed', `${foreign} is not a certificate of ${target.node}`);
  const gone: string[] = [];
  for (const name of certificates.secrets) {
    if (await deleteIfStale(access, target, name)) gone.push(name);
  }
  const sentence =
    gone.length === 0
      ? `the certificates of ${target.node} are already valid or deleted`
      : `deleted ${gone.join(', ')}: the operator will recreate them`;
  return { changed: gone.length > 0, sentence };
}

/** Deletes only the object that was checked. A secret with the same name and another UID is the operator's new one. */
async function deleteIfStale(
  access: ClusterAccess,
  target: EtcdParameters['target'],
  name: string,
): Promise<boolean> {
  return await retryOnConflict(access, async (api) => {
    const secret = await readEtcdSecret(api, name);
    if (!secret) return false;
    const faults = await faultsNow(api, target);
    if (!faults.some((fault) => fault.where === 'secret' && fault.name === name)) return false;
    await deleteSecret(api, name, secret);
    return true;
  });
}

/** Deletes exactly the version that was read. */
export async function deleteSecret(api: Kubernetes, name: string, secret: SecretObject): Promise<void> {
  const uid = secret.metadata?.uid;
  if (uid === undefined) throw failure('PreconditionFailed', `secret ${name} has no UID`);
  const preconditions = { uid, resourceVersion: versionOf(secret) };
  const hasHappened = async () => (await readEtcdSecret(api, name))?.metadata?.uid !== uid;
  await sendOnce(async () => {
    await deleteObject(api, secretPath(name), preconditions).catch((error: unknown) => {
      if (!isObjectGone(error)) throw error;
    });
  }, hasHappened);
}

/** `all`: the `etcd-all-certs` secret, if already read. Expiry is judged by the API server's clock. */
async function faultsNow(
  api: Kubernetes,
  { node, nodeUid, addresses }: EtcdParameters['target'],
  all?: SecretObject,
): Promise<CertificateFault[]> {
  const now = new Date(Date.now() + api.clockOffsetMs());
  const own = await Promise.all(
    certificateSecrets(node).map(async (name) => factsOfSecret(name, await readEtcdSecret(api, name))),
  );
  const inAllCerts = factsInAllCerts(node, all ?? (await readEtcdSecret(api, allCertsSecret)));
  const approved = { uid: nodeUid, ready: 'Unknown' as const, readyReason: '', internalIps: addresses };
  const master = {
    name: node,
    node: known(approved, 'the approved plan'),
    certificates: known({ secrets: own, inAllCerts }, `secrets of ${etcdNamespace}`),
  };
  return certificateFaults(master, now.toISOString());
}

function secretPath(name: string): string {
  return `/api/v1/namespaces/${etcdNamespace}/secrets/${encodeURIComponent(name)}`;
}

function versionOf({ metadata }: SecretObject): string {
  const version = metadata?.resourceVersion;
  if (version === undefined) throw failure('PreconditionFailed', 'the secret has no resourceVersion');
  return version;
}
