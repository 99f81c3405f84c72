import { snapshotDirectory } from '../../cluster/etcd/names.ts';
import { quarantineDirectory } from '../../cluster/etcd/quarantine.ts';
import { removal } from '../../etcd-recovery/stage.ts';
import { sourceText } from '../plan/words.ts';
import { approved, patiently, type QuorumStep, upTo } from '../stage.ts';

const titles = {
  survivor: 'Take a snapshot of the survivor, and prepare the new data',
  copy: 'Take a snapshot of a copy, and prepare the new data',
  database: 'Verify a copy of the database, and prepare the new data',
  snapshot: 'Verify the snapshot, and prepare the new data',
};

export const prepare: QuorumStep = {
  id: 'prepare',
  title: ({ pins }) => titles[pins.restore!.source.way],
  needed: ({ pins }) => pins.restore !== undefined,
  text: ({ pins, pins: { restore, first } }) => ({
    sentence: `Make the data of a new cluster from ${sourceText(restore!.source)}, while nothing is stopped`,
    target: first,
    changes: {
      what: `${quarantineDirectory(pins, first)}/restored on ${first}`,
      from: 'absent',
      to: `one member with a cluster token of its own, at revision ${restore!.raisedTo}; all before is marked as compacted`,
    },
    undo: 'remove the new data; a snapshot that was taken is kept',
    proof: `the snapshot's integrity trailer and pages, its revision of at least ${restore!.source.revision}, the raised revision, and a write to the restored data`,
  }),
  script: 'prepare-restore.sh',
  act: async (stage) => {
    const { first, runId, restore } = stage.plan.pins;
    const result = await stage.do.prepareRestore(approved(stage), patiently(60));
    const directory = snapshotDirectory(runId);
    if (restore?.source.way !== 'snapshot')
      stage.keep(
        'snapshot',
        `${directory}/snapshot.db on ${first}: the snapshot, with every Secret. ${removal(first, directory)}`,
      );
    return result;
  },
  undo: (stage) => stage.do.unfenceMasters({ ...approved(stage), nodes: [stage.plan.pins.first] }, upTo(10)),
  advice: () =>
    'Nothing was stopped, and no old data touched. Restart no member that still runs. Mend what the error names and retry; or abort, and choose other data with --way, --node or --snapshot. If etcd rejects the WAL of a copy, --way database restores without it.',
};

export const noteLoss: QuorumStep = {
  id: 'note-loss',
  title: 'Note what audit logs and kubelets tell of the gap',
  needed: ({ pins }) => pins.restore?.source.until !== undefined,
  text: ({ pins: { runId } }) => ({
    sentence: 'List the objects that were changed in the gap, while the kubelets still run their pods',
    changes: {
      what: `${snapshotDirectory(runId)}/changes.txt on each master`,
      from: 'absent',
      to: 'time, verb, name and user of each change',
    },
    undo: 'nothing to undo: the list is kept',
    proof: 'the report has the list, and names each master that could not tell',
    skipMeans: 'the report does not list what was changed in the gap.',
  }),
  script: 'note-loss.sh',
  act: async (stage) => {
    const { changes, ...result } = await stage.do.noteLoss(approved(stage), upTo(3));
    stage.memory.changes = [result.sentence, ...changes];
    return result;
  },
};
