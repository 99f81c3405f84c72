import { dataDirectory } from '../../domain/cluster/etcd/quarantine.ts';
import type { ActivityResult } from '../../domain/run/activities.ts';
import { partialSnapshotNote, snapshotNote } from '../../domain/run/steps/snapshot.ts';
import type { EtcdSpacePlan, SpaceActivityInput } from '../../domain/runbooks/etcd-space/parameters.ts';
import { etcdSpace } from '../../domain/runbooks/etcd-space/runbook.ts';
import {
  abortMeans,
  describeDefragmented,
  type SpaceStepId,
} from '../../domain/runbooks/etcd-space/steps.ts';
import { observeMasters } from '../engine/observe/observe-masters.ts';
import {
  type Procedure,
  type StepContext,
  stepFailure,
  type StepOptions,
  waitsUpTo,
} from '../engine/procedure.ts';
import { runRunbook } from '../engine/run-runbook.ts';
import type { RecoveryInput, RecoveryResult } from '../messages.ts';
import { snapshotOptions } from '../steps/snapshot.ts';

/** Clears etcd's NOSPACE alarm: snapshot, compact, defragment one member at a time, disarm. */
export function EtcdSpace(input: RecoveryInput): Promise<RecoveryResult> {
  return runRunbook(input, {
    runbook: etcdSpace,
    observe: observeMasters(etcdSpace),
    procedure: freeSpace,
  });
}

/** Each activity first waits for any running defragmentation. Compacting 8 GB then takes minutes on each member. */
const compaction: StepOptions = { startToCloseTimeout: '40m', scheduleToCloseTimeout: '2h' };
const measurement: StepOptions = { startToCloseTimeout: '20m' };
/** A member is unresponsive while it copies its database: 6 s for 2 GB on a fast disk, minutes on a slow one. */
const defragmentation: StepOptions = { startToCloseTimeout: '35m', scheduleToCloseTimeout: '2h' };
const settleMs = 5 * 60_000;
/** The final hash comparison makes every member read all of its data. */
const compareMinutes = 15;

/** The steps in order. */
export function freeSpace({ cluster, pins: params }: EtcdSpacePlan): Procedure<SpaceStepId> {
  const approved = { cluster, pins: params };
  return {
    snapshot: {
      async run(step) {
        step.keep('snapshot', partialSnapshotNote(params, dataDirectory(params, params.executor.node)));
        const { changed, sentence, path, revision } = await step.activities.saveEtcdSnapshot(
          approved,
          snapshotOptions,
        );
        step.keep('snapshot', snapshotNote(params, path, `revision ${revision}, taken before compaction`));
        return { changed, sentence };
      },
    },

    compact: {
      run: (step) =>
        step.pastPointOfNoReturn(() => step.activities.compactEtcd(approved, compaction), abortMeans),
    },

    'objects-fit': {
      run: (step) => step.activities.proveObjectsFit(approved, measurement),
      // Deleted objects stay in the history until the next compaction.
      retryFrom: { from: ['compact'], after: ['LiveObjectsFill'] },
    },

    defragment: { run: (step) => defragmentAll(step, approved) },

    disarm: {
      run: (step) => step.activities.disarmNoSpace(approved),
      // etcd has filled up again, or a member was missed.
      retryFrom: { from: ['compact'], after: ['PreconditionFailed'] },
    },

    verify: {
      async run({ activities, soakMs }) {
        const timeoutMs = settleMs + soakMs;
        const options = waitsUpTo(timeoutMs, compareMinutes);
        const { outlook, ...result } = await activities.proveSpace(
          { ...approved, soakMs, timeoutMs },
          options,
        );
        return { ...result, next: outlook };
      },
      // If the alarm returns, etcd has filled up again and needs another compaction.
      retryFrom: { from: ['compact'] },
    },
  };
}

async function defragmentAll(step: StepContext, approved: SpaceActivityInput): Promise<ActivityResult> {
  const { length: count } = approved.pins.members;
  let done = 0;
  // One extra call allows for a member that needs a second attempt.
  for (let number = 1; number <= count + 1; number++) {
    const note = number <= count ? `member ${number} of ${count}` : 'check for remaining members';
    // An abort takes effect between members, because each may take minutes.
    const result = await step.pastPointOfNoReturn(
      () => step.activities.defragmentNext(approved, { ...defragmentation, note }),
      abortMeans,
    );
    if (result.changed) {
      done += 1;
      step.log(result.sentence);
    }
    if (result.done)
      return done === 0 ? result : { changed: true, sentence: describeDefragmented(done, count) };
  }
  throw stepFailure('a database file is still too large after the defragmentation');
}
