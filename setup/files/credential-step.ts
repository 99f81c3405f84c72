import { createBudget } from '../../activities/connections/api/budget.ts';
import { connectKubernetes, type Kubernetes } from '../../activities/connections/api/kubernetes.ts';
import { readJwt } from '../../activities/connections/api/own-token.ts';
import { readNode } from '../../activities/connections/objects/reads.ts';
import { createToken } from '../../activities/connections/objects/writes.ts';
import { isExpiringSoon } from '../../domain/cluster/own-token.ts';
import { foreignFile, setupFailed } from '../error.ts';
import { type Step, upToDate, writeStep } from '../step.ts';
import { type KnownEndpoint, kubeconfigText, type OwnKubeconfig, readEndpoint } from './kubeconfig.ts';
import { changeFile, readIfExists } from './replace-file.ts';

/** Defined in deploy/rbac/00-identity.yaml. */
const account = { namespace: 'control-plane-recovery', name: 'cpr' };
/** The server may issue a shorter lifetime. The worker renews the token. */
const TOKEN_SECONDS = 30 * 24 * 3600;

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
