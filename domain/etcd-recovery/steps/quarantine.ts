import { etcdScripts, snapshotDirectory } from '../../cluster/etcd/names.ts';
import { quarantineDirectory, vendorRestoreWarning } from '../../cluster/etcd/quarantine.ts';
import type { Takes } from '../../run/stage.ts';
import type { UndoReport } from '../../run/step.ts';
import { needsQuarantine } from '../plan/strategy.ts';
import { type EtcdStage, type EtcdStep, removal } from '../stage.ts';
import { untouched } from './membership.ts';

/** The containers get their time to stop first. */
const moveTakes: Takes = { startToCloseTimeout: '7m' };
/** The look before the act is too old after this. An undo may wait longer. */
const moveSoon: Takes = { ...moveTakes, scheduleToCloseTimeout: '9m' };

export const quarantine: EtcdStep = {
  id: 'quarantine',
  title: ({ target }) => `Stop etcd on ${target} and set its data aside`,
  needed: ({ fault, standing }) => needsQuarantine(fault, standing),
  text: ({ pins, pins: { target } }) => ({
    sentence: `Stop etcd on ${target.node} and set its data aside`,
    changes: [
      {
        what: `/var/lib/etcd/member on ${target.node}`,
        from: 'data that etcd cannot use',
        to: `moved to ${quarantineDirectory(pins, target.node)}, on the same file system, after its containers have stopped`,
      },
      {
        what: `/etc/kubernetes/manifests/etcd-pod.yaml on ${target.node}`,
        from: 'in place',
        to: 'taken out while the data is moved, then put back',
      },
    ],
    undo: 'the data goes back as long as the member is listed, and never after it was removed; the manifest goes back in either case',
    proof: 'the data lies in quarantine, and the manifest is in place again',
  }),
  script: etcdScripts.quarantine,
  alsoRuns: [etcdScripts.restore],
  act: async (stage) => {
    await stage.lookAgain('data');
    const { cluster, pins } = stage.plan;
    // Already before the act, because one that fails half-way leaves it too.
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
    `${directory} on ${node}: the data of the member that was bad, for whoever wants to know why.${vendorRestoreWarning(directory)} ${removal(node, directory)}`,
  );
}

/** The data of a member that is not listed any more must never come back, so it stays in quarantine. */
async function restore(stage: EtcdStage): Promise<UndoReport> {
  const { cluster, pins } = stage.plan;
  const { target, runId } = pins;
  const mark = snapshotDirectory(runId);
  stage.keep(
    'mark',
    `${mark} on ${target.node}: the mark that holds back a late attempt of this run. ${removal(target.node, mark)}`,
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
