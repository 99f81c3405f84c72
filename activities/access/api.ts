import { type Check, good, warning, wrong } from '../../domain/check.ts';
import { readUserInfo } from '../cluster/read-permissions.ts';
import { type ClusterAccess, withApi } from '../connections/api/cluster-api.ts';
import type { Kubernetes } from '../connections/api/kubernetes.ts';
import { isFailure, messageOf } from '../failure.ts';
import { verbatim } from '../redact.ts';
import { checkCredential } from './credential.ts';
import { checkPermissions } from './permissions.ts';

const TIMEOUT_MS = 25_000;

/** Checks the worker's own kubeconfig: authentication, credential expiry and RBAC permissions. */
export async function checkApi(access: ClusterAccess): Promise<Check[]> {
  const { cluster, signal } = access;
  // Each call has its own timeout, but an unresponsive cluster is tried over several routes.
  const limited = { ...access, signal: AbortSignal.any([signal, AbortSignal.timeout(TIMEOUT_MS)]) };
  const credential = await checkCredential(cluster);
  try {
    return await withApi(limited, async (api) => [
      await checkIdentity(api, cluster.name),
      ...credential,
      ...(await checkPermissions(api, cluster)),
    ]);
  } catch (error) {
    signal.throwIfAborted();
    return [refusal(error, cluster.name), ...credential];
  }
}

async function checkIdentity(api: Kubernetes, cluster: string): Promise<Check> {
  const { username = '', groups = [] } = await readUserInfo(api);
  const user = verbatim(username, 120);
  if (groups.includes('system:masters'))
    return warning(
      'api',
      `The kubeconfig has admin credentials (${user})`,
      `\`cpr setup ${cluster}\` creates an account with only the permissions that recoveries need.`,
    );
  const detour = api.detour();
  if (detour)
    return warning(
      'api',
      `${api.server} does not respond; the API is reached through ${detour.master}`,
      'Check the load balancer and the network path from the worker. Recoveries still work.',
    );
  return good('api', `API: ${api.server}, as ${user}`);
}

function refusal(error: unknown, cluster: string): Check {
  const why = `API: ${messageOf(error)}`;
  if (isFailure(error, 'ApiForbidden'))
    return wrong('api', why, `\`cpr setup ${cluster}\` creates a new credential for the worker.`);
  return wrong('api', why, 'Check the kubeconfig on the worker and the network path to the API.');
}
