import { sleepUnlessAborted } from '../../lib/wait.ts';
import { type Api, create } from '../cluster/api/client.ts';
import { messageOf } from '../host/message.ts';
import { MASTERS } from '../settings.ts';
import { NAMESPACE } from './objects.ts';
import { guardBudget } from './pods/guard-pod.ts';
import { operatorDeployment } from './pods/operator-pod.ts';

export const OPERATOR_NAMESPACE = 'openshift-etcd-operator';
const OPERATOR_ACCOUNT = 'etcd-operator';
const TOKEN_SECONDS = 30 * 24 * 3600;
const RBAC = 'rbac.authorization.k8s.io';

/**
 * Creates the operator's service account (cluster-admin, as in OpenShift), its deployment, its pods' service accounts
 * and the guard PodDisruptionBudget, and returns the token. Waits if the API is down; undefined if the signal aborts.
 */
export async function makeOperatorObjects(
  api: Api,
  image: string,
  log: (line: string) => void,
  signal: AbortSignal,
): Promise<string | undefined> {
  while (!signal.aborted) {
    try {
      return await makeOnce(api, image);
    } catch (error) {
      log(`waiting for the API: ${messageOf(error)}`);
    }
    await sleepUnlessAborted(1000, signal);
  }
  return undefined;
}

async function makeOnce(api: Api, image: string): Promise<string> {
  const own = accounts(OPERATOR_NAMESPACE);
  await create(api, own, { metadata: { name: OPERATOR_ACCOUNT } });
  for (const name of ['installer-sa', 'guard-sa'])
    await create(api, accounts(NAMESPACE), { metadata: { name } });
  await create(api, `/apis/${RBAC}/v1/clusterrolebindings`, {
    metadata: { name: 'system:openshift:operator:etcd-operator' },
    roleRef: { apiGroup: RBAC, kind: 'ClusterRole', name: 'cluster-admin' },
    subjects: [{ kind: 'ServiceAccount', name: OPERATOR_ACCOUNT, namespace: OPERATOR_NAMESPACE }],
  });
  await create(
    api,
    `/apis/apps/v1/namespaces/${OPERATOR_NAMESPACE}/deployments`,
    operatorDeployment(OPERATOR_NAMESPACE, image),
  );
  const budgets = `/apis/policy/v1/namespaces/${NAMESPACE}/poddisruptionbudgets`;
  await create(api, budgets, guardBudget(MASTERS.length));
  const { status } = await api.send<{ status: { token: string } }>(
    'POST',
    `${own}/${OPERATOR_ACCOUNT}/token`,
    {
      apiVersion: 'authentication.k8s.io/v1',
      kind: 'TokenRequest',
      spec: { expirationSeconds: TOKEN_SECONDS },
    },
  );
  return status.token;
}

function accounts(namespace: string): string {
  return `/api/v1/namespaces/${namespace}/serviceaccounts`;
}
