import { checkQuorumGuard, type Operator, type Sync } from '../context.ts';
import { apply, type DataObject, pathOf } from '../objects.ts';
import { syncCondition } from '../rules/conditions.ts';
import { nextRevision, REVISIONED } from '../rules/revisions.ts';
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
