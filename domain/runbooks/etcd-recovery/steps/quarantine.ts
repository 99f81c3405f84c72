import { etcdScripts, snapshotDirectory } from '../../../cluster/etcd/names.ts';
import {
  dataDirectory,
  quarantineDirectory,
  vendorRestoreWarning,
} from '../../../cluster/etcd/quarantine.ts';
import { platformOf } from '../../../platform/index.ts';
import type { StepTimeouts } from '../../../run/context.ts';
import type { RollbackResult } from '../../../run/step.ts';
import { deletionHint } from '../../../run/steps/snapshot.ts';
import { withPeriod } from '../../../text.ts';
import type { EtcdContext, EtcdStep } from '../context.ts';
import { needsQuarantine } from '../plan/strategy.ts';
import { recoveryOn } from '../platforms.ts';
import { memberUnchangedAdvice } from './membership.ts';

/** Allows time for the containers to stop. */
const moveTimeouts: StepTimeouts = { startToCloseTimeout: '7m' };
/** After this time, the recheck is too old. A rollback may wait longer. */
const promptMoveTimeouts: StepTimeouts = { ...moveTimeouts, scheduleToCloseTimeout: '9m' };

export const quarantine: EtcdStep = {
  id: 'quarantine',
  title: ({ target }) => `Stop etcd on ${target} and quarantine its data`,
  when: ({ fault, state, pins }) => needsQuarantine(fault, state, pins),
  text: ({ pins, pins: { target } }) => ({
    sentence: `Stop etcd on ${target.node} and quarantine its data, which etcd cannot use`,
    changes: [
      {
        what: `${dataDirectory(pins, target.node)}/member on ${target.node}`,
        from: 'data that etcd cannot use',
        to: `moved to ${quarantineDirectory(pins, target.node)}, on the same file system, after its containers have stopped`,
      },
      {
        what: `${platformOf(pins).layout.etcdManifest} on ${target.node}`,
        from: 'in place',
        to: recoveryOn(pins).quarantine.manifest,
      },
    ],
    undo: `the data is restored only while the member is still listed, never after its removal; the manifest is ${recoveryOn(pins).quarantine.undo}`,
    proof: `the data is in quarantine, and ${recoveryOn(pins).quarantine.proof}`,
  }),
  script: etcdScripts.quarantine,
  alsoRuns: [etcdScripts.restore],
  run: async (context) => {
    await context.recheck('data');
    const { cluster, pins } = context.plan;
    // Recorded first, because an activity that fails partway also leaves the directory.
    keepData(context, quarantineDirectory(pins, pins.target.node));
    const { changed, sentence, directory } = await context.activities.quarantineEtcd(
      { cluster, pins },
      promptMoveTimeouts,
    );
    keepData(context, directory);
    return { changed, sentence };
  },
  rollback: restore,
  advice: memberUnchangedAdvice,
};

function keepData(context: EtcdContext, directory: string): void {
  const { node } = context.plan.pins.target;
  context.keep(
    'quarantine',
    `${directory} on ${node}: the failed member's data, kept for root cause analysis.${vendorRestoreWarning(directory, context.plan.pins)} ${deletionHint(node, directory)}`,
  );
}

/** The data of a member that is no longer listed must never be restored, so it stays in quarantine. */
async function restore(context: EtcdContext): Promise<RollbackResult> {
  const { cluster, pins } = context.plan;
  const { target, runId } = pins;
  const mark = snapshotDirectory(runId);
  context.keep(
    'mark',
    `${mark} on ${target.node}: a marker that blocks delayed attempts from this run. ${deletionHint(target.node, mark)}`,
  );
  try {
    const report = await context.activities.restoreEtcd({ cluster, pins }, moveTimeouts);
    context.keep('quarantine', undefined);
    return report;
  } catch (error) {
    const { type, message } = context.describeFailure(error);
    if (type !== 'MemberRemoved') throw error;
    const sentence = `The data stays in ${quarantineDirectory(pins, target.node)} on ${target.node}: ${withPeriod(message)}`;
    return { changed: false, kept: true, sentence };
  }
}
