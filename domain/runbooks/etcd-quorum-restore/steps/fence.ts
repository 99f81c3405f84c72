import {
  dataDirectory,
  quarantineDirectory,
  quarantinesOn,
  vendorRestoreWarning,
} from '../../../cluster/etcd/quarantine.ts';
import { platformOf } from '../../../platform/index.ts';
import { upTo } from '../../../run/context.ts';
import { deletionHint } from '../../../run/steps/snapshot.ts';
import { listOf } from '../../../text.ts';
import { approvedInput, type QuorumStep } from '../context.ts';
import { guardWorkflowId, joiningLater, masterCount } from '../plan/parameters.ts';

export const fence: QuorumStep = {
  id: 'fence',
  title: 'Stop etcd and quarantine the old data',
  when: ({ pins }) => pins.fenced.length > 0,
  text: ({ pins, pins: { fenced } }) => ({
    sentence: `Stop etcd on ${listOf(fenced)} and quarantine its data`,
    changes: fenced.map((node) => ({
      what: `${dataDirectory(pins, node)}/member and the etcd manifest on ${node}`,
      from: 'in place, if they exist',
      to: `in ${quarantineDirectory(pins, node)}${platformOf(pins).members.startsWithoutData ? '; the kubelet is restarted, so that it cannot start etcd again' : ''}`,
    })),
    undo: `move the data and manifests back${platformOf(pins).members.startsWithoutData ? '; etcd stays stopped on a master without data' : ''}`,
    proof:
      masterCount(pins) === 1
        ? 'the master has no data directory and no listening etcd'
        : 'none of these masters has a data directory or a listening etcd',
  }),
  script: 'fence-etcd.sh',
  alsoRuns: ['survey-etcd.sh', 'unfence-etcd.sh'],
  run: (context) => {
    const { pins } = context.plan;
    for (const [directory, nodes] of quarantinesOn(pins, pins.fenced))
      context.keep(
        directory,
        `${directory} on ${nodes}: the old data, which contains every Secret.${vendorRestoreWarning(directory, pins)} ${deletionHint('each', directory)}`,
      );
    return context.activities.fenceMasters(approvedInput(context), upTo(15));
  },
  rollback: async (context) => {
    const { pins } = context.plan;
    const result = await context.activities.unfenceMasters(
      { ...approvedInput(context), nodes: pins.fenced },
      upTo(15),
    );
    for (const [directory] of quarantinesOn(pins, pins.fenced)) context.keep(directory, undefined);
    return result;
  },
  advice: () =>
    'Nothing has been restored yet. If a master was only unreachable, restore SSH access and retry. If etcd or a previously unreachable master is back, abort: that moves all data back, and a new run plans from the current state.',
};

export const fenceOnReturn: QuorumStep = {
  id: 'guard',
  title: ({ pins }) => `Fence ${listOf(joiningLater(pins))} when reachable`,
  when: ({ pins }) => joiningLater(pins).length > 0,
  text: ({ cluster, pins }) => ({
    sentence: `Fence ${listOf(joiningLater(pins))} as soon as SSH responds there, even after this run has finished`,
    changes: {
      what: `workflow ${guardWorkflowId(cluster, pins.runId)}`,
      from: 'absent',
      to: 'running; without further approval, it quarantines the old data and lets the master join',
    },
    undo: 'the workflow exits automatically if nothing is restored',
    proof: 'Temporal has started the workflow',
  }),
  run: (context) => context.startOldMemberGuard(),
};
