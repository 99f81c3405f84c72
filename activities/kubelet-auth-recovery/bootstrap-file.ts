import { stringify } from 'yaml';

export interface BootstrapParts {
  server: string;
  tlsServerName: string;
  /** Base64-encoded PEM. */
  ca: string;
  token: string;
}

/** Renders `/etc/kubernetes/kubeconfig` as OpenShift writes it. It contains a secret, so send it only to the node. */
export function bootstrapKubeconfig({ server, tlsServerName, ca, token }: BootstrapParts): string {
  const cluster = {
    server,
    ...(tlsServerName === '' ? {} : { 'tls-server-name': tlsServerName }),
    'certificate-authority-data': ca,
  };
  return stringify(
    {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: 'local', cluster }],
      users: [{ name: 'kubelet', user: { token } }],
      contexts: [{ name: 'kubelet', context: { cluster: 'local', user: 'kubelet' } }],
      'current-context': 'kubelet',
    },
    { lineWidth: 0 },
  ).trimEnd();
}

export interface TokenClaims {
  subject?: string;
  /** Unix time in seconds. Absent if the token does not expire. */
  expires?: number;
}

/** Undefined if the token is not a JWT. The signature is left for the API server to verify. */
export function claimsOf(token: string): TokenClaims | undefined {
  const [, payload, signature, ...more] = token.split('.');
  if (payload === undefined || !signature || more.length > 0) return undefined;
  try {
    const { sub, exp } = JSON.parse(Buffer.from(payload, 'base64url').toString('utf8')) as {
      sub?: unknown;
      exp?: unknown;
    };
    return {
      ...(typeof sub === 'string' ? { subject: sub } : {}),
      // An unreadable expiry still counts as an expiry.
      ...(exp === undefined ? {} : { expires: typeof exp === 'number' ? exp : 0 }),
    };
  } catch {
    return undefined;
  }
}
