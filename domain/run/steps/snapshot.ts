import type { EtcdActivities } from '../../../activities/runbooks/etcd-recovery/activities.ts';
import { shownRecipient } from '../../backups/record.ts';
import { etcdScripts, snapshotDirectory } from '../../cluster/etcd/names.ts';
import { platformOf } from '../../platform/index.ts';
import type { StepContext, StepTimeouts } from '../context.ts';
import type { MemberParameters, SnapshotTaken } from '../etcd/parameters.ts';
import type { Plan } from '../plan.ts';
import type { Step, StepText } from '../step.ts';

type SnapshotStep = Step<{ pins: MemberParameters }, SnapshotContext>;

/**
 * Reading, writing or sending a full database takes minutes and loads the healthy members, so attempts are few and
 * leave time for a leader election. If all fail quickly, the step blocks after three minutes.
 */
const retry = { initialInterval: '10s', maximumInterval: '1m', maximumAttempts: 5 } as const;
export const snapshotTimeouts: StepTimeouts = {
  startToCloseTimeout: '20m',
  scheduleToCloseTimeout: '1h',
  retry,
};
const copyTimeouts: StepTimeouts = { startToCloseTimeout: '135m', scheduleToCloseTimeout: '5h', retry };

/** The parameters that the snapshot steps of EtcdRecovery and EtcdSpace have in common. */
interface SnapshotTarget {
  runId: string;
  executor: { node: string };
}

/** `contents`: what the snapshot contains. `floor`: when the revision that it must have reached is read. */
export function snapshotText({ executor, runId }: SnapshotTarget, contents: string, floor: string): StepText {
  return {
    sentence: `Take an etcd snapshot through ${executor.node} and verify it`,
    target: executor.node,
    changes: {
      what: `${snapshotDirectory(runId)} on ${executor.node}`,
      from: 'absent',
      to: `a snapshot of ${contents}, mode 0600`,
    },
    undo: 'not needed: the snapshot is kept',
    proof: `the integrity trailer and pages are valid, and the revision is at least the cluster's revision ${floor}`,
  };
}

/** Recorded before the activity, which also leaves files if it fails partway. `data`: etcd's data directory. */
export function partialSnapshotNote(
  { executor: { node }, runId }: SnapshotTarget,
  data: string | undefined,
): string {
  const directory = snapshotDirectory(runId);
  const name = `.cpr-snapshot-${runId}.*`;
  const [beside, paths] = data
    ? [`${data}/${name}`, `${directory} ${data}/${name}`]
    : [`${name} in the etcd data directory`, directory];
  return `${directory} on ${node}: an incomplete etcd snapshot may remain there or in ${beside}. ${deletionHint(node, paths)}`;
}

export function snapshotNote(
  { executor: { node }, runId }: SnapshotTarget,
  path: string,
  details: string,
): string {
  return `${path} on ${node}: etcd snapshot at ${details}. It contains every Secret in the cluster. ${deletionHint(node, snapshotDirectory(runId))}`;
}

export const snapshot: SnapshotStep = {
  id: 'snapshot',
  title: 'Take an etcd snapshot',
  text: ({ pins }) => snapshotText(pins, 'the whole cluster', 'when the snapshot was started'),
  script: etcdScripts.always.snapshot,
  run: async (context) => {
    const { cluster, pins } = context.plan;
    // The plan records the data directory of the target only.
    context.keep('snapshot', partialSnapshotNote(pins, platformOf(pins).layout.fixedDataDirectory));
    try {
      const taken = await context.activities.takeSnapshot({ cluster, pins }, snapshotTimeouts);
      const { changed, sentence, path, sha256, bytes, revision } = taken;
      context.memory.snapshot = { path, sha256, bytes, revision };
      const details = `revision ${revision}, ${bytes} bytes, SHA-256 ${sha256}`;
      context.keep('snapshot', snapshotNote(pins, path, details));
      return { changed, sentence };
    } catch (error) {
      const { type, message } = context.describeFailure(error);
      if (type !== 'SnapshotNotVerified') throw error;
      // No member is changed without a valid snapshot.
      throw context.withdraw(type, 'snapshot verification failed', message);
    }
  },
  advice: ({ pins: { executor } }) =>
    `Check that etcd on ${executor.node} responds and has enough disk space, then retry. Only this run’s snapshot directory has been changed.`,
};

export const copyOffNode: SnapshotStep = {
  id: 'copy-off-node',
  title: 'Copy the snapshot off the cluster',
  text: ({ pins: { executor, recipient } }) => ({
    sentence: 'Copy the snapshot off the cluster in encrypted form',
    target: executor.node,
    changes: {
      what: 'the snapshot directory on the worker’s host',
      from: 'no copy',
      to: `a copy encrypted to ${shownRecipient(recipient)}, mode 0600`,
    },
    undo: 'not needed: the copy is kept',
    proof: 'the copy was made from a file with the SHA-256 of the verified snapshot',
  }),
  script: etcdScripts.always.stream,
  run: async (context) => {
    const { cluster, pins } = context.plan;
    const { snapshot: taken } = context.memory;
    if (!taken) throw context.fail('this run has not taken a snapshot yet');
    const { path, changed, sentence } = await context.activities.copySnapshot(
      { cluster, pins, snapshot: taken },
      copyTimeouts,
    );
    context.keep(
      'copy',
      `${path} on the worker’s host: the same snapshot, encrypted to ${shownRecipient(pins.recipient)}. It is deleted according to the retention setting in the inventory.`,
    );
    return { changed, sentence };
  },
  // If the snapshot is missing or has changed, a new one is needed.
  retryFrom: { from: ['snapshot'], after: ['PreconditionFailed'] },
};

export function deletionHint(node: string, paths: string): string {
  return `When no longer needed, run on ${node}: sudo rm -rf -- ${paths}`;
}

/** What the two snapshot steps need. */
export interface SnapshotContext<
  P extends Plan = Plan<string, MemberParameters>,
  Activities = EtcdActivities,
> extends StepContext<P, Activities> {
  /** This run's snapshot, once taken. */
  memory: { snapshot?: SnapshotTaken };
  /** Returns the error to throw when the plan must not continue. Completed steps are rolled back. */
  withdraw(reason: 'SnapshotNotVerified', because: string, fact: string): Error;
}
