import { create, remove } from '../../cluster/api/client.ts';
import { checkQuorumGuard, type Operator, type Sync } from '../context.ts';
import { apply, type DataObject, pathOf, PODS } from '../objects.ts';
import { prunerName, prunerPod } from '../pods/revision-pods.ts';
import { syncCondition } from '../rules/conditions.ts';
import { isStable, keptRevisions, nextRevision, REVISIONED } from '../rules/revisions.ts';
import type { View } from '../view.ts';

const SOURCE = 'revisioncontroller';
const READY = 'operator.openshift.io/revision-ready';
/** An override takes a few seconds to take effect. */
const GUARD = 'revision-guard';

/**
 * RevisionController: creates a numbered revision when its inputs change. Newer releases check the quorum guard first;
 * a blocking guard degrades the controller even if nothing changed.
 */
export const syncRevision: Sync = async (view, operator) => {
  const { ownStatus, log, record } = operator;
  const guard = checkQuorumGuard('revision', view, operator);
  if (guard === undefined) return;
  if (guard !== 'open') {
    operator.due(GUARD, undefined, 0);
    return ownStatus.report(syncCondition('RevisionController', guard.why));
  }
  if (!operator.due(GUARD, 'open', operator.profile.lag.revision)) return;
  const next = nextRevision(ownStatus.latest(), (kind, name) => view.object(kind, name)?.data);
  ownStatus.report(syncCondition('RevisionController', 'missing' in next ? next.missing : undefined));
  if (!next.needed) return;
  const { revision, reason } = next;
  log(`new revision ${revision}: ${reason}`);
  record(SOURCE, 'StartingNewRevision', `new revision ${revision} triggered by "${reason}"`);
  await createRevision(view, operator, revision, reason);
  ownStatus.setLatest(revision);
};

/** PruneController: deletes old revisions from the API, and from the nodes once all are at the latest revision. */
export const syncPruner: Sync = async (view, operator) => {
  const { ownStatus } = operator;
  const kept = keptRevisions(ownStatus.nodes(), ownStatus.latest());
  await pruneObjects(view, operator, kept);
  if (isStable(ownStatus.nodes(), ownStatus.latest())) await pruneNodes(view, operator, kept);
};

/** Sets `revision-ready` last, so that an interrupted revision is recreated. */
async function createRevision(
  view: View,
  { api }: Operator,
  revision: number,
  reason: string,
): Promise<void> {
  const name = `revision-status-${revision}`;
  const data = { revision: String(revision), reason };
  const status = { kind: 'configmap', name, data } as const;
  await apply(api, view.object('configmap', name), { ...status, annotations: { [READY]: 'false' } });
  for (const { kind, name: each } of REVISIONED) {
    const copy = `${each}-${revision}`;
    const content = view.object(kind, each)?.data ?? {};
    await apply(api, view.object(kind, copy), { kind, name: copy, data: content });
  }
  const created = await api.get<DataObject>(pathOf('configmap', name));
  await apply(api, created, { ...status, annotations: { [READY]: 'true' } });
}

async function pruneObjects(view: View, { api }: Operator, kept: readonly number[]): Promise<void> {
  for (const kind of ['configmap', 'secret'] as const) {
    for (const name of view.names(kind)) {
      const [, base, revision] = /^(.*)-(\d+)$/.exec(name) ?? [];
      const isCopy =
        base === 'revision-status' || REVISIONED.some((each) => each.kind === kind && each.name === base);
      if (isCopy && !kept.includes(Number(revision))) await remove(api, pathOf(kind, name));
    }
  }
}

async function pruneNodes(
  view: View,
  { api, ownStatus, images }: Operator,
  kept: readonly number[],
): Promise<void> {
  const revision = ownStatus.latest();
  const owner = view.object('configmap', `revision-status-${revision}`)?.metadata.uid;
  if (owner === undefined) return;
  for (const { name: node } of view.masters) {
    if (view.pods.some(({ metadata }) => metadata.name === prunerName(revision, node))) continue;
    await create(api, PODS, prunerPod({ node, revision, kept, image: images.etcdImage, owner }));
  }
}
