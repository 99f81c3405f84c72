import { snapshotDirectory } from '../../../cluster/etcd/names.ts';
import type { StepTimeouts } from '../../../run/context.ts';
import { deletionHint } from '../../etcd-recovery/context.ts';
import type { SpaceStep } from '../context.ts';
import { spaceScripts } from '../scripts.ts';

/** Reading a full database takes minutes and loads a member, so attempts are few. */
const timeouts: StepTimeouts = {
  startToCloseTimeout: '20m',
  scheduleToCloseTimeout: '1h',
  retry: { initialInterval: '10s', maximumInterval: '1m', maximumAttempts: 5 },
};

export const snapshot: SpaceStep = {
  id: 'snapshot',
  title: 'Take an etcd snapshot',
  text: ({ pins: { executor, runId } }) => ({
    sentence: `Take an etcd snapshot through ${executor.node} and verify it`,
    target: executor.node,
    changes: {
      what: `${snapshotDirectory(runId)} on ${executor.node}`,
      from: 'absent',
      to: 'a snapshot of the whole cluster, history included, mode 0600',
    },
    undo: 'not needed: the snapshot is kept',
    proof:
      "the integrity trailer and pages are valid, and the revision is at least the cluster's revision before the snapshot",
  }),
  script: spaceScripts.snapshot,
  alsoRuns: [spaceScripts.read],
  run: async (context) => {
    const { cluster, pins } = context.plan;
    const { node } = pins.executor;
    const directory = snapshotDirectory(pins.runId);
    const beside = `/var/lib/etcd/.cpr-snapshot-${pins.runId}.*`;
    // Recorded first, because an activity that fails partway also leaves the files.
    context.keep(
      'snapshot',
      `${directory} on ${node}: an incomplete etcd snapshot may remain there or in ${beside}. ${deletionHint(node, `${directory} ${beside}`)}`,
    );
    const { changed, sentence, path, revision } = await context.activities.saveEtcdSnapshot(
      { cluster, pins },
      timeouts,
    );
    const what = `${path} on ${node}: etcd snapshot at revision ${revision}, taken before compaction. It contains every Secret in the cluster.`;
    context.keep('snapshot', `${what} ${deletionHint(node, directory)}`);
    return { changed, sentence };
  },
  advice: ({ pins: { executor } }) =>
    `Check that etcd on ${executor.node} responds and that /var/lib has enough space there, then retry. Only the snapshot directory has been changed.`,
};
