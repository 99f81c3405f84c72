import { etcdScripts, snapshotDirectory } from '../../cluster/etcd/names.ts';
import { quarantineDirectory, vendorRestoreWarning } from '../../cluster/etcd/quarantine.ts';
import type { Takes } from '../../run/stage.ts';
import type { UndoReport } from '../../run/step.ts';
import { needsQuarantine } from '../plan/strategy.ts';
import { type EtcdStage, type EtcdStep, removal } from '../stage.ts';
import { untouched } from './membership.ts';

/** Allows time for the containers to stop. */
const moveTakes: Takes = { startToCloseTimeout: '7m' };
/** After this time, the recheck is too old. A rollback may wait longer. */
const moveSoon: Takes = { ...moveTakes, scheduleToCloseTimeout: '9m' };

export const quarantine: EtcdStep = {
  id: 'quarantine',
  title: ({ target }) => `Stop etcd on ${target} and quarantine its data`,
  needed: ({ fault, standing }) => needsQuarantine(fault, standing),
  text: ({ pins, pins: { target } }) => ({
    sentence: `Stop etcd on ${target.node} and quarantine its data, which etcd cannot use`,
    changes: [
      {
        what: `/var/lib/etcd/member on ${target.node}`,
        from: 'data that etcd cannot use',
        to: `moved to ${quarantineDirectory(pins, target.node)}, on the same file system, after its containers have stopped`,
      },
      {
        what: `/etc/kubernetes/manifests/etcd-pod.yaml on ${target.node}`,
        from: 'in place',
        to: 'removed while the data is moved, then restored',
      },
    ],
    undo: 'the data is restored only while the member is still listed, never after its removal; the manifest is always restored',
    proof: 'the data is in quarantine, and the manifest is back in place',
  }),
  script: etcdScripts.quarantine,
  alsoRuns: [etcdScripts.restore],
  act: async (stage) => {
    await stage.lookAgain('data');
    const { cluster, pins } = stage.plan;
    // Recorded first, because an activity that fails partway also leaves the directory.
    keepData(stage, quarantineDirectory(pins, pins.target.node));
    const { changed, sentence, directory } = await stage.do.quarantineEtcd({ cluster, pins }, moveSoon);
    keepData(stage, directory);
    return { changed, sentence };
  },
  undo: restore,
  advice: untouched,
};

function keepData(stage: EtcdStage, directory: string): void {
  const { node } = stage.plan.pins.target;
  stage.keep(
    'quarantine',
    `${directory} on ${node}: the failed member's data, kept for root cause analysis.${vendorRestoreWarning(directory)} ${removal(node, directory)}`,
  );
}

/** The data of a member that is no longer listed must never be restored, so it stays in quarantine. */
async function restore(stage: EtcdStage): Promise<UndoReport> {
  const { cluster, pins } = stage.plan;
  const { target, runId } = pins;
  const mark = snapshotDirectory(runId);
  stage.keep(
    'mark',
    `${mark} on ${target.node}: a marker that blocks delayed attempts from this run. ${removal(target.node, mark)}`,
  );
  try {
    const report = await stage.do.restoreEtcd({ cluster, pins }, moveTakes);
    stage.keep('quarantine', undefined);
    return report;
  } catch (error) {
    const { type, message } = stage.failureOf(error);
    if (type !== 'MemberRemoved') throw error;
    const sentence = `The data stays in ${quarantineDirectory(pins, target.node)} on ${target.node}: ${message}.`;
    return { changed: false, kept: true, sentence };
  }
}
