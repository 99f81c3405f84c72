import { X509Certificate } from 'node:crypto';
import { parse, stringify } from 'yaml';
import { fieldsOf } from '../../domain/approvals/input.ts';
import { decodeText } from '../../domain/text-file.ts';
import type { Endpoint } from '../cluster/admin.ts';

/** The kubeconfig of the `cpr` service account. */
export interface OwnKubeconfig {
  endpoint: Endpoint;
  token: string;
  /** The cluster's inventory name; `uid` is the UID of its kube-system namespace. */
  cluster: string;
  uid: string;
}

/** Marks a kubeconfig as created by setup, even after its token is renewed. */
const extension = 'control-plane-recovery/setup';

export function kubeconfigText({ endpoint, token, cluster, uid }: OwnKubeconfig): string {
  const { server, authorities, tlsServerName, proxyUrl } = endpoint;
  const place = {
    server,
    'certificate-authority-data': Buffer.from(authorities).toString('base64'),
    'tls-server-name': tlsServerName,
    'proxy-url': proxyUrl,
    extensions: [{ name: extension, extension: { cluster, uid } }],
  };
  return stringify(
    {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: cluster, cluster: place }],
      contexts: [{ name: cluster, context: { cluster, user: 'cpr' } }],
      'current-context': cluster,
      users: [{ name: 'cpr', user: { token } }],
    },
    { lineWidth: 0 },
  );
}

/** Cluster settings read from a kubeconfig. */
export type KnownEndpoint = { [Key in keyof Endpoint]?: Endpoint[Key] | undefined } & {
  /** Present only in files that setup created. */
  madeFor?: { cluster: string; uid: string } | undefined;
  token?: string | undefined;
};

export function readEndpoint(bytes: Buffer): KnownEndpoint | undefined {
  const config = fieldsOf(parsed(bytes));
  if (!config) return undefined;
  const context = named(config['contexts'], config['current-context'], 'context');
  const cluster = named(config['clusters'], context?.['cluster'], 'cluster');
  const user = named(config['users'], context?.['user'], 'user');
  const made = named(cluster?.['extensions'], extension, 'extension');
  const authorities = textAt(cluster, 'certificate-authority-data');
  const [name, uid] = [textAt(made, 'cluster'), textAt(made, 'uid')];
  return {
    server: textAt(cluster, 'server')?.replace(/\/+$/, ''),
    authorities: authorities && Buffer.from(authorities, 'base64').toString('utf8'),
    tlsServerName: textAt(cluster, 'tls-server-name'),
    proxyUrl: textAt(cluster, 'proxy-url'),
    madeFor: name && uid ? { cluster: name, uid } : undefined,
    token: textAt(user, 'token'),
  };
}

type Fields = Record<string, unknown> | undefined;

function textAt(from: Fields, key: string): string | undefined {
  const value = from?.[key];
  return typeof value === 'string' ? value : undefined;
}

function parsed(bytes: Buffer): unknown {
  try {
    return parse(decodeText(bytes));
  } catch {
    return undefined;
  }
}

function named(list: unknown, name: unknown, key: string): Fields {
  const entries: unknown[] = Array.isArray(list) ? list : [];
  const found = entries.map(fieldsOf).find((entry) => entry?.['name'] === name);
  return fieldsOf(found?.[key]);
}

/** The certificates in a PEM bundle, by fingerprint. */
export function certificatesIn(pem: string): Map<string, X509Certificate> {
  const blocks = pem.match(/-----BEGIN CERTIFICATE-----[\s\S]*?-----END CERTIFICATE-----/g) ?? [];
  return new Map(
    blocks.flatMap((block) => {
      try {
        const certificate = new X509Certificate(block);
        return [[certificate.fingerprint256, certificate] as const];
      } catch {
        return [];
      }
    }),
  );
}
