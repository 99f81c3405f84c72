import { stringify } from 'yaml';

export interface KubeconfigParts {
  server: string;
  /** PEM. */
  ca: string;
  user: string;
  credential: { cert: string; key: string } | { token: string };
  /** For a server address that is not in the server's certificate. */
  tlsServerName?: string;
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

/**
 * Never combine a token with a client certificate: the token would be silently ignored, and a test of its permissions
 * would show the certificate's.
 */
function userOf(credential: KubeconfigParts['credential']): Record<string, string> {
  if ('token' in credential) return { token: credential.token };
  return {
    'client-certificate-data': base64(credential.cert),
    'client-key-data': base64(credential.key),
  };
}

function base64(text: string): string {
  return Buffer.from(text).toString('base64');
}
