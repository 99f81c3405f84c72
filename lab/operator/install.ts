import { messageOf } from '../../domain/text.ts';
import { hasOperators } from '../../lib/lab-variants.ts';
import type { Progress } from '../../lib/progress.ts';
import { sleepUnlessAborted, succeeds } from '../../lib/wait.ts';
import { type Api, create, mintToken } from '../cluster/api/client.ts';
import { binding } from '../cluster/initial-objects.ts';
import type { Lab } from '../handle.ts';
import { showWaiting } from '../host/wait.ts';
import { MASTERS } from '../settings.ts';
import { guardBudget } from './controllers/guard.ts';
import { NAMESPACE } from './objects.ts';
import { ETCD, type EtcdResource, readNode } from './own-status.ts';
import { operatorDeployment } from './pods/operator-pod.ts';
import { isStable } from './rules/revisions.ts';

export const OPERATOR_NAMESPACE = 'openshift-etcd-operator';
const OPERATOR_ACCOUNT = 'etcd-operator';

const WITHIN_MS = 10 * 60_000;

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

/** Waits until the operator has replaced the installation's etcd pod on every master. */
export async function untilOperatorSettled(
  lab: Lab,
  progress: Progress,
  signal: AbortSignal | undefined,
): Promise<void> {
  if (!hasOperators(lab.platform) || lab.etcdOperator === 'none') return;
  const text = 'etcd operator revision rolled out';
  const options = { withinMs: WITHIN_MS, everyMs: 1000, signal, usually: '2 min' };
  await showWaiting(progress, text, () => settled(lab), options);
}

async function settled({ api, masters }: Lab): Promise<true | string> {
  const { status = {} } = await api.get<EtcdResource>(ETCD);
  const { latestAvailableRevision: latest = 0 } = status;
  const nodes = (status.nodeStatuses ?? []).map(readNode);
  const revision = `/api/v1/namespaces/openshift-etcd/configmaps/revision-status-${latest}`;
  if (!(await succeeds(api.get(revision)))) return 'no revision yet';
  if (nodes.length === masters.length && isStable(nodes, latest)) return true;
  return nodes
    .map(({ nodeName, currentRevision }) => `${nodeName} is at revision ${currentRevision}`)
    .join(', ');
}
