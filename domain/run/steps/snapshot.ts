import { shownRecipient } from '../../backups/record.ts';
import { etcdScripts, snapshotDirectory } from '../../cluster/etcd/names.ts';
import type { MemberParameters } from '../etcd/parameters.ts';
import { refuseFor } from '../etcd/refusals.ts';
import type { Step, StepText } from '../step.ts';
import type { Refuse } from '../verdict.ts';

/** The parameters that the snapshot steps of EtcdRecovery and EtcdSpace have in common. */
interface SnapshotTarget {
  runId: string;
  executor: { node: string };
}

/**
 * `contents` describes what the snapshot contains. `floor` says when the cluster's revision is read; the snapshot must
 * have at least that revision.
 */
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

/**
 * This note is recorded before the activity starts, because an activity that fails partway also leaves files. `data` is
 * etcd's data directory.
 */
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

export const snapshot: Step<{ pins: MemberParameters }, 'snapshot'> = {
  id: 'snapshot',
  title: 'Take an etcd snapshot',
  text: ({ pins: params }) => snapshotText(params, 'the whole cluster', 'when the snapshot was started'),
  script: etcdScripts.always.snapshot,
  advice: ({ pins: { executor } }) =>
    `Check that etcd on ${executor.node} responds and has enough disk space, then retry. Only this run’s snapshot directory has been changed.`,
};

export const copyOffNode: Step<{ pins: MemberParameters }, 'copy-off-node'> = {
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
};

export function deletionHint(node: string, paths: string): string {
  return `When no longer needed, run on ${node}: sudo rm -rf -- ${paths}`;
}

export function copyNote({ recipient }: MemberParameters, path: string): string {
  return `${path} on the worker’s host: the same snapshot, encrypted to ${shownRecipient(recipient)}. It is deleted according to the retention setting in the inventory.`;
}

export function refuseUnverifiedSnapshot({ executor }: MemberParameters, fact: string): Refuse {
  const evidence = [{ fact, source: `the snapshot taken on ${executor.node}` }];
  return refuseFor({ reason: 'SnapshotNotVerified', because: 'snapshot verification failed', evidence });
}
