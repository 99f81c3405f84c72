import { quarantineDirectory, quarantinesOn, vendorRestoreWarning } from '../../cluster/etcd/quarantine.ts';
import { removal } from '../../etcd-recovery/stage.ts';
import { listOf } from '../../text.ts';
import { guardWorkflowId, joiningLater } from '../plan/pins.ts';
import { approved, type QuorumStep, upTo } from '../stage.ts';
import { dataDirectory } from '../survey.ts';

export const fence: QuorumStep = {
  id: 'fence',
  title: 'Stop the old members, and move their data into quarantine',
  needed: ({ pins }) => pins.fenced.length > 0,
  text: ({ pins, pins: { fenced } }) => ({
    sentence: `Stop etcd on ${listOf(fenced)}, and move its data into quarantine`,
    changes: fenced.map((node) => ({
      what: `${dataDirectory} and the manifest of etcd on ${node}`,
      from: 'in place, as far as they exist',
      to: `in ${quarantineDirectory(pins, node)}`,
    })),
    undo: 'put data and manifests back',
    proof: 'on each of these masters there is no data directory, and no etcd listens',
  }),
  script: 'fence-etcd.sh',
  alsoRuns: ['survey-etcd.sh', 'unfence-etcd.sh'],
  act: (stage) => {
    const { pins } = stage.plan;
    for (const [directory, nodes] of quarantinesOn(pins, pins.fenced))
      stage.keep(
        directory,
        `${directory} on ${nodes}: the old data, with every Secret.${vendorRestoreWarning(directory)} ${removal('each', directory)}`,
      );
    return stage.do.fenceMasters(approved(stage), upTo(15));
  },
  undo: async (stage) => {
    const { pins } = stage.plan;
    const result = await stage.do.unfenceMasters({ ...approved(stage), nodes: pins.fenced }, upTo(15));
    for (const [directory] of quarantinesOn(pins, pins.fenced)) stage.keep(directory, undefined);
    return result;
  },
  advice: () =>
    'Nothing is restored yet. If a master only did not answer, bring ssh back and retry. If the quorum or a silent master is back, abort: that puts all data back, and a new run plans with what there is now.',
};

export const guard: QuorumStep = {
  id: 'guard',
  title: ({ pins }) => `Post a guard for the return of ${listOf(joiningLater(pins))}`,
  needed: ({ pins }) => joiningLater(pins).length > 0,
  text: ({ cluster, pins }) => ({
    sentence: `Post a guard that fences ${listOf(joiningLater(pins))} as soon as ssh answers there, also after this run has ended`,
    changes: {
      what: `workflow ${guardWorkflowId(cluster, pins.runId)}`,
      from: 'absent',
      to: 'without another vote it moves old data into quarantine, and lets that master join',
    },
    undo: 'it ends by itself if nothing is restored',
    proof: 'Temporal has started it',
  }),
  act: (stage) => stage.postGuard(),
};
