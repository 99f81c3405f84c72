import { messageOf } from '../../domain/text.ts';
import { sleepUnlessAborted } from '../../lib/wait.ts';
import { type Api, create, mintToken } from '../cluster/api/client.ts';
import { binding } from '../cluster/initial-objects.ts';
import { MASTERS } from '../settings.ts';
import { NAMESPACE } from './objects.ts';
import { guardBudget } from './pods/guard-pod.ts';
import { operatorDeployment } from './pods/operator-pod.ts';

export const OPERATOR_NAMESPACE = 'openshift-etcd-operator';
const OPERATOR_ACCOUNT = 'etcd-operator';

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
  await create(api, accounts(OPERATOR_NAMESPACE), { metadata: { name: OPERATOR_ACCOUNT } });
  for (const name of ['installer-sa', 'guard-sa'])
    await create(api, accounts(NAMESPACE), { metadata: { name } });
  const account = { kind: 'ServiceAccount', name: OPERATOR_ACCOUNT, namespace: OPERATOR_NAMESPACE };
  const admin = binding('system:openshift:operator:etcd-operator', 'cluster-admin', account);
  await create(api, '/apis/rbac.authorization.k8s.io/v1/clusterrolebindings', admin);
  await create(
    api,
    `/apis/apps/v1/namespaces/${OPERATOR_NAMESPACE}/deployments`,
    operatorDeployment(OPERATOR_NAMESPACE, image),
  );
  const budgets = `/apis/policy/v1/namespaces/${NAMESPACE}/poddisruptionbudgets`;
  await create(api, budgets, guardBudget(MASTERS.length));
  return mintToken(api, OPERATOR_NAMESPACE, OPERATOR_ACCOUNT);
}

function accounts(namespace: string): string {
  return `/api/v1/namespaces/${namespace}/serviceaccounts`;
}
