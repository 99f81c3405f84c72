import { createBudget } from '../../activities/connections/api/budget.ts';
import { connectKubernetes, type Kubernetes } from '../../activities/connections/api/kubernetes.ts';
import { readJwt } from '../../activities/connections/api/own-token.ts';
import { readNode } from '../../activities/connections/objects/reads.ts';
import { createToken } from '../../activities/connections/objects/writes.ts';
import { isExpiringSoon } from '../../domain/cluster/own-token.ts';
import type { Endpoint } from '../cluster/admin.ts';
import { setupError } from '../error.ts';
import { done, type Step } from '../step.ts';
import { type KnownEndpoint, kubeconfigText, readEndpoint } from './kubeconfig.ts';
import { changeFile, readIfExists } from './replace-file.ts';

/** Defined in deploy/rbac/00-identity.yaml. */
const account = { namespace: 'control-plane-recovery', name: 'cpr' };
/** The server may issue a shorter lifetime. The worker renews the token. */
const TOKEN_SECONDS = 30 * 24 * 3600;

interface DesiredCredential {
  cluster: string;
  uid: string;
  endpoint: Endpoint;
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
  if (bytes && !written?.madeFor) {
    throw setupError('refused', `${file} was not created by \`cpr setup\` and will not be overwritten.`, {
      next: 'Move the file, then run the command again.',
    });
  }
  if (written && isUpToDate(written, wanted) && (await isAccepted(file, wanted.master)))
    return done('host', file);
  return {
    where: 'host',
    what: file,
    change: written ? 'change' : 'create',
    details: ['token for the cpr service account, readable only by you'],
    async apply() {
      const { cluster, uid, endpoint } = wanted;
      const token = await requestToken(api);
      const content = Buffer.from(kubeconfigText({ endpoint, token, cluster, uid }));
      await changeFile(file, () => content, { mode: 0o600 });
    },
  };
}

async function requestToken(api: Kubernetes): Promise<string> {
  const { status } = await createToken(api, account, TOKEN_SECONDS);
  if (status?.token) return status.token;
  throw setupError('failed', 'The API server returned no token for the service account cpr.');
}

function isUpToDate(written: KnownEndpoint, { cluster, uid, endpoint }: DesiredCredential): boolean {
  const { server, authorities, tlsServerName, proxyUrl, madeFor, token = '' } = written;
  const now = [server, authorities, tlsServerName, proxyUrl, madeFor?.cluster, madeFor?.uid];
  const then = [
    endpoint.server,
    endpoint.authorities,
    endpoint.tlsServerName,
    endpoint.proxyUrl,
    cluster,
    uid,
  ];
  const own = readJwt(token);
  const lasts = own !== undefined && !isExpiringSoon(own, new Date().toISOString());
  return lasts && now.every((value, index) => value === then[index]);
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
