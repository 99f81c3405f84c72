import { anyValue } from '../../domain/approvals/input-pattern.ts';
import { platformOf } from '../../domain/platform/index.ts';
import type { MemberParameters, SnapshotTaken } from '../../domain/run/etcd/parameters.ts';
import type { Plan } from '../../domain/run/plan.ts';
import {
  copyNote,
  partialSnapshotNote,
  refuseUnverifiedSnapshot,
  snapshotNote,
} from '../../domain/run/steps/snapshot.ts';
import { withdrawPlan } from '../engine/execute/point-of-no-return.ts';
import { type Procedure, stepFailure, type StepOptions } from '../engine/procedure.ts';
import { describeFailure } from '../temporal/failures.ts';

/**
 * Reading, writing or sending a full database takes minutes and loads the healthy members, so attempts are few and
 * leave time for a leader election. If all fail quickly, the step blocks after three minutes.
 */
const retry = { initialInterval: '10s', maximumInterval: '1m', maximumAttempts: 5 } as const;
export const snapshotOptions: StepOptions = {
  startToCloseTimeout: '20m',
  scheduleToCloseTimeout: '1h',
  retry,
};
const copyOptions: StepOptions = { startToCloseTimeout: '135m', scheduleToCloseTimeout: '5h', retry };

/** Takes a snapshot and copies it off the cluster, before a member is changed. */
export function snapshotSteps({
  cluster,
  pins: params,
}: Plan<string, MemberParameters>): Procedure<'snapshot' | 'copy-off-node'> {
  let snapshot: SnapshotTaken | undefined;
  return {
    snapshot: {
      async run(step) {
        // The plan records the data directory of the target only.
        step.keep('snapshot', partialSnapshotNote(params, platformOf(params).layout.fixedDataDirectory));
        try {
          const taken = await step.activities.takeSnapshot({ cluster, pins: params }, snapshotOptions);
          const { changed, sentence, path, sha256, bytes, revision } = taken;
          snapshot = { path, sha256, bytes, revision };
          step.keep(
            'snapshot',
            snapshotNote(params, path, `revision ${revision}, ${bytes} bytes, SHA-256 ${sha256}`),
          );
          return { changed, sentence };
        } catch (error) {
          const { type, message } = describeFailure(error);
          if (type !== 'SnapshotNotVerified') throw error;
          // No member is changed without a valid snapshot.
          throw withdrawPlan(step.run, refuseUnverifiedSnapshot(params, message), message);
        }
      },
    },
    'copy-off-node': {
      async run(step) {
        if (!snapshot) throw stepFailure('this run has not taken a snapshot yet');
        const { path, changed, sentence } = await step.activities.copySnapshot(
          { cluster, pins: params, snapshot },
          copyOptions,
        );
        step.keep('copy', copyNote(params, path));
        return { changed, sentence };
      },
      // The node sends only this run's snapshot, and only if it has the given hash.
      alsoChanges: { copySnapshot: { cluster, pins: params, snapshot: anyValue } },
      // If the snapshot is missing or has changed, a new one is needed.
      retryFrom: { from: ['snapshot'], after: ['PreconditionFailed'] },
    },
  };
}
