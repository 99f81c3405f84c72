/** The three certificates of a node, by the prefix of their secrets. */
export const NODE_CERTIFICATES = ['etcd-peer', 'etcd-serving', 'etcd-serving-metrics'] as const;

export const HOSTNAMES = 'auth.openshift.io/certificate-hostnames';
const NOT_AFTER = 'auth.openshift.io/certificate-not-after';

const SERVICE_NAMES = [
  'etcd.kube-system.svc',
  'etcd.kube-system.svc.cluster.local',
  'etcd.openshift-etcd.svc',
  'etcd.openshift-etcd.svc.cluster.local',
  'localhost',
];

/** The names in each of a node's certificates, in the order of its annotation. */
export function hostnamesOf(address: string): string[] {
  return [...[address, '127.0.0.1', '::1'].sort(), ...SERVICE_NAMES];
}

/**
 * Why a node's certificate must be renewed, worded as in the TargetUpdateRequired event; undefined if it is current.
 * The operator reads only its own annotations, so it does not detect a replaced or corrupted certificate.
 */
export function renewalReason(
  annotations: Readonly<Record<string, string>> | undefined,
  required: readonly string[],
  now: Date,
): string | undefined {
  if (!annotations) return "secret doesn't exist";
  const notAfter = annotations[NOT_AFTER];
  if (!notAfter) return 'missing notAfter';
  if (Date.parse(notAfter) <= now.getTime()) return 'already expired';
  const existing = (annotations[HOSTNAMES] ?? '').split(',');
  const superfluous = existing.filter((name) => !required.includes(name));
  const missing = required.filter((name) => !existing.includes(name));
  if (superfluous.length + missing.length === 0) return undefined;
  return `"${superfluous.join(',')}" are existing and not required, "${missing.join(',')}" are required and not existing`;
}

interface SignerState {
  waitsForStableRevision: boolean;
  /** The revision that all nodes share; undefined during a rollout. */
  sharedRevision: number | undefined;
  /** Keys of the secret `etcd-all-certs`; undefined when there is none. */
  allCertsKeys: readonly string[] | undefined;
  masters: readonly string[];
  hasBundles: boolean;
}

/**
 * True if the certificate signer may renew; otherwise its log message. During a rollout it renews nothing, however
 * stale, unless the bundle is missing or `etcd-all-certs` lacks a node's certificate or key. Removing one key from that
 * secret therefore forces a renewal.
 */
export function mayRenew(state: SignerState): true | string {
  const { allCertsKeys, masters, sharedRevision, hasBundles, waitsForStableRevision } = state;
  if (!hasBundles || !waitsForStableRevision || sharedRevision !== undefined) return true;
  const expected = masters.flatMap(allCertsKeysOf);
  if (!allCertsKeys || expected.some((key) => !allCertsKeys.includes(key))) return true;
  return "skipping EtcdCertSignerController can't get current revision. Err=revision rollout in progress, can't establish current revision";
}

/** A node's six keys in `etcd-all-certs`. */
export function allCertsKeysOf(node: string): string[] {
  return NODE_CERTIFICATES.flatMap((kind) => [`${kind}-${node}.crt`, `${kind}-${node}.key`]);
}
