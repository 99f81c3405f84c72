import { etcdScripts, snapshotDirectory } from '../../cluster/etcd/names.ts';
import type { Takes } from '../../run/stage.ts';
import { shownRecipient } from '../snapshots/copies.ts';
import { type EtcdStep, removal } from '../stage.ts';

/**
 * Reading, writing or sending a full database takes minutes and loads the healthy members, so attempts are few and
 * leave time for a leader election. If all fail quickly, the step blocks after three minutes.
 */
const retry = { initialInterval: '10s', maximumInterval: '1m', maximumAttempts: 5 } as const;
const snapshotTakes: Takes = { startToCloseTimeout: '20m', scheduleToCloseTimeout: '1h', retry };
const copyTakes: Takes = { startToCloseTimeout: '135m', scheduleToCloseTimeout: '5h', retry };

export const snapshot: EtcdStep = {
  id: 'snapshot',
  title: 'Take an etcd snapshot',
  text: ({ pins: { executor, runId } }) => ({
    sentence: `Take an etcd snapshot through ${executor.node} and verify it`,
    target: executor.node,
    changes: {
      what: `${snapshotDirectory(runId)} on ${executor.node}`,
      from: 'absent',
      to: 'a snapshot of the whole cluster, mode 0600',
    },
    undo: 'not needed: the snapshot is kept',
    proof:
      "the integrity trailer and pages are valid, and the revision is at least the cluster's revision when the snapshot was started",
  }),
  script: etcdScripts.always.snapshot,
  act: async (stage) => {
    const { cluster, pins } = stage.plan;
    const { node } = pins.executor;
    const directory = snapshotDirectory(pins.runId);
    const beside = `/var/lib/etcd/.cpr-snapshot-${pins.runId}.*`;
    stage.keep(
      'snapshot',
      `${directory} on ${node}: an incomplete etcd snapshot may remain there or in ${beside}. ${removal(node, `${directory} ${beside}`)}`,
    );
    try {
      const taken = await stage.do.takeSnapshot({ cluster, pins }, snapshotTakes);
      const { changed, sentence, path, sha256, bytes, revision } = taken;
      stage.memory.snapshot = { path, sha256, bytes, revision };
      const what = `${path} on ${node}: etcd snapshot at revision ${revision}, ${bytes} bytes, SHA-256 ${sha256}. It contains every Secret in the cluster.`;
      stage.keep('snapshot', `${what} ${removal(node, directory)}`);
      return { changed, sentence };
    } catch (error) {
      const { type, message } = stage.failureOf(error);
      if (type !== 'SnapshotNotVerified') throw error;
      // No member is changed without a valid snapshot.
      throw stage.withdraw(type, 'snapshot verification failed', message);
    }
  },
  advice: ({ pins: { executor } }) =>
    `Check that etcd on ${executor.node} responds and has enough disk space, then retry. Only this run’s snapshot directory has been changed.`,
};

export const copyOffNode: EtcdStep = {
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
  act: async (stage) => {
    const { cluster, pins } = stage.plan;
    const { snapshot: taken } = stage.memory;
    if (!taken) throw stage.fail('this run has not taken a snapshot yet');
    const { path, changed, sentence } = await stage.do.copySnapshot(
      { cluster, pins, snapshot: taken },
      copyTakes,
    );
    stage.keep(
      'copy',
      `${path} on the worker’s host: the same snapshot, encrypted to ${shownRecipient(pins.recipient)}. It is deleted according to the retention setting in the inventory.`,
    );
    return { changed, sentence };
  },
  // If the snapshot is missing or has changed, a new one is needed.
  startsOver: { from: ['snapshot'], after: ['PreconditionFailed'] },
};
