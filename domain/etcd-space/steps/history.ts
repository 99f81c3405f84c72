import type { Takes } from '../../run/stage.ts';
import { spaceScripts } from '../scripts.ts';
import type { SpaceStep } from '../stage.ts';

/** Each act first waits for a defragmentation that somebody has begun. Eight gigabytes of history then take minutes on each member. */
const compactTakes: Takes = { startToCloseTimeout: '40m', scheduleToCloseTimeout: '2h' };
const weighTakes: Takes = { startToCloseTimeout: '20m' };

export const abortMeans =
  'nothing more is done: no object is lost, but etcd refuses writes until the alarm is disarmed';

export const compact: SpaceStep = {
  id: 'compact',
  title: 'Remove the history of all objects',
  text: ({ cluster }) => ({
    sentence: 'Compact etcd at its present revision, which removes the history of all objects',
    changes: {
      what: `what objects in ${cluster} were like before their last change, and deleted objects`,
      from: 'kept since the API server could last compact',
      to: 'removed on every member; objects stay as they are now',
    },
    risk: 'irreversible',
    pointOfNoReturn: true,
    proof: 'etcd says that it is compacted up to that revision',
  }),
  script: spaceScripts.compact,
  act: (stage) => {
    const { cluster, pins } = stage.plan;
    return stage.beyondReturn(() => stage.do.compactEtcd({ cluster, pins }, compactTakes), abortMeans);
  },
};

export const objectsFit: SpaceStep = {
  id: 'objects-fit',
  title: 'Check that the objects alone leave room',
  text: () => ({
    sentence: 'Prove that what is left without history leaves room below the quota',
    proof:
      'what the database uses is below 85 % of its quota, and every disk has room to defragment it; else the largest kinds of objects are named',
  }),
  script: spaceScripts.measure,
  verifies: true,
  act: (stage) => {
    const { cluster, pins } = stage.plan;
    return stage.do.proveObjectsFit({ cluster, pins }, weighTakes);
  },
  advice: (_plan, errorType) => (errorType === 'LiveObjectsFill' ? deleteFirst : undefined),
  // What people delete stays in the history until that is removed once more.
  startsOver: { from: ['compact'], after: ['LiveObjectsFill'] },
};

const deleteFirst =
  'Delete objects of these kinds that nobody needs, then retry. Under the alarm `oc delete` works for ConfigMaps, Secrets, Events and custom resources without finalizers. It does not for Pods, or whatever has finalizers: they are updated before they go, and etcd takes no updates. The snapshot of this run has everything that you delete.';
