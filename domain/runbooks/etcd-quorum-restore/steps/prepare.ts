import { snapshotDirectory } from '../../../cluster/etcd/names.ts';
import { quarantineDirectory } from '../../../cluster/etcd/quarantine.ts';
import { upTo } from '../../../run/context.ts';
import { deletionHint } from '../../../run/steps/snapshot.ts';
import { approvedInput, type QuorumStep, withRetries } from '../context.ts';
import { sourceText } from '../plan/text.ts';

const titles = {
  survivor: 'Prepare the new data from the surviving member',
  copy: 'Prepare the new data from a data directory copy',
  database: 'Prepare the new data from a database copy',
  snapshot: 'Prepare the new data from the snapshot',
};

export const prepare: QuorumStep = {
  id: 'prepare',
  title: ({ pins }) => titles[pins.restore!.source.way],
  when: ({ pins }) => pins.restore !== undefined,
  text: ({ pins, pins: { restore, first } }) => ({
    sentence: `Prepare the new data from ${sourceText(restore!.source)}, without stopping anything`,
    target: first,
    changes: {
      what: `${quarantineDirectory(pins, first)}/restored on ${first}`,
      from: 'absent',
      to: `a single member with a new cluster token, at revision ${restore!.raisedTo}; earlier revisions are marked as compacted`,
    },
    undo: 'delete the new data; any snapshot taken is kept',
    proof: `the snapshot's integrity trailer and pages are valid, its revision is at least ${restore!.source.revision}, the revision is bumped, and the restored data accepts a write`,
  }),
  script: 'prepare-restore.sh',
  run: async (context) => {
    const { first, runId, restore } = context.plan.pins;
    const result = await context.activities.prepareRestore(approvedInput(context), withRetries(60));
    const directory = snapshotDirectory(runId);
    if (restore?.source.way !== 'snapshot')
      context.keep(
        'snapshot',
        `${directory}/snapshot.db on ${first}: the snapshot, which contains every Secret. ${deletionHint(first, directory)}`,
      );
    return result;
  },
  rollback: (context) =>
    context.activities.unfenceMasters(
      { ...approvedInput(context), nodes: [context.plan.pins.first] },
      upTo(10),
    ),
  advice: () =>
    'Nothing was stopped, and the old data is unchanged. Do not restart any member that is still running. Fix the reported error and retry, or abort and choose another source with --way, --node or --snapshot. If etcd rejects the WAL of a copy, --way database restores without it.',
};

export const noteLoss: QuorumStep = {
  id: 'note-loss',
  title: 'List changes that will be lost',
  when: ({ pins }) => pins.restore?.source.until !== undefined,
  text: ({ pins: { runId } }) => ({
    sentence: 'List changes made after the restore point, while the kubelets are still running their pods',
    changes: {
      what: `${snapshotDirectory(runId)}/changes.txt on each master`,
      from: 'absent',
      to: 'time, verb, name and user of each change',
    },
    undo: 'not needed: the list is kept',
    proof: 'the report includes the list, and names any master that could not provide one',
    skipMeans: 'the report does not list the lost changes.',
  }),
  script: 'note-loss.sh',
  run: async (context) => {
    const { changes, ...result } = await context.activities.noteLoss(approvedInput(context), upTo(3));
    context.memory.changes = [result.sentence, ...changes];
    return result;
  },
};
