import { create, remove } from '../../cluster/api/client.ts';
import type { Operator, Sync } from '../context.ts';
import { pathOf, PODS } from '../objects.ts';
import { prunerName, prunerPod } from '../pods/revision-pods.ts';
import { isStable, keptRevisions, REVISIONED } from '../rules/revisions.ts';
import type { View } from '../view.ts';

/** PruneController: deletes old revisions from the API, and from the nodes once all are at the latest revision. */
export const syncPruner: Sync = async (view, operator) => {
  const { ownStatus } = operator;
  const kept = keptRevisions(ownStatus.nodes(), ownStatus.latest());
  await pruneObjects(view, operator, kept);
  if (isStable(ownStatus.nodes(), ownStatus.latest())) await pruneNodes(view, operator, kept);
};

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
