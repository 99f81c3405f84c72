import type { EtcdSpaceActivities } from '../../../activities/runbooks/etcd-space/activities.ts';
import { dataDirectory } from '../../cluster/etcd/quarantine.ts';
import type { ActivityResult } from '../../run/activities.ts';
import type { StepContext, StepTimeouts } from '../../run/context.ts';
import type { Step } from '../../run/step.ts';
import {
  partialSnapshotNote,
  snapshotNote,
  snapshotText,
  snapshotTimeouts,
} from '../../run/steps/snapshot.ts';
import { type EtcdSpacePlan, hasOneMember, type SpaceActivityInput, spaceScripts } from './parameters.ts';

type SpaceContext = StepContext<EtcdSpacePlan, EtcdSpaceActivities>;

type SpaceStep = Step<SpaceActivityInput, SpaceContext>;

export const snapshot: SpaceStep = {
  id: 'snapshot',
  title: 'Take an etcd snapshot',
  text: ({ pins }) => snapshotText(pins, 'the whole cluster, history included', 'before the snapshot'),
  script: spaceScripts.snapshot,
  alsoRuns: [spaceScripts.read],
  run: async (context) => {
    const { cluster, pins } = context.plan;
    context.keep('snapshot', partialSnapshotNote(pins, dataDirectory(pins, pins.executor.node)));
    const taken = await context.activities.saveEtcdSnapshot({ cluster, pins }, snapshotTimeouts);
    const { changed, sentence, path, revision } = taken;
    context.keep('snapshot', snapshotNote(pins, path, `revision ${revision}, taken before compaction`));
    return { changed, sentence };
  },
  advice: ({ pins: { executor } }) =>
    `Check that etcd on ${executor.node} responds and that /var/lib has enough space there, then retry. Only the snapshot directory has been changed.`,
};

/** Each activity first waits for any running defragmentation. Compacting 8 GB then takes minutes on each member. */
const compactTimeouts: StepTimeouts = { startToCloseTimeout: '40m', scheduleToCloseTimeout: '2h' };
const measureTimeouts: StepTimeouts = { startToCloseTimeout: '20m' };

const abortMeans = 'the run stops: no objects are lost, but etcd rejects writes until the alarm is disarmed';

const compact: SpaceStep = {
  id: 'compact',
  title: 'Compact etcd',
  text: ({ cluster, pins }) => ({
    sentence: 'Compact etcd at its current revision, which removes the history of all objects',
    changes: {
      what: `previous versions of objects in ${cluster}, and deleted objects`,
      from: 'retained since the API server’s last compaction',
      to: `removed${hasOneMember(pins) ? '' : ' on every member'}; current objects are unchanged`,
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

const objectsFit: SpaceStep = {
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

/** A member is unresponsive while it copies its database: 6 s for 2 GB on a fast disk, minutes on a slow one. */
const defragmentTimeouts: StepTimeouts = { startToCloseTimeout: '35m', scheduleToCloseTimeout: '2h' };
const settleMs = 5 * 60_000;
/** The final hash comparison makes every member read all of its data. */
const compareMinutes = 15;

const defragment: SpaceStep = {
  id: 'defragment',
  title: ({ pins }) => `Defragment the ${hasOneMember(pins) ? 'only member' : 'members'}`,
  text: ({ pins }) => ({
    sentence: hasOneMember(pins)
      ? 'Defragment the only member, which interrupts the API'
      : 'Defragment the members one at a time, the leader last',
    changes: pins.members.map(({ node }) => ({
      what: `${dataDirectory(pins, node)}/member/snap/db on ${node}`,
      from: 'includes the space freed by compaction',
      to: 'rewritten without that space; the member is unresponsive for a few seconds',
    })),
    undo: 'not needed: the data stays the same',
    proof: hasOneMember(pins)
      ? 'the file is no larger than its contents, and the member responds again'
      : 'no file is larger than its contents, and the other members still respond after each defragmentation',
  }),
  script: spaceScripts.defragment,
  run: defragmentAll,
  advice: ({ pins: { members } }) =>
    `${members.length === 1 ? '' : 'Do not restart or defragment any other member yet. '}Check that etcd responds and that its data disk has enough space on ${members.map(({ node }) => node).join(', ')}. If a defragmentation failed, restart that member even if it looks healthy: etcd 3.5 may crash on its next write. If the liveness probe restarted it, see \`cpr explain EtcdSpace\`. ${members.length === 1 ? 'When it responds, retry.' : 'When all members respond, retry. Members that are already defragmented are skipped.'}`,
};

async function defragmentAll(context: SpaceContext): Promise<ActivityResult> {
  const { cluster, pins } = context.plan;
  const { length: count } = pins.members;
  let done = 0;
  // One extra call allows for a member that needs a second attempt.
  for (let number = 1; number <= count + 1; number++) {
    const note = number <= count ? `member ${number} of ${count}` : 'check for remaining members';
    // An abort takes effect between members, because each may take minutes.
    const one = await context.pastPointOfNoReturn(
      () => context.activities.defragmentNext({ cluster, pins }, { ...defragmentTimeouts, note }),
      abortMeans,
    );
    if (one.changed) {
      done += 1;
      context.log(one.sentence);
    }
    if (one.done && done === 0) return one;
    if (one.done)
      return {
        changed: true,
        sentence:
          count === 1
            ? 'Defragmented the database.'
            : `Defragmented ${done} of ${count} members; no other member has space to reclaim.`,
      };
  }
  throw context.fail('a database file is still too large after the defragmentation');
}

const disarm: SpaceStep = {
  id: 'disarm',
  title: 'Disarm the NOSPACE alarm',
  text: ({ cluster }) => ({
    sentence: 'Disarm the NOSPACE alarm so that etcd accepts writes again',
    changes: { what: `etcd alarms in ${cluster}`, from: 'NOSPACE', to: 'none' },
    undo: 'not needed: etcd raises the alarm again as soon as a file reaches its quota',
    proof: 'etcd reports no alarms',
  }),
  script: spaceScripts.disarm,
  run: ({ plan: { cluster, pins }, activities }) => activities.disarmNoSpace({ cluster, pins }),
  // etcd has filled up again, or a member was missed.
  retryFrom: { from: ['compact'], after: ['PreconditionFailed'] },
};

const verify: SpaceStep = {
  id: 'verify',
  title: 'Verify that etcd accepts writes',
  text: () => ({
    sentence: 'Verify that etcd accepts writes and that the alarm stays clear',
    proof: 'all of the plan’s success criteria hold for the soak time',
  }),
  script: spaceScripts.measure,
  alsoRuns: [spaceScripts.hash],
  verifies: true,
  run: async ({ plan: { cluster, pins }, soakMs, activities }) => {
    const timeoutMs = settleMs + soakMs;
    const minutes = Math.ceil(timeoutMs / 60_000) + compareMinutes;
    const timeouts: StepTimeouts = {
      startToCloseTimeout: `${minutes}m`,
      scheduleToCloseTimeout: `${2 * minutes}m`,
    };
    const { outlook, ...result } = await activities.proveSpace(
      { cluster, pins, soakMs, timeoutMs },
      timeouts,
    );
    return { ...result, next: outlook };
  },
  // If the alarm returns, etcd has filled up again and needs another compaction.
  retryFrom: { from: ['compact'] },
};

/** The steps in order. Only object history is ever lost, and the snapshot contains it. */
export const spaceSteps: readonly SpaceStep[] = [snapshot, compact, objectsFit, defragment, disarm, verify];
