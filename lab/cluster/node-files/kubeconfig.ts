import { parse, stringify } from 'yaml';
import type { Platform } from '../../../lib/lab-variants.ts';
import { apiIntName, type LabSettings } from '../../settings.ts';
import type { ApiCredential } from '../api/client.ts';
import { type ClusterPki, SERVER_CA } from '../certificates/cluster-pki.ts';
import type { KeyPair } from '../certificates/issue.ts';

export interface KubeconfigParts {
  server: string;
  /** PEM. */
  ca: string;
  user: string;
  credential: ApiCredential;
  /** For a server address that is not in the server's certificate. */
  tlsServerName?: string | undefined;
}

export function kubeconfig({ server, ca, user, credential, tlsServerName }: KubeconfigParts): string {
  return stringify(
    {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [
        {
          name: 'lab',
          cluster: {
            'certificate-authority-data': base64(ca),
            server,
            ...(tlsServerName === undefined ? {} : { 'tls-server-name': tlsServerName }),
          },
        },
      ],
      contexts: [{ name: user, context: { cluster: 'lab', user } }],
      'current-context': user,
      users: [{ name: user, user: userOf(credential) }],
    },
    { lineWidth: 0 },
  );
}

interface HostAccess {
  settings: LabSettings;
  pki: ClusterPki;
  platform: Platform;
  apiUrl: string;
}

/** For use on the host, where the endpoint's name does not resolve. kubeadm's certificates include the address. */
export function hostKubeconfig(
  { settings, pki, platform, apiUrl }: HostAccess,
  user: string,
  credential: ApiCredential,
): string {
  const tlsServerName = platform === 'kubeadm' ? undefined : apiIntName(settings);
  return kubeconfig({ server: apiUrl, tlsServerName, ca: pki.read(SERVER_CA), user, credential });
}

/**
 * Never combine a token with a client certificate: the token would be silently ignored, and a test of its permissions
 * would show the certificate's.
 */
function userOf(credential: ApiCredential): Record<string, string> {
  if ('token' in credential) return { token: credential.token };
  return {
    'client-certificate-data': base64(credential.cert),
    'client-key-data': base64(credential.key),
  };
}

/** The client certificate and key that are embedded in a kubeconfig. */
export function credentialIn(text: string): KeyPair {
  const { users } = parse(text) as { users: { user: Record<string, string> }[] };
  const embedded = (field: string) => Buffer.from(users[0]?.user[field] ?? '', 'base64').toString();
  return { cert: embedded('client-certificate-data'), key: embedded('client-key-data') };
}

export function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}
