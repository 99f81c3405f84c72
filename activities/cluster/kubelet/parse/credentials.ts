import type {
  AdminKubeconfig,
  ClientFile,
  KubeletEvidence,
  KubeletIdentity,
} from '../../../../domain/cluster/observation.ts';
import { redact, verbatim } from '../../../common/redact.ts';
import { hash, linesOf, requireValue, type Values } from '../../../connections/node/script-values.ts';
import { readCertificate } from '../../control-plane/parse/certificates.ts';

/**
 * Parses the kubelet's identity as the API server sees it, and alternative credentials on the node. Throws if the
 * script did not return them, so that missing output is never mistaken for missing credentials.
 */
export function parseCredentials(
  values: Values,
): Pick<KubeletEvidence, 'identity' | 'clientFiles' | 'adminKubeconfigs'> {
  return {
    identity: parseIdentity(values),
    clientFiles: numbered(values, 'client').flatMap((field) => parseClientFile(field, values) ?? []),
    adminKubeconfigs: numbered(values, 'admin').flatMap((field) => parseAdminKubeconfig(field) ?? []),
  };
}

function parseIdentity(values: Values): KubeletIdentity {
  const accepted = parseAccepted(requireValue(values, 'identity.accepted'));
  const detail = redact(values['identity.detail'] ?? '', 200);
  if (accepted !== 'yes') return { accepted, detail };
  const groups = linesOf(values['identity.groups'] ?? '');
  return {
    accepted,
    detail,
    username: verbatim(requireValue(values, 'identity.username')),
    groups: groups.map((group) => verbatim(group)),
  };
}

/** Reads one field of a file that the script describes. */
type Field = (name: string) => string | undefined;

/** The script returns at most twenty files of each kind. */
function numbered(values: Values, kind: string): Field[] {
  return Array.from({ length: 20 }, (_, number) => (name) => values[`${kind}.${number}.${name}`]);
}

function parseClientFile(field: Field, values: Values): ClientFile | undefined {
  const nodeTime = requireValue(values, 'nodeTime');
  const path = field('path');
  if (path === undefined) return undefined;
  const certificate = readCertificate(field('pem') ?? '');
  const isExpired = certificate !== undefined && Date.parse(certificate.notAfter) <= Date.parse(nodeTime);
  return {
    path: verbatim(path),
    sha256: hash(field('sha256') ?? '', `the hash of ${redact(path, 100)}`),
    isCurrent: field('current') === 'yes',
    ...(certificate ? { certificate } : {}),
    ...(isExpired ? {} : { keyMatches: field('keyMatches') === 'yes' }),
    accepted: parseAccepted(field('accepted')),
  };
}

/** A kubeconfig without a certificate is unusable and is skipped. */
function parseAdminKubeconfig(field: Field): AdminKubeconfig | undefined {
  const certificate = readCertificate(field('embeddedPem') ?? '');
  const path = field('path');
  if (path === undefined || !certificate) return undefined;
  const tlsServerName = field('tlsServerName') ?? '';
  return {
    path: verbatim(path),
    sha256: hash(field('sha256') ?? '', `the hash of ${redact(path, 100)}`),
    server: verbatim(field('server') ?? ''),
    caSha256: field('caSha256') === 'missing' ? 'missing' : hash(field('caSha256') ?? '', 'caSha256'),
    ...(tlsServerName === '' ? {} : { tlsServerName: verbatim(tlsServerName) }),
    commonName: certificate.commonName,
    organizations: certificate.organizations,
    notAfter: certificate.notAfter,
  };
}

function parseAccepted(text: string | undefined): KubeletIdentity['accepted'] {
  return text === 'yes' || text === 'rejected' ? text : 'unknown';
}
