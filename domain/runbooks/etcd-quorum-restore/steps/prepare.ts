import { snapshotDirectory } from '../../../cluster/etcd/names.ts';
import {
  dataDirectory,
  quarantineDirectory,
  vendorRestoreWarning,
} from '../../../cluster/etcd/quarantine.ts';
import { platformOf } from '../../../platform/index.ts';
import { deletionHint } from '../../../run/steps/snapshot.ts';
import { listOf } from '../../../text.ts';
import {
  guardWorkflowId,
  joiningLater,
  masterCount,
  type QuorumParameters,
  type QuorumStep,
} from '../plan/parameters.ts';
import { sourceText } from '../plan/text.ts';

const titles = {
  survivor: 'Prepare the new data from the surviving member',
  copy: 'Prepare the new data from a data directory copy',
  database: 'Prepare the new data from a database copy',
  snapshot: 'Prepare the new data from the snapshot',
};

export const prepare: QuorumStep = {
  id: 'prepare',
  title: ({ pins: params }) => titles[params.restore!.source.way],
  when: ({ pins: params }) => params.restore !== undefined,
  text: ({ pins: params }) => {
    const { restore, first } = params;
    return {
      sentence: `Prepare the new data from ${sourceText(restore!.source)}, without stopping anything`,
      target: first,
      changes: {
        what: `${quarantineDirectory(params, first)}/restored on ${first}`,
        from: 'absent',
        to: `a single member with a new cluster token, at revision ${restore!.raisedTo}; earlier revisions are marked as compacted`,
      },
      undo: 'delete the new data; any snapshot taken is kept',
      proof: `the snapshot's integrity trailer and pages are valid, its revision is at least ${restore!.source.revision}, the revision is bumped, and the restored data accepts a write`,
    };
  },
  script: 'prepare-restore.sh',
  advice: () =>
    'Nothing was stopped, and the old data is unchanged. Do not restart any member that is still running. Fix the reported error and retry, or abort and choose another source with --way, --node or --snapshot. If etcd rejects the WAL of a copy, --way database restores without it.',
};

export const noteLoss: QuorumStep = {
  id: 'note-loss',
  title: 'List changes that will be lost',
  when: ({ pins: params }) => params.restore?.source.until !== undefined,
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
};

export const fence: QuorumStep = {
  id: 'fence',
  title: 'Stop etcd and quarantine the old data',
  when: ({ pins: params }) => params.fenced.length > 0,
  text: ({ pins: params }) => {
    const { fenced } = params;
    const kubeletRestart = platformOf(params).members.startsWithoutData
      ? '; the kubelet is restarted, so that it cannot start etcd again'
      : '';
    const staysStopped = platformOf(params).members.startsWithoutData
      ? '; etcd stays stopped on a master without data'
      : '';
    return {
      sentence: `Stop etcd on ${listOf(fenced)} and quarantine its data`,
      changes: fenced.map((node) => ({
        what: `${dataDirectory(params, node)}/member and the etcd manifest on ${node}`,
        from: 'in place, if they exist',
        to: `in ${quarantineDirectory(params, node)}${kubeletRestart}`,
      })),
      undo: `move the data and manifests back${staysStopped}`,
      proof:
        masterCount(params) === 1
          ? 'the master has no data directory and no listening etcd'
          : 'none of these masters has a data directory or a listening etcd',
    };
  },
  script: 'fence-etcd.sh',
  alsoRuns: ['survey-etcd.sh', 'unfence-etcd.sh'],
  advice: () =>
    'Nothing has been restored yet. If a master was only unreachable, restore SSH access and retry. If etcd or a previously unreachable master is back, abort: that moves all data back, and a new run plans from the current state.',
};

export const fenceOnReturn: QuorumStep = {
  id: 'guard',
  title: ({ pins: params }) => `Fence ${listOf(joiningLater(params))} when reachable`,
  when: ({ pins: params }) => joiningLater(params).length > 0,
  text: ({ cluster, pins: params }) => ({
    sentence: `Fence ${listOf(joiningLater(params))} as soon as SSH responds there, even after this run has finished`,
    changes: {
      what: `workflow ${guardWorkflowId(cluster, params.runId)}`,
      from: 'absent',
      to: 'running; without further approval, it quarantines the old data and lets the master join',
    },
    undo: 'the workflow exits automatically if nothing is restored',
    proof: 'Temporal has started the workflow',
  }),
};

export function restoreSnapshotNote({ first, runId }: QuorumParameters): string {
  const directory = snapshotDirectory(runId);
  return `${directory}/snapshot.db on ${first}: the snapshot, which contains every Secret. ${deletionHint(first, directory)}`;
}

export function oldDataNote(params: QuorumParameters, directory: string, nodes: string): string {
  return `${directory} on ${nodes}: the old data, which contains every Secret.${vendorRestoreWarning(directory, params)} ${deletionHint('each', directory)}`;
}
