import { dataDirectory } from '../../../cluster/etcd/quarantine.ts';
import {
  partialSnapshotNote,
  snapshotNote,
  snapshotText,
  snapshotTimeouts,
} from '../../etcd-recovery/steps/snapshot.ts';
import type { SpaceStep } from '../context.ts';
import { spaceScripts } from '../parameters.ts';

export const snapshot: SpaceStep = {
  id: 'snapshot',
  title: 'Take an etcd snapshot',
  text: ({ pins }) => snapshotText(pins, 'the whole cluster, history included', 'before the snapshot'),
  script: spaceScripts.snapshot,
  alsoRuns: [spaceScripts.read],
  run: async (context) => {
    const { cluster, pins } = context.plan;
    context.keep('snapshot', partialSnapshotNote(pins, dataDirectory(pins, pins.executor.node)));
    const taken = await context.activities.saveEtcdSnapshot({ cluster, pins }, snapshotTimeouts);
    const { changed, sentence, path, revision } = taken;
    context.keep('snapshot', snapshotNote(pins, path, `revision ${revision}, taken before compaction`));
    return { changed, sentence };
  },
  advice: ({ pins: { executor } }) =>
    `Check that etcd on ${executor.node} responds and that /var/lib has enough space there, then retry. Only the snapshot directory has been changed.`,
};
