import { dataDirectory } from '../../cluster/etcd/quarantine.ts';
import type { Step } from '../../run/step.ts';
import { snapshotText } from '../../run/steps/snapshot.ts';
import { hasOneMember, type SpaceActivityInput, spaceScripts } from './parameters.ts';

export type SpaceStepId = 'snapshot' | 'compact' | 'objects-fit' | 'defragment' | 'disarm' | 'verify';

type SpaceStep = Step<SpaceActivityInput, SpaceStepId>;

const snapshot: SpaceStep = {
  id: 'snapshot',
  title: 'Take an etcd snapshot',
  text: ({ pins: params }) =>
    snapshotText(params, 'the whole cluster, history included', 'before the snapshot'),
  script: spaceScripts.snapshot,
  alsoRuns: [spaceScripts.read],
  advice: ({ pins: { executor } }) =>
    `Check that etcd on ${executor.node} responds and that /var/lib has enough space there, then retry. Only the snapshot directory has been changed.`,
};

export const abortMeans =
  'the run stops: no objects are lost, but etcd rejects writes until the alarm is disarmed';

const compact: SpaceStep = {
  id: 'compact',
  title: 'Compact etcd',
  text: ({ cluster, pins: params }) => {
    const where = hasOneMember(params) ? '' : ' on every member';
    return {
      sentence: 'Compact etcd at its current revision, which removes the history of all objects',
      changes: {
        what: `previous versions of objects in ${cluster}, and deleted objects`,
        from: 'retained since the API server’s last compaction',
        to: `removed${where}; current objects are unchanged`,
      },
      risk: 'irreversible',
      pointOfNoReturn: true,
      proof: 'etcd reports that it is compacted up to that revision',
    };
  },
  script: spaceScripts.compact,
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
  advice: (_plan, errorType) => (errorType === 'LiveObjectsFill' ? deleteFirst : undefined),
};

const deleteFirst =
  'Delete unneeded objects of these kinds, then retry. While the alarm is active, `kubectl delete` works for ConfigMaps, Secrets, Events and custom resources without finalizers. It does not work for Pods or objects with finalizers, because deleting those requires an update, which etcd rejects. This run’s snapshot contains everything that you delete.';

const defragment: SpaceStep = {
  id: 'defragment',
  title: ({ pins: params }) => `Defragment the ${hasOneMember(params) ? 'only member' : 'members'}`,
  text: ({ pins: params }) => ({
    sentence: hasOneMember(params)
      ? 'Defragment the only member, which interrupts the API'
      : 'Defragment the members one at a time, the leader last',
    changes: params.members.map(({ node }) => ({
      what: `${dataDirectory(params, node)}/member/snap/db on ${node}`,
      from: 'includes the space freed by compaction',
      to: 'rewritten without that space; the member is unresponsive for a few seconds',
    })),
    undo: 'not needed: the data stays the same',
    proof: hasOneMember(params)
      ? 'the file is no larger than its contents, and the member responds again'
      : 'no file is larger than its contents, and the other members still respond after each defragmentation',
  }),
  script: spaceScripts.defragment,
  advice: ({ pins: { members } }) => {
    const nodes = members.map(({ node }) => node).join(', ');
    const caution = members.length === 1 ? '' : 'Do not restart or defragment any other member yet. ';
    const retry =
      members.length === 1
        ? 'When it responds, retry.'
        : 'When all members respond, retry. Members that are already defragmented are skipped.';
    return `${caution}Check that etcd responds and that its data disk has enough space on ${nodes}. If a defragmentation failed, restart that member even if it looks healthy: etcd 3.5 may crash on its next write. If the liveness probe restarted it, see \`cpr explain EtcdSpace\`. ${retry}`;
  },
};

export function describeDefragmented(done: number, members: number): string {
  if (members === 1) return 'Defragmented the database.';
  return `Defragmented ${done} of ${members} members; no other member has space to reclaim.`;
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
};

/** The steps in order. Only object history is ever lost, and the snapshot contains it. */
export const spaceSteps: readonly SpaceStep[] = [snapshot, compact, objectsFit, defragment, disarm, verify];
