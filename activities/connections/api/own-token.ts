import { readFile } from 'node:fs/promises';
import { parse } from 'yaml';
import type { OwnToken } from '../../../domain/cluster/own-token.ts';
import { ifDefined } from '../../../domain/if-defined.ts';
import { decodeTextFile } from '../../../domain/text-file.ts';
import { memoize } from '../../../lib/memoize.ts';
import type { ClusterConnection } from '../cluster.ts';

/** A token embedded in a kubeconfig. */
export interface EmbeddedToken extends OwnToken {
  /** The secret. */
  jwt: string;
  /** The token is invalidated when this object is deleted: `Secret`, `Pod` or `Node`. */
  boundTo?: string;
}

/** Undefined if the credential is managed externally or never expires, or if the file is unreadable. */
export async function readOwnToken(api: ClusterConnection['api']): Promise<OwnToken | undefined> {
  const content = await readFile(api.kubeconfig, 'base64').catch(() => '');
  return ownTokenIn(JSON.stringify({ content, context: api.context }));
}

/** Every health check reads the file again, but it rarely changes. The cache holds no secret. */
const ownTokenIn = memoize((file): OwnToken | undefined => {
  const { content, context } = JSON.parse(file) as { content: string; context?: string };
  const token = tokenIn(Buffer.from(content, 'base64'), context);
  return token && { account: token.account, from: token.from, until: token.until };
}, 5000);

export async function readEmbeddedToken(api: ClusterConnection['api']): Promise<EmbeddedToken | undefined> {
  const bytes = await readFile(api.kubeconfig).catch(() => undefined);
  return bytes && tokenIn(bytes, api.context);
}

interface Kubeconfig {
  'current-context'?: string;
  contexts?: { name?: string; context?: { user?: string } }[];
  users?: { name?: string; user?: Record<string, unknown> }[];
}

/** Credentials that replace or accompany the token, and are renewed externally. */
const otherAuthFields = [
  'tokenFile',
  'exec',
  'auth-provider',
  'client-certificate',
  'client-certificate-data',
  'username',
];

/** The service account token that the context uses, if it has an expiry. */
export function tokenIn(kubeconfig: Uint8Array, context?: string): EmbeddedToken | undefined {
  try {
    const config = parse(decodeTextFile(kubeconfig)) as Kubeconfig;
    const wanted = context ?? config['current-context'];
    const name = config.contexts?.find((one) => one.name === wanted)?.context?.user;
    const user = config.users?.find((one) => one.name === name)?.user;
    if (typeof user?.token !== 'string' || otherAuthFields.some((field) => field in user)) return undefined;
    return readJwt(user.token.trim());
  } catch {
    return undefined;
  }
}

/** Decodes a service account token without verifying it. Undefined for other text and for tokens without an expiry. */
export function readJwt(jwt: string): EmbeddedToken | undefined {
  try {
    const claims = JSON.parse(Buffer.from(jwt.split('.')[1] ?? '', 'base64url').toString('utf8')) as {
      sub?: unknown;
      iat?: unknown;
      exp?: unknown;
      'kubernetes.io'?: object;
    };
    const [, account] = /^system:serviceaccount:([a-z0-9-]+:[a-z0-9.-]+)$/.exec(String(claims.sub)) ?? [];
    if (account === undefined || typeof claims.iat !== 'number' || typeof claims.exp !== 'number')
      return undefined;
    const bound = ['Secret', 'Pod', 'Node'].find(
      (kind) => kind.toLowerCase() in (claims['kubernetes.io'] ?? {}),
    );
    return {
      jwt,
      account: account.replace(':', '/'),
      from: new Date(claims.iat * 1000).toISOString(),
      until: new Date(claims.exp * 1000).toISOString(),
      ...ifDefined({ boundTo: bound }),
    };
  } catch {
    return undefined;
  }
}
