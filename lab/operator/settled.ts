import { hasOperators } from '../../lib/lab-variants.ts';
import type { Progress } from '../../lib/progress.ts';
import { succeeds } from '../../lib/wait.ts';
import type { Lab } from '../handle.ts';
import { showWaiting } from '../host/wait.ts';
import { ETCD, type EtcdResource, readNode } from './own-status.ts';
import { isStable } from './rules/revisions.ts';

const WITHIN_MS = 10 * 60_000;

/** Waits until the operator has replaced the installation's etcd pod on every master. */
export async function untilOperatorSettled(
  lab: Lab,
  progress: Progress,
  signal: AbortSignal | undefined,
): Promise<void> {
  if (!hasOperators(lab.platform) || lab.etcdOperator === 'none') return;
  const text = 'etcd operator revision rolled out on three masters';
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
