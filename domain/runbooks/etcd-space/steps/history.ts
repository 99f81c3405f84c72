import type { StepTimeouts } from '../../../run/context.ts';
import type { SpaceStep } from '../context.ts';
import { spaceScripts } from '../scripts.ts';

/** Each activity first waits for any running defragmentation. Compacting 8 GB then takes minutes on each member. */
const compactTimeouts: StepTimeouts = { startToCloseTimeout: '40m', scheduleToCloseTimeout: '2h' };
const measureTimeouts: StepTimeouts = { startToCloseTimeout: '20m' };

export const abortMeans =
  'the run stops: no objects are lost, but etcd rejects writes until the alarm is disarmed';

export const compact: SpaceStep = {
  id: 'compact',
  title: 'Compact etcd',
  text: ({ cluster }) => ({
    sentence: 'Compact etcd at its current revision, which removes the history of all objects',
    changes: {
      what: `previous versions of objects in ${cluster}, and deleted objects`,
      from: 'retained since the API server’s last compaction',
      to: 'removed on every member; current objects are unchanged',
    },
    risk: 'irreversible',
    pointOfNoReturn: true,
    proof: 'etcd reports that it is compacted up to that revision',
  }),
  script: spaceScripts.compact,
  run: (context) => {
    const { cluster, pins } = context.plan;
    return context.pastPointOfNoReturn(
      () => context.activities.compactEtcd({ cluster, pins }, compactTimeouts),
      abortMeans,
    );
  },
};

export const objectsFit: SpaceStep = {
  id: 'objects-fit',
  title: 'Verify that live objects fit in the quota',
  text: () => ({
    sentence: 'Verify that live objects leave enough space below the quota after compaction',
    proof:
      'the space in use is below 85% of the quota, and every disk has enough space for defragmentation; otherwise the largest kinds of objects are reported',
  }),
  script: spaceScripts.measure,
  verifies: true,
  run: ({ plan: { cluster, pins }, activities }) =>
    activities.proveObjectsFit({ cluster, pins }, measureTimeouts),
  advice: (_plan, errorType) => (errorType === 'LiveObjectsFill' ? deleteFirst : undefined),
  // Deleted objects stay in the history until the next compaction.
  retryFrom: { from: ['compact'], after: ['LiveObjectsFill'] },
};

const deleteFirst =
  'Delete unneeded objects of these kinds, then retry. While the alarm is active, `kubectl delete` works for ConfigMaps, Secrets, Events and custom resources without finalizers. It does not work for Pods or objects with finalizers, because deleting those requires an update, which etcd rejects. This run’s snapshot contains everything that you delete.';
