import type { X509Certificate } from 'node:crypto';
import { parse, stringify } from 'yaml';
import { createBudget } from '../../../activities/connections/api/budget.ts';
import { connectKubernetes, type Kubernetes } from '../../../activities/connections/api/kubernetes.ts';
import { readJwt } from '../../../activities/connections/api/own-token.ts';
import { readNode } from '../../../activities/connections/objects/reads.ts';
import { createToken } from '../../../activities/connections/objects/writes.ts';
import { fieldsOf } from '../../../domain/approvals/input.ts';
import { isExpiringSoon } from '../../../domain/cluster/own-token.ts';
import { decodeText } from '../../../domain/text-file.ts';
import { certificatesIn } from '../../../lib/pem.ts';
import type { Endpoint } from '../cluster/admin.ts';
import { foreignFile, setupFailed } from '../error.ts';
import { type Step, upToDate, writeStep } from '../step.ts';
import { changeFile, readIfExists } from './replace-file.ts';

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

/** Defined in deploy/rbac/00-identity.yaml. */
const account = { namespace: 'control-plane-recovery', name: 'cpr' };
/** The server may issue a shorter lifetime. The worker renews the token. */
const TOKEN_SECONDS = 30 * 24 * 3600;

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

export function certificatesByFingerprint(bundle: string): Map<string, X509Certificate> {
  return new Map(certificatesIn(bundle).map((one) => [one.fingerprint256, one]));
}

interface DesiredCredential extends Omit<OwnKubeconfig, 'token'> {
  /** The node that is read to test the credential. */
  master: string;
}

/** Plans the worker's kubeconfig, which holds a token for the `cpr` service account. */
export async function credentialStep(
  api: Kubernetes,
  file: string,
  wanted: DesiredCredential,
): Promise<Step> {
  const bytes = await readIfExists(file);
  const written = bytes && readEndpoint(bytes);
  if (bytes && !written?.madeFor) throw foreignFile(file);
  if (written && isUpToDate(written, wanted) && (await isAccepted(file, wanted.master)))
    return upToDate(file);
  const details = ['token for the cpr service account, readable only by you'];
  return writeStep(file, written !== undefined, details, async () => {
    const content = Buffer.from(kubeconfigText({ ...wanted, token: await requestToken(api) }));
    await changeFile(file, () => content, { mode: 0o600 });
  });
}

async function requestToken(api: Kubernetes): Promise<string> {
  const { status } = await createToken(api, account, TOKEN_SECONDS);
  if (status?.token) return status.token;
  throw setupFailed('The API server returned no token for the service account cpr.');
}

function isUpToDate(written: KnownEndpoint, { cluster, uid, endpoint }: DesiredCredential): boolean {
  const { madeFor, token = '' } = written;
  const settings = ['server', 'authorities', 'tlsServerName', 'proxyUrl'] as const;
  const isSameEndpoint = settings.every((key) => written[key] === endpoint[key]);
  const own = readJwt(token);
  const lasts = own !== undefined && !isExpiringSoon(own, new Date().toISOString());
  return lasts && isSameEndpoint && madeFor?.cluster === cluster && madeFor.uid === uid;
}

/** Whether the API server accepts the token. Recreating the service account invalidates its old tokens. */
async function isAccepted(kubeconfig: string, master: string): Promise<boolean> {
  const api = await connectKubernetes({ kubeconfig, budget: createBudget() });
  try {
    await readNode(api, master);
    return true;
  } catch {
    return false;
  } finally {
    api.close();
  }
}
